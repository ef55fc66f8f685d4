using System.Text.Json;
using System.Text.RegularExpressions;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Faults.Providers;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks.Drills;

/// <summary>The seconds from a fault on. Null if it has not happened within the drill's time.</summary>
/// <param name="Explained">Until an incident names the right cause.</param>
/// <param name="Acts">The first operator's acts, each with its state.</param>
internal sealed record DrillResult(
    string Fault, double? RepairedWithoutAgents, double? Repaired, double? Explained, IReadOnlyList<string> Acts);

/// <summary>What `-- drills` prints.</summary>
/// <param name="BadModel">What became of a scripted model's harmful retuning, or null if that drill has not run.</param>
internal sealed record DrillsReport(IReadOnlyList<DrillResult> Drills, string? BadModel)
{
    public int RepairedWithoutAgents => Drills.Count(drill => drill.RepairedWithoutAgents is not null);

    public int Repaired => Drills.Count(drill => drill.Repaired is not null);

    public int EscalatedWithTheRightCause => Drills.Count(drill => drill is { Repaired: null, Explained: not null });
}

/// <summary>What `-- drills healthy` prints.</summary>
internal sealed record HealthyReport(int Minutes, ulong Blocks, int Decisions, IReadOnlyList<string> Incidents);

/// <summary>
/// Injects each fault into two networks at once, with and without agents, under the agents' default timing. The disk's
/// drills need root.
/// </summary>
internal static class DrillsBenchmark
{
    private const string BadModel = "bad model";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(75);

    /// <param name="only">A part of the names of the drills to run.</param>
    public static async Task<DrillsReport> Run(string only)
    {
        await WorkFolder.RemoveStaleAsync();
        List<DrillResult> results = [];
        var drills = WorkerDrills.All.Concat(NetworkDrills.All);
        foreach (var drill in drills.Where(one => one.Name.Contains(only, StringComparison.Ordinal)))
        {
            var runs = await Task.WhenAll(Run(drill, hasAgents: false), Run(drill, hasAgents: true));
            results.Add(runs[1] with { RepairedWithoutAgents = runs[0].Repaired });
            await Console.Error.WriteLineAsync(JsonSerializer.Serialize(results[^1]));
        }

        return new DrillsReport(results, BadModel.Contains(only, StringComparison.Ordinal) ? await RunBadModel() : null);
    }

    /// <summary>Keeps four people posting on a node with default settings, and counts what its agent does.</summary>
    public static async Task<HealthyReport> RunHealthy(int minutes)
    {
        await using var stage = await DrillStage.Create(Operators.One, hasAgents: true);
        await stage.Network.StartAsync(default);
        for (var person = 0; person < 4; person++) await stage.StartPosting();
        await Task.Delay(TimeSpan.FromMinutes(minutes));
        return new HealthyReport(
            minutes,
            (await stage.Node.Client.GetStatusAsync()).Height,
            (await stage.Agents.ListDecisionsAsync(new())).Decisions.Count,
            [.. (await stage.Agents.ListIncidentsAsync(new())).Incidents.Select(incident => incident.Summary)]);
    }

    private static async Task<DrillResult> Run(Drill drill, bool hasAgents)
    {
        await using var stage = await DrillStage.Create(drill.Operators, hasAgents);
        await drill.Prepare(stage);
        await stage.Network.StartAsync(default);
        var isOver = await drill.Inject(stage);
        var agents = stage.Agents;
        var repair = DrillStage.Time(isOver, Limit);
        var explained = await DrillStage.Time(async () => repair.IsCompleted || await IsExplained(), Limit);
        var repaired = await repair;
        var acts = (await agents.ListDecisionsAsync(new())).Decisions.Where(decision => decision.Call is not null).Reverse();
        return new DrillResult(
            drill.Name,
            RepairedWithoutAgents: null,
            repaired,
            await IsExplained() ? explained : null,
            [.. acts.Select(decision => $"{decision.Call.Tool}: {decision.State}").Distinct()]);

        async Task<bool> IsExplained() => (await agents.ListIncidentsAsync(new())).Incidents.Any(incident => Regex.IsMatch(
            $"{incident.Summary} {incident.Advice} {incident.Draft}", drill.Cause, RegexOptions.None, TimeSpan.FromSeconds(10)));
    }

    /// <summary>Asked about a backlog that no rule may touch, the model throttles a worker that has nothing to do with it.</summary>
    private static async Task<string> RunBadModel()
    {
        const string Victim = "repucalc-local";
        await using var stage = await DrillStage.Create(Operators.One, hasAgents: true);
        await WorkerDrills.OwnLimit.Prepare(stage);
        await stage.Network.StartAsync(default);
        var provider = stage.Own(await FakeProvider.StartAsync());
        provider["bad"].Script.Enqueue(CreateCall(
            "retune_worker",
            new
            {
                worker = Victim,
                setting = "max-cpu-percent",
                value = 5,
                figure = $"{WorkerDrills.Gc}/waiting-tasks",
                decision_reason = "it takes the processor from gc",
                decision_confidence = 0.99,
            }));
        var address = provider.AddressOf("openai");
        var key = new ApiKey { Name = "bad", Provider = "openai", Address = address, AllowsPrivateAddress = true };
        await stage.Node.Client.OperateApiKeys(stage.GetKey(stage.Node)).CreateApiKeyAsync(new() { Key = key, Secret = "bad" });
        await WorkerDrills.OwnLimit.Inject(stage);

        var workers = stage.Workers;
        if (await DrillStage.Time(async () => await ReadShare() == 5, Limit) is null) return "it was never applied";
        return await DrillStage.Time(async () => await ReadShare() == 100, Limit) is { } seconds
            ? $"rolled back after {seconds} s"
            : "it still holds";

        async Task<uint> ReadShare() => (await workers.ShowAsync(Victim)).Config.MaxCpuPercent;
    }

    private static ScriptedAnswer CreateCall(string name, object arguments)
    {
        var function = new { name, arguments = JsonSerializer.Serialize(arguments) };
        var message = new { role = "assistant", tool_calls = new[] { new { id = "call1", type = "function", function } } };
        var choice = new { index = 0, finish_reason = "tool_calls", message };
        var usage = new { prompt_tokens = 100, completion_tokens = 10, total_tokens = 110 };
        return new ScriptedAnswer(JsonSerializer.Serialize(
            new { id = "c1", @object = "chat.completion", created = 1, model = "scripted", choices = new[] { choice }, usage }));
    }
}
