using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Protocol.Keys;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>
/// Three processes on PostgreSQL, with agents, listeners, and so little memory for the tree that it is soon paged.
/// The first has the validators, and is the others' bootstrap peer. One of those trusts no member's signature checks.
/// </summary>
public sealed class PartsCluster : IAsyncLifetime
{
    private const string Settings = """
        agents.defaults { level = fully-autonomous, model = rules }
        agents.wrecker { tools = [demolish], capabilities = [wreck] }
        decision-log.anchor-interval = 1s
        governance.workers.accept = repucalc
        ledger.tree-bytes = 65536
        state-sync { every-heights = 10, least-ahead-heights = 2 }
        """;

    private readonly PreparedNetwork prepared = new();

    internal List<NodeStart> Starts { get; } = [];

    internal List<NodeProcess> Nodes { get; } = [];

    internal OutsideWorld World { get; private set; } = null!;

    /// <summary>The operator's key.</summary>
    internal SigningKey Key { get; private set; } = null!;

    internal PostgresServer Database => prepared.Server;

    internal string Network => prepared.Network;

    public async ValueTask InitializeAsync()
    {
        if (PostgresServer.Missing is not null) return;
        await prepared.InitializeAsync();
        World = await OutsideWorld.StartAsync();
        Key = SigningKey.ReadFrom(Path.Combine(Network, "keys", "operator.key"));
        var seed = FreePort.Next();
        await Add(seed, more: "");
        var joining = $"""
            cluster.seed-nodes = "127.0.0.1:{seed}", cluster.home-of = ""
            peers.bootstrap = "{await ReadAddress(Nodes[0].Client.OperatePeers(Key))}"
            """;
        await Task.WhenAll(
            Add(FreePort.Next(), joining), Add(FreePort.Next(), $"{joining}\nledger.verify-all-signatures = true"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes) await node.DisposeAsync();
        if (World is not null) await World.DisposeAsync();
        await prepared.DisposeAsync();
        foreach (var start in Starts) start.Files.Dispose();
        Key?.Dispose();
    }

    internal static async Task<string> ReadAddress(PeerOperator peers) => (await peers.ListAsync()).OwnAddresses[0];

    /// <summary>Kills the database, and starts it again after the action.</summary>
    internal async Task RunWithoutDatabase(Func<Task> action)
    {
        await Database.KillAsync();
        try
        {
            await action();
        }
        finally
        {
            await Database.StartAsync(CancellationToken.None);
            await AwaitDatabase();
        }
    }

    /// <summary>Freezes the database, and thaws it after the action.</summary>
    internal async Task RunWithFrozenDatabase(Func<Task> action)
    {
        await Database.FreezeAsync();
        try
        {
            await action();
        }
        finally
        {
            await Database.ThawAsync();
            await AwaitDatabase();
        }
    }

    /// <summary>A node refuses calls that need the database until it has confirmed the primary.</summary>
    private async Task AwaitDatabase()
    {
        foreach (var node in Nodes)
        {
            using var patient = VivimClient.Connect(node.Grpc, patience: TimeSpan.FromSeconds(90));
            await patient.OperateAgents(Key).ListAgentsAsync(new());
        }
    }

    private Task Add(int port, string more)
    {
        var settings = $"""
            {Settings}
            ai.tools = "{World.Tools}"
            peers.listen = "/ip4/127.0.0.1/tcp/{FreePort.Next()}"
            {more}
            """;
        Starts.Add(prepared.Node(new NodeFiles(), $"node{Nodes.Count + 1}", port, more: settings));
        Nodes.Add(NodeProcess.Launch(Starts[^1]));
        return Nodes[^1].ReadyAsync();
    }
}
