using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Chain.Queries;
using Vivim.Chain.StateSync;
using Vivim.Chain.Workers;
using Vivim.Extensions;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.State;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>Four whole nodes of different operators, one of which has lost its chain and gets the state from the others.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class StateSyncNodesTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly (string, string)[] Settings = [("state-sync.every-heights", "5"), ("state-sync.least-ahead-heights", "2")];

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-state-sync-");
    private readonly SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
    private readonly PeerNetwork network = new(seed: 1);
    private readonly OperatorNode[] nodes;

    public StateSyncNodesTests()
    {
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 500 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        nodes = [.. keys.Select((key, i) => OperatorNode.Prepare(i, folder, network, genesis, key))];
    }

    public async ValueTask InitializeAsync() => await Task.WhenAll(nodes.Select(node => node.Start(Settings)));

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes) await node.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_node_that_lost_its_chain_gets_the_state_names_who_poisons_it_and_votes_again()
    {
        var people = Enumerable.Range(0, 30).Select(i => new Person($"person {i}")).ToList();
        for (var i = 0; i < people.Count; i++) await nodes[i % 4].Submit(people[i].Register());
        foreach (var person in people) await nodes[0].Commits(person.Register());
        await nodes[3].Stop();
        var before = (await nodes[0].Tip()).Height + 1;
        nodes[3].ForgetChain();
        await Eventually.Async(async () => (await StatusOf(nodes[0])).Newest?.Height > before
            && (await StatusOf(nodes[1])).Newest?.Height > before && (await StatusOf(nodes[2])).Newest?.Height > before);

        var poisoner = -1;
        network.Tamper = (from, message) =>
        {
            if (message is not SyncMessage.Chunk chunk
                || Interlocked.CompareExchange(ref poisoner, from, -1) is not -1 and var other && other != from)
                return message;
            var body = chunk.Body.ToArray();
            body[body.Length / 2] ^= 1;
            return chunk with { Body = body };
        };
        await nodes[3].Start(Settings);
        var status = await StatusOf(nodes[3]);
        Assert.InRange(status.Result!.Height, before, ulong.MaxValue);
        Assert.Equal(PeerNetwork.IdOf(poisoner), Assert.Single(status.Refused).Peer);
        Assert.Contains(network.Penalties, penalty => penalty.Peer == PeerNetwork.IdOf(poisoner));
        Assert.Equal(status.Result.Height, nodes[3].Chain.Heights().Oldest);
        var serving = await Task.WhenAll(nodes[..3].Select(StatusOf));
        Assert.Equal(status.Result.Bytes, serving.Where((_, i) => i != poisoner).Sum(s => s.BytesServed));

        // Three of four are a quorum only with the one that came back.
        var ahead = (await nodes[0].Reaches(status.Result.Height + 2)).Height;
        await nodes[3].Reaches(ahead);
        await nodes[2].Stop();
        var late = new Person("late");
        await nodes[3].Submit(late.Register());
        await nodes[0].Commits(late.Register());
        var common = (await nodes[3].Reaches((await nodes[0].Tip()).Height)).Height;
        for (var height = status.Result.Height; height <= common; height++) Assert.Equal(
            Hash256.Of(nodes[0].Chain.Read(height)!.Block), Hash256.Of(nodes[3].Chain.Read(height)!.Block));
        Assert.NotNull(await nodes[3].Node.Actor("ledger")
            .Read(ledger => ledger.Prove([StateKey.Identity(people[0].Did)])!.Verify(nodes[3].Node.Offers.Require<IChain>().Genesis)));
        Assert.Empty(network.Contradictions());
        Assert.All(nodes, node => Assert.Null(node.Fault));

        // On a busy machine, a snapshot can take longer than the ten quick heights that the worker allows.
        var health = await Eventually.ValueAsync(
            async () =>
            {
                var tip = await nodes[3].Node.Actor("ledger").Read(ledger => ledger.Tip);
                return await new StateSyncWorker(nodes[3].Node.Actor("state-sync"), () => tip).CheckHealth(CancellationToken.None);
            },
            found => found.Status == HealthStatus.Healthy,
            found => found.Message);
        Assert.Contains($"came up from height {status.Result.Height}", health.Message, StringComparison.Ordinal);
        Assert.Contains($"1 peers refused: {PeerNetwork.IdOf(poisoner)}", health.Message, StringComparison.Ordinal);

        // Once more on its own data: it goes on where it was, and needs no snapshot.
        await nodes[2].Start(Settings);
        await nodes[3].Stop();
        await nodes[3].Start(("state-sync.every-heights", "5"), ("state-sync.least-ahead-heights", "1000"));
        Assert.Null((await StatusOf(nodes[3])).Result);
        await nodes[3].Reaches(common + 1);
    }

    [Fact]
    public async Task Nodes_with_paged_trees_serve_and_install_a_snapshot_and_agree_with_one_in_memory()
    {
        (string, string)[] paged = [.. Settings, ("ledger.tree-bytes", "65536")];
        foreach (var node in nodes[1..])
        {
            await node.Stop();
            await node.Start(paged);
        }

        var registrations = Enumerable.Range(0, 600).Select(i => new Person($"person {i}").Register()).ToList();
        foreach (var batch in registrations.Chunk(50)) await Task.WhenAll(batch.Select(nodes[1].Submit));
        foreach (var registration in registrations) await nodes[1].Commits(registration);
        await nodes[3].Stop();
        nodes[3].ForgetChain();
        var before = (await nodes[1].Tip()).Height;
        foreach (var node in nodes[1..3]) await Eventually.Async(async () => (await StatusOf(node)).Newest?.Height > before);

        // Only paged nodes can serve the snapshot now, and the next block needs all three.
        await nodes[0].Stop();
        await nodes[3].Start(paged);
        Assert.True((await StatusOf(nodes[3])).Result?.Height > before);
        var late = new Person("late").Register();
        await nodes[3].Submit(late);
        await nodes[3].Commits(late);
        await nodes[0].Start(("state-sync.least-ahead-heights", "1000"));
        await nodes[0].Reaches((await nodes[3].Tip()).Height + 2);

        foreach (var node in nodes)
        {
            await node.Stop();
            Assert.Null(node.Fault);
            using var state = new SqliteStateStore(Path.Combine(node.Folder, "state.db"));
            Assert.Equal(node != nodes[0], state.ReadPage(StateTree.RootPage) is not null);
        }
    }

    private static Task<StateSyncStatus> StatusOf(OperatorNode node) =>
        node.Node.Actor("state-sync").Ask<StateSyncStatus>(new ReadStateSync(), Patience);
}
