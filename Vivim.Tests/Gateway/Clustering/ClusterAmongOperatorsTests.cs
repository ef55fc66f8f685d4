using Vivim.Actors.Settings;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Gateway.Init;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Storage.Postgres;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>One operator with a cluster of two nodes, and two operators with a node each.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterAmongOperatorsTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-operators-");
    private readonly SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
    private readonly PeerNetwork network = new(seed: 1) { LossPercent = 5, DuplicatePercent = 5 };
    private readonly List<OperatorNode> nodes = [];
    private PostgresServer? server;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        if (server is not null) await server.DisposeAsync();
        folder.Delete(recursive: true);
    }

    /// <summary>No block is final without the second member, which has no connection of its own to any other operator.</summary>
    [Fact]
    public async Task A_cluster_of_two_nodes_and_two_single_operators_commit_one_chain()
    {
        Need.Postgres();
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 2_000 }) with
        {
            Validators = [.. keys.Select((key, i) => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), i == 1 ? 3UL : 1))],
        };
        SigningKey[][] held = [keys[..2], [], [keys[2]], [keys[3]]];
        nodes.AddRange(held.Select((own, i) => OperatorNode.Prepare(i, folder, network, genesis, own)));
        foreach (var other in (int[])[0, 2, 3])
        {
            network.Cut(other, 1);
            network.Cut(1, other);
        }

        var member = await PrepareClusterAsync();
        await Task.WhenAll(nodes[0].Start(member(0)), nodes[1].Start(member(1)), nodes[2].Start(), nodes[3].Start());

        var registrations = Enumerable.Range(0, 12).Select(i => new Person($"person {i}").Register()).ToList();
        foreach (var (i, registration) in registrations.Index()) await nodes[i % 4].Submit(registration);
        foreach (var node in nodes)
        {
            foreach (var registration in registrations) await node.Commits(registration);
        }

        var height = nodes.Min(node => node.Chain.Heights().Newest);
        Assert.Single(nodes.Select(node => Hash256.Of(node.Chain.Read(height)!.Block)).Distinct());
        Assert.Equal([2, 2, 1, 1], nodes.Select(node => Akka.Cluster.Cluster.Get(node.Node.ActorSystem()).State.Members.Count));
        Assert.Empty(network.Contradictions());
        Assert.All(nodes, node => Assert.Null(node.Fault));
    }

    /// <returns>The settings of a member, by its number.</returns>
    private async Task<Func<int, (string, string)[]>> PrepareClusterAsync()
    {
        if (!OperatingSystem.IsWindows()) folder.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        server = await PostgresServer.CreateAsync(folder.CreateSubdirectory("server").FullName, ["127.0.0.1"], CancellationToken.None);
        int[] ports = [FreePort.Next(), FreePort.Next()];
        (string, string)[] shared =
        [
            ("network", Path.Combine(folder.FullName, "node-0")), ("cluster.seed-nodes", $"127.0.0.1:{ports[0]}"),
            ("database.provider", "postgresql"), ("database.host", "127.0.0.1"), ("database.port", $"{server.Port}"),
            ("database.password-file", server.PasswordFile),
        ];
        var settings = TestSettings.Of(shared);
        var postgres = (DatabaseSettings.PostgreSql)settings.Database;
        using var pool = new PostgresPool(postgres.ConnectionString, postgres.Hosts.Single);
        var signers = PostgresSignerStore.Open(pool);
        foreach (var key in keys[..2]) signers.Create(key.PublicKey, SignerRow.Initial);
        await NetworkInit.Run(settings, TestSettings.Parts, TimeProvider.System, CancellationToken.None);
        return i => [.. shared, ("cluster.name", $"member{i}"), ("cluster.port", $"{ports[i]}"), ("cluster.home-of", $"{i + 1}")];
    }
}
