using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Transport;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterHealthTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private const string Name = "network-health";

    /// <summary>Both nodes lose their link, so one of the repairs crosses the cluster wherever the agent runs.</summary>
    [PostgresFact]
    public async Task The_agent_repairs_the_links_of_all_nodes_and_reports_a_missing_node()
    {
        await using var peer = new TestPeer();
        peer.Transport.Handle("/vivim/hello/1", 1, (stream, cancellation) => stream.CopyToAsync(stream, cancellation));
        var seed = FreePort.Next();
        var settings = $$"""
            peers.connect = "{{peer.Address.WithPeer(peer.Id)}}"
            workers.p2pconnect.retry { first-pause = 600s, longest-pause = 600s }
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
        await agents.StartAgentAsync(new() { Name = Name });
        await AwaitReport("links to peers: 2");

        foreach (var connection in peer.Transport.Connections)
        {
            await peer.Transport.Disconnect(connection.Peer, "cable pulled");
        }

        await Eventually.ValueAsync(
            () => agents.ListDecisionsAsync(new()),
            list => list.Decisions.Count(one => one is { Call.Tool: "reconnect_peer", State: V1.DecisionState.Done }) == 2,
            list => $"{list}");
        Assert.Equal(2, peer.Transport.Connections.Count);

        await second.StopAsync();
        await AwaitReport("problem: node node2 is unreachable or missing");

        Task AwaitReport(string text) => Eventually.ValueAsync(
            async () => $"{(await agents.GetAgentAsync(new() { Name = Name })).LastCycle}",
            cycle => cycle.Contains(text, StringComparison.Ordinal),
            cycle => $"the report lacks '{text}': {cycle}");
    }
}
