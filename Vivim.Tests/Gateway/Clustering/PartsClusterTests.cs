using Microsoft.Data.Sqlite;
using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.V1;
using Vivim.Tests.Chain.Governance;
using Vivim.Tests.Releases;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>The node's parts in a cluster, with and without its database. Each test leaves the cluster whole.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Outages)]
public sealed partial class PartsClusterTests(PartsCluster cluster, ITestOutputHelper output)
    : IClassFixture<PartsCluster>, IAsyncLifetime
{
    private List<NodeProcess> Nodes => cluster.Nodes;

    private VivimClient Client => Nodes[0].Client;

    private WorkerOperator Workers => Client.OperateWorkers(cluster.Key);

    public async ValueTask InitializeAsync()
    {
        Need.Postgres();
        await Task.WhenAll(Nodes.Select(node => node.ReadyAsync()));
    }

    public ValueTask DisposeAsync()
    {
        foreach (var (i, node) in Nodes.Index())
        {
            foreach (var line in node.Output) output.WriteLine($"node{i + 1}: {line}");
        }

        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Every_node_proves_from_a_paged_tree_also_after_a_kill_and_a_rebuild()
    {
        var people = await Nodes[0].RegisterPeopleAsync(400);
        await Follow(people[0], people[1]);
        await AssertProvenEverywhere(people[0], people[1]);

        await Nodes[2].KillAsync();
        await StartAgain(2);
        await Nodes[1].StopAsync();
        var data = cluster.Starts[1].Data;
        foreach (var file in Directory.GetFiles(data, "chain.db*").Concat(Directory.GetFiles(data, "state.db*")))
        {
            File.Delete(file);
        }

        await StartAgain(1);
        await Follow(people[2], people[3]);

        await AssertProvenEverywhere(people[0], people[1]);
        await AssertProvenEverywhere(people[2], people[3]);
    }

    [Fact]
    public async Task Members_vouch_for_signatures_except_to_the_one_that_verifies_all()
    {
        await Nodes[0].RegisterPeopleAsync(100);

        foreach (var (node, start) in Nodes.Zip(cluster.Starts))
        {
            var trusts = !start.Settings!.Contains("verify-all-signatures", StringComparison.Ordinal);
            await Eventually.Async(async () =>
                trusts == (await MetricNames.ScrapeAsync(node)).ContainsKey("vivim_signatures_vouched_total counter"));
        }
    }

    [Fact]
    public async Task GraphSync_restores_a_follow_from_another_member()
    {
        var people = await Nodes[0].RegisterPeopleAsync(2);
        await Follow(people[0], people[1]);
        await Eventually.Async(() => Task.FromResult(Query(2, "feeds.db", "SELECT count(*) FROM follow") > 0));

        Query(2, "feeds.db", "DELETE FROM follow");

        Assert.Matches("differed; restored [1-9]", await Compare("graphsync-node3", "node2"));
        Assert.Matches("equal, with the digest .* Friendships: equal", await Compare("graphsync-node1", "node3"));
    }

    [Fact]
    public async Task An_outsider_finds_every_member_and_is_redialled_while_the_database_is_away()
    {
        using var files = new NodeFiles();
        Directory.CreateDirectory(files.Data);
        File.Copy(Path.Combine(cluster.Network, "genesis"), files.Genesis);
        var listener = $"peers.listen = \"/ip4/127.0.0.1/tcp/{FreePort.Next()}\"";
        var bootstrap = await PartsCluster.ReadAddress(Nodes[2].Client.OperatePeers(cluster.Key));
        await using var outsider = await NodeProcess.StartAsync(files, $"{listener}, peers.bootstrap = \"{bootstrap}\"");
        using var key = SigningKey.ReadFrom(Path.Combine(files.Data, "keys", "operator.key"));
        var address = Multiaddr.Parse(await PartsCluster.ReadAddress(outsider.Client.OperatePeers(key)));
        var id = address.Peer!.Value;

        foreach (var node in Nodes) await Eventually.Async(() => IsConnected(node, id.Value));
        await outsider.RegisterPersonAsync();
        Assert.Matches("equal, with the digest", await Compare("graphsync-node2", id.Value));

        await Client.OperatePeers(cluster.Key).ConnectAsync(id, [address]);
        await cluster.RunWithoutDatabase(async () =>
        {
            await Workers.CrashAsync("p2pconnect-node1");
            await outsider.KillAsync();
            await Eventually.Async(async () => !await IsConnected(Nodes[0], id.Value));

            // With only a listener, it dials nobody.
            await using var returned = NodeProcess.Launch(new NodeStart(files) { Settings = listener });
            await Eventually.Async(() => IsConnected(Nodes[0], id.Value));
        });

        await Client.OperatePeers(cluster.Key).DisconnectAsync(id);
        await AwaitWorkers();
    }

    [Fact]
    public async Task An_order_reaches_every_node_and_after_an_outage_only_the_removed_workers_are_down()
    {
        string[] removed = ["repucalc-node1", "repucalc-node2", "repucalc-node3"];
        await Client.Pass(cluster.Network, new() { RemoveWorker = new() { WorkerId = "repucalc-0" } });
        await AwaitWorkers(removed);
        await Eventually.Async(async () => (await Workers.ListTasksAsync("governance-0", TaskPhase.Done)).Tasks.Count > 0);

        await cluster.RunWithoutDatabase(async () =>
        {
            foreach (var id in (string[])["repucalc-node2", "notifmgr-node3", "governance-0", "assistant-0"])
            {
                await Workers.CrashAsync(id);
            }

            await Workers.RestartAsync("feedagg-node2");
            await Eventually.Async(() => Task.FromResult(RunsWithoutJournal("feedagg-node2")));
        });

        await AwaitWorkers(removed);
        Assert.False(RunsWithoutJournal("repucalc-node2"));
        foreach (var id in removed) await Workers.ResetAsync(id);
        await AwaitWorkers();

        bool RunsWithoutJournal(string id) =>
            Nodes[1].Output.Any(line => line.Contains($"{id} go on without", StringComparison.Ordinal));
    }

    /// <summary>Waits until these workers are stopped, and all others run.</summary>
    private Task AwaitWorkers(params string[] stopped) => Eventually.ValueAsync(
        async () => (await Workers.ListAsync()).Workers
            .Where(one => one.State != (stopped.Contains(one.WorkerId) ? WorkerState.Stopped : WorkerState.Running))
            .ToList(),
        others => others.Count == 0,
        others => string.Join('\n', others),
        TimeSpan.FromMinutes(3));

    private async Task<bool> IsConnected(NodeProcess node, string id) =>
        (await node.Client.OperatePeers(cluster.Key).ListAsync()).Peers
            .Any(peer => peer.PeerId == id && peer.Connections.Count > 0);

    private async Task<string> Compare(string worker, string peer)
    {
        var id = $"{Guid.NewGuid():n}";
        var done = await Eventually.ValueAsync(
            () => Workers.SubmitTaskAsync(worker, id, "sync", peer), now => now.Task.Phase == TaskPhase.Done, now => $"{now}");
        return done.Task.Outcome;
    }

    private async Task Follow(Person follower, Person followee) =>
        await (await Client.AsAsync(follower.Key, follower.Did)).FollowAsync(followee.Did);

    private async Task AssertProvenEverywhere(Person follower, Person followee)
    {
        var genesis = await Client.GetGenesisAsync();
        foreach (var (i, node) in Nodes.Index())
        {
            await Eventually.Async(() => Task.FromResult(Query(i, "state.db", "SELECT count(*) FROM tree") > 1));
            await Eventually.Async(async () => (await node.Client.ProveEdgeAsync(follower.Did, followee.Did, genesis)).Exists);
        }
    }

    private async Task StartAgain(int node)
    {
        await Nodes[node].DisposeAsync();
        Nodes[node] = NodeProcess.Launch(cluster.Starts[node]);
        await Nodes[node].ReadyAsync();
    }

    private long? Query(int node, string file, string sql)
    {
        var path = Path.Combine(cluster.Starts[node].Data, file);
        using var connection = new SqliteConnection($"Data Source={path};Mode=ReadWrite;Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        return (long?)command.ExecuteScalar();
    }
}
