using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;

namespace Vivim.Benchmarks;

/// <summary>A node's highest resident set, and its share of one core, during a minute.</summary>
internal sealed record IdleAgentsReport(int Agents, long RssMb, double CpuPercent);

/// <summary>Compares a node without agents to one whose agents run their cycles, and find no task.</summary>
internal static class IdleAgentsBenchmark
{
    private const int Seconds = 60;

    public static async Task<IdleAgentsReport[]> Run() => [await RunNode(agents: 0), await RunNode(agents: 1_000)];

    /// <summary>Compares a node without agents to one with its default, the network-health agent.</summary>
    public static async Task<IdleAgentsReport[]> RunDefault() =>
        [await RunNode(agents: 0), await RunNode(agents: 0, hasHealthAgent: true)];

    private static async Task<IdleAgentsReport> RunNode(int agents, bool hasHealthAgent = false)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        var names = Enumerable.Range(0, agents).Select(i => $"idle{i}").ToList();
        var settings = folder.PathOf("node.conf");
        var port = FreePort.Next();
        await File.WriteAllLinesAsync(
            settings,
            [
                $"vivim.grpc.port = {port}",
                $"vivim.agents.network-health.autostart = {hasHealthAgent}",
                .. names.Select(name => $"vivim.agents.{name}.tools = current_time"),
            ]);
        var running = agents + (hasHealthAgent ? 1 : 0);
        string[] arguments = ["--data", folder.PathOf("data"), "--http-port", $"{FreePort.Next()}", "--config", settings];
        using var node = LoggedProcess.Start([.. BuiltProgram.Gateway(), .. arguments], folder.PathOf("node.log"));
        try
        {
            var timeout = TimeSpan.FromMinutes(2);
            await Wait.UntilAsync(
                () => Task.FromResult(File.Exists(folder.PathOf("data/address"))), timeout, "the node serves", default);
            using var client = VivimClient.Connect(new Uri($"http://127.0.0.1:{port}"));
            using var key = SigningKey.ReadFrom(folder.PathOf("data/keys/operator.key"));
            var control = client.OperateAgents(key);
            foreach (var name in names) await control.StartAgentAsync(new() { Name = name });
            await Wait.UntilAsync(
                async () =>
                    (await control.ListAgentsAsync(new())).Agents.Count(agent => agent.LastCycle is not null) == running,
                timeout,
                "each agent has run a cycle",
                default);
            return await Measure(node.Id, running);
        }
        finally
        {
            await node.KillAsync();
        }
    }

    private static async Task<IdleAgentsReport> Measure(int processId, int agents)
    {
        using var process = Process.GetProcessById(processId);
        var before = process.TotalProcessorTime;
        var peak = 0L;
        for (var second = 0; second < Seconds; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            process.Refresh();
            peak = Math.Max(peak, process.WorkingSet64);
        }

        var cpuPercent = 100 * (process.TotalProcessorTime - before).TotalSeconds / Seconds;
        return new IdleAgentsReport(agents, peak / 1_000_000, Math.Round(cpuPercent, 1));
    }
}
