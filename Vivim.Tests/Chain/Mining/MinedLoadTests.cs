using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;
using Vivim.Ledger.State;
using Vivim.Protocol.Blocks;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Chain.Mining;

[SoakTest(SoakPart.Work)]
public sealed class MinedLoadTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The chain has the default depth and interval, so each kill finds many blocks that are not final.
    /// The tree outgrows its budget between the kills.
    /// </summary>
    [Fact]
    public async Task The_sample_graph_loads_across_kills_and_the_chain_executes_again_alike()
    {
        Need.SharedFolder();
        using var files = new NodeFiles();
        var cli = new CliProcess(files) { Timeout = 2 * Limit };
        var start = new NodeStart(files)
        {
            Arguments = ["--http-port", $"{FreePort.Next()}", "--grpc-port", $"{FreePort.Next()}", "--engine", "work"],
            Settings = "ledger.tree-bytes = 2097152",
        };
        var node = await NodeProcess.StartAsync(start);
        try
        {
            var load = cli.RunAsync(node, $"load graph {SharedMaterial.PathOf("data/ego-facebook.txt")}");
            foreach (var stateKeys in (ulong[])[0, 20_000])
            {
                var running = node;
                await Eventually.ValueAsync(
                    () => running.Client.GetStatusAsync(),
                    status => status.StateKeys > stateKeys && status.PoolPending > 3_000,
                    status => $"the load does not get on: {status}",
                    Limit);
                await node.KillAsync();
                await node.DisposeAsync();
                node = await NodeProcess.StartAsync(start);
            }

            var report = await load;
            var verified = await cli.RunAsync(node, "chain verify --genesis @data/genesis");

            Assert.Equal(0, (int)report["lost"]!);
            Assert.Equal(88_234, (int)report["committed"]!);
            Assert.True((bool)verified["matches"]!);
            Assert.Equal(4_039 + 88_234, (int)verified["transactions"]!);
            await node.KillAsync();
            using var state = new SqliteStateStore(Path.Combine(files.Data, "state.db"));
            Assert.NotNull(state.ReadPage(StateTree.RootPage));
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_nodes_of_a_cluster_mine_one_chain_from_one_pool_while_one_is_killed()
    {
        var shape = new ClusterShape(Nodes: 3, Settings: "genesis.engine = work, mining { duty-percent = 3, min-peers = 1 }");
        await using var folder = await WorkFolder.CreateAsync();
        await using var network = new LoopbackNetwork(shape.Nodes);
        await using var database = await PostgresServer.CreateAsync(
            folder.Folder("postgres"), [network.HostAddress], default);
        await using var cluster = await GatewayCluster.CreateAsync(shape, folder, network, database, default);
        await cluster.StartAsync(default);
        var client = cluster[1].Client;
        using var crowd = await Crowd.RegisterAsync(client, count: 50, default);
        var follows = crowd.NextFollows(500);

        var answers = await client.SubmitManyAsync(follows.ToAsyncEnumerable()).ToListAsync();
        await cluster[3].KillAsync();

        Assert.All(answers, answer => Assert.Null(answer.Refused));
        var height = 0UL;
        foreach (var follow in follows)
        {
            height = Math.Max(height, (await client.AwaitReceiptAsync(crowd.IdOf(follow))).Height);
        }

        await cluster.ReadyAsync(default);
        var blocks = await client.BlocksAsync(1).TakeWhile(block => block.Height <= height).ToListAsync();
        Assert.Equal(crowd.Count + follows.Count, blocks.Sum(block => Block.FromBytes(block.Block.Span).Transactions.Count));
        foreach (var other in cluster.Clients) Assert.Equal(blocks[^1].BlockId, (await other.GetBlockAsync(height)).BlockId);
    }
}
