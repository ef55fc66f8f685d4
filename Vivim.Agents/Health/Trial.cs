using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// Puts acts on workers on trial. An act names a figure, as <c>WORKER/SIGN</c>. It runs only while that figure is above
/// its limit, and has failed unless the figure then falls. The agent rolls a failed act back. So neither a wrong rule nor
/// a swayed model can change a healthy cluster, or leave a change behind that does not help.
/// </summary>
/// <param name="period">How long a figure has to fall.</param>
internal sealed class Trial(ClusterAccess cluster, TimeSpan period, TimeProvider clock)
{
    public const string FigureArgument = "figure";

    public static readonly ToolSchema.Argument Figure = ToolSchema.Text(
        FigureArgument,
        $"What the act should improve, as WORKER/SIGN or WORKER/{SignCore.Health}. It must be above its limit.",
        maxLength: 256);

    /// <summary>How long a worker gets to measure its signs anew.</summary>
    private static readonly TimeSpan ProbeTime = TimeSpan.FromMilliseconds(500);

    /// <param name="act">Takes the arguments and the key. It returns what its undo must know, or throws.</param>
    public Tool CreateTool(
        string name,
        string description,
        ToolSchema.Argument[] arguments,
        Func<JsonElement, string, CancellationToken, Task<JsonObject>> act)
    {
        return new Tool(name, description, ToolSchema.Of(arguments), Run)
        {
            Effect = V1.ToolEffect.Reversible,
            IsIdempotent = true,
            TargetArgument = "worker",
            Timeout = TimeSpan.FromSeconds(20),
            Screen = Screen,
            Verify = Verify,
            VerifyTimeout = period,
        };

        async Task<string> Run(JsonElement given, string key, CancellationToken cancellation)
        {
            // The first reading only has the worker probe itself, since its last figures may be seconds old.
            await Read(given, cancellation);
            await Task.Delay(ProbeTime, clock, cancellation);
            var before = await Read(given, cancellation)
                ?? throw new NothingDoneException($"there is no figure {GetFigure(given)} now; see: vivim workers list");
            if (before.Value <= before.Limit) return """{"changed":false}""";
            var result = await act(given, key, cancellation);
            result["changed"] = true;
            result["before"] = before.Value;
            result["target"] = SignCore.GetTarget(before);
            return result.ToJsonString();
        }
    }

    /// <summary>An act without a figure is about its worker's health.</summary>
    private static string GetFigure(JsonElement arguments) => arguments.GetText(FigureArgument) is [_, ..] figure
        ? figure
        : $"{arguments.GetText("worker")}/{SignCore.Health}";

    private async Task Screen(JsonElement arguments, CancellationToken cancellation)
    {
        if (await Read(arguments, cancellation) is { } figure && figure.Value > figure.Limit) return;
        throw ErrorReason.InvalidArgument.Because(
            $"{GetFigure(arguments)} is no figure above its limit; read_health lists those");
    }

    private async Task<string?> Verify(JsonElement arguments, JsonElement result, CancellationToken cancellation)
    {
        if (!result.TryGetProperty("target", out var target)) return null;
        var now = await Read(arguments, cancellation);
        if (now?.Value <= target.GetDouble()) return null;
        var value = now is null ? "is unknown" : $"is {now.Value:0.#}";
        return $"{GetFigure(arguments)} was {result.GetProperty("before").GetDouble():0.#} and {value}, "
            + $"but should have fallen to {target.GetDouble():0.#}";
    }

    private async Task<V1.WorkerSign?> Read(JsonElement arguments, CancellationToken cancellation)
    {
        if (GetFigure(arguments).Split('/') is not [var worker, var sign]) return null;
        if (!(await cluster.ListWorkers(cancellation)).Contains(worker)) return null;
        cluster.Probe(worker);
        return SignCore.Read(await cluster.ReadWorker(worker, cancellation), sign);
    }
}
