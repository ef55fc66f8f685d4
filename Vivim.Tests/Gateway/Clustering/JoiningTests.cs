using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Tests.Actors.Remoting;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A node that cannot join says what it waits for, and ends with one sentence.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class JoiningTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task Without_the_first_seed_node_a_node_names_the_way_out()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var lost = FreePort.Next();
        var exit = await NodeProcess.RunAsync(Joining(files, "node2", lost, "cluster.join-timeout = 1s"));
        Assert.Equal(
            new NodeExit(
                1,
                $"vivim: this node has not joined its cluster within 1 s: no node is up, and only the first seed node, 127.0.0.1:{lost}, "
                + "forms a cluster; start that node, or if it is lost, put another node first in vivim.cluster.seed-nodes\n"),
            exit);
    }

    [Fact]
    public async Task SIGTERM_ends_a_joining_node_in_peace()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        await using var node = NodeProcess.Launch(Joining(files, "node2", FreePort.Next()));
        await Logs(node, "cannot be reached: Connection refused");
        await node.StopAsync();
        AssertCalm(node);
    }

    [Fact]
    public async Task A_remoting_port_that_is_taken_is_named()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var exit = await NodeProcess.RunAsync(prepared.Node(files, "node1", prepared.Server.Port));
        Assert.Equal(1, exit.Code);
        Assert.Matches($@"^vivim: .*127\.0\.0\.1:{prepared.Server.Port} .*vivim\.cluster\.port.*\n$", exit.Error);
    }

    [Fact]
    public async Task A_cluster_starts_without_errors_and_a_node_of_another_authority_is_told_why_it_stays_outside()
    {
        Need.Postgres();
        using NodeFiles first = new(), second = new(), third = new();
        var seed = FreePort.Next();
        await using var two = NodeProcess.Launch(Joining(second, "node2", seed));
        await Logs(two, "cannot be reached");
        await using var one = await NodeProcess.StartAsync(prepared.Node(first, "node1", seed));
        await two.ReadyAsync();
        await WorkersAreListedWithTheNodesOfTheirEntities(one);

        using var foreign = new Pki();
        var tls = Pki.Settings(foreign.Issue("node3", TimeSpan.FromDays(1)), foreign.Authority);
        await using var outside = NodeProcess.Launch(Joining(third, "node3", seed, tls));
        await Logs(outside, $"the node at 127.0.0.1:{seed} cannot be reached: the TLS handshake has failed");
        await Logs(outside, "but has not let it in");
        await outside.StopAsync();
        Assert.All([one, two, outside], AssertCalm);
    }

    private static Task Logs(NodeProcess node, string words) =>
        Eventually.Async(() => Task.FromResult(node.Output.Any(line => line.Contains(words, StringComparison.Ordinal))));

    private static void AssertCalm(NodeProcess node) => Assert.All(node.Output, line => Assert.DoesNotMatch(" fail: |   at ", line));

    private async Task WorkersAreListedWithTheNodesOfTheirEntities(NodeProcess node)
    {
        using var key = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        await Eventually.Async(async () =>
        {
            var regions = (await node.Client.Operate(key).GetRegionStatsAsync("pool")).Nodes;
            var places = regions.SelectMany(region => region.Shards, (region, shard) => ($"pool-{shard.Shard}", region.Node)).ToHashSet();
            var workers = (await node.Client.OperateWorkers(key).ListAsync()).Workers.Where(worker => worker.Type == "pool");
            return places.SetEquals(workers.Select(worker => (worker.WorkerId, worker.Node)));
        });
    }

    private NodeStart Joining(NodeFiles files, string name, int seed, string more = "") =>
        prepared.Node(files, name, FreePort.Next(), more: $"cluster {{ seed-nodes = \"127.0.0.1:{seed}\", home-of = \"\" }}\n{more}");
}
