using Vivim.Benchmarks.Drills;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Content;
using Vivim.Tests.Transport;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterHealthTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private const string Name = "network-health";

    /// <summary>Both nodes have each fault, so one of the repairs crosses the cluster wherever the agent runs.</summary>
    [Fact]
    public async Task The_agent_repairs_the_links_and_backups_of_all_nodes_moves_a_worker_and_reports_a_missing_node()
    {
        Need.Postgres();
        await using var peer = new TestPeer();
        peer.Transport.Handle("/vivim/hello/1", 1, (stream, cancellation) => stream.CopyToAsync(stream, cancellation));
        using var folder = new TemporaryFolder();
        var backups = folder.PathOf("backups");
        var seed = FreePort.Next();
        var settings = $$"""
            peers.connect = "{{peer.Address.WithPeer(peer.Id)}}"
            workers.p2pconnect.retry { first-pause = 600s, longest-pause = 600s }
            workers.backup.directory = "{{backups}}"
            network-health.grace-period = 1s
            agents.{{Name}} { interval = 500ms, level = autonomous }
            """;
        var joining = $"{settings}\ncluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        using var firstFiles = new NodeFiles();
        using var secondFiles = new NodeFiles();
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed, more: settings));
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        using var key = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        var agents = first.Client.OperateAgents(key);
        var workers = first.Client.OperateWorkers(key);
        foreach (var worker in (string[])["backup-node1", "backup-node2"])
        {
            await Eventually.Async(async () =>
                (await workers.SubmitTaskAsync(worker, "first", "create")).Task.Phase == V1.TaskPhase.Done);
        }

        await agents.StartAgentAsync(new() { Name = Name });
        await AwaitReport("links to peers: 2");

        foreach (var connection in peer.Transport.Connections)
        {
            await peer.Transport.Disconnect(connection.Peer, "cable pulled");
        }

        await AwaitTwoActs("reconnect_peer");
        Assert.Equal(2, peer.Transport.Connections.Count);

        OldBackups.Backdate(backups);
        var before = BackupFolder.List(backups).Count;
        await AwaitTwoActs("make_backup");
        Assert.Equal(before + 2, BackupFolder.List(backups).Count);

        // A move that does not bring a banned peer back is rolled back.
        var home = await ReadPlace();
        var away = home == "node1" ? "node2" : "node1";
        await first.Client.OperatePeers(key).BanAsync(peer.Id, "for good");
        await AwaitReport("by an operator's ban");
        await agents.Define("mover", "tools=move_worker", "level=autonomous", "on-demand=true");
        await agents.StartAgentAsync(new() { Name = "mover" });
        var move = $$"""move_worker {"worker":"governance-0","node":"{{away}}","figure":"p2pconnect-node1/missing-peers"}""";
        await agents.AssignTaskAsync(new() { Capability = "mover", Input = move });
        await Eventually.ValueAsync(ReadPlace, node => node == away, node => $"it is on {node}", TimeSpan.FromMinutes(1));
        await Eventually.ValueAsync(ReadPlace, node => node == home, node => $"it is on {node}", TimeSpan.FromMinutes(2));
        Assert.NotEmpty((await second.Client.OperateAgents(key).ListIncidentsAsync(new() { Open = true })).Incidents);

        await second.StopAsync();
        await AwaitReport("problem: node node2 is unreachable or missing");
        var vivim = new CommandLine(firstFiles.PathOf("keys"));
        string[] show = ["cluster", "show", "--key", Path.Combine(prepared.Network, "keys", "operator.key")];
        var shown = await Eventually.ValueAsync(
            async () => (await vivim.RunAsync(first, show)).Output,
            text => text.Contains("Missing", StringComparison.Ordinal),
            text => text);
        Assert.Matches("Count: 1 node\nMissing: node2, last at .*vivim nodes forget node2\n$", shown);

        async Task<string> ReadPlace() => (await workers.ListAsync()).Workers.Single(one => one.WorkerId == "governance-0").Node;

        Task AwaitTwoActs(string tool) => Eventually.ValueAsync(
            () => agents.ListDecisionsAsync(new()),
            list => list.Decisions.Count(one => one.Call?.Tool == tool && one.State == V1.DecisionState.Done) == 2,
            list => $"{list}");

        Task AwaitReport(string text) => Eventually.ValueAsync(
            async () => $"{(await agents.GetAgentAsync(new() { Name = Name })).LastCycle}",
            cycle => cycle.Contains(text, StringComparison.Ordinal),
            cycle => $"the report lacks '{text}': {cycle}");
    }
}
