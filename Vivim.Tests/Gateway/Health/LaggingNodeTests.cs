using Akka.Actor;
using Vivim.Actors.Workers;
using Vivim.Chain.StateSync;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway.Health;

/// <summary>A node has lost its chain, and no other keeps its first blocks any more or has made a snapshot.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class LaggingNodeTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-lagging-");
    private readonly OperatorNode[] nodes;

    public LaggingNodeTests()
    {
        SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 1_000 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        var network = new PeerNetwork(seed: 1);
        nodes = [.. keys.Select((key, i) => OperatorNode.Prepare(i, folder, network, genesis, key))];
    }

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.Start()));
        await nodes[0].Reaches(5);
        await nodes[3].Stop();
        nodes[3].ForgetChain();
        foreach (var node in nodes[..3]) await node.Node.Actor("ledger").Ask<object>(new Vivim.Chain.Ledger.ReadLedger(ledger =>
        {
            ledger.DropBlocksBelow(ledger.Tip.Height);
            return "";
        }));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes) await node.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task It_comes_up_by_a_snapshot_that_the_others_make_when_it_asks()
    {
        var height = (await nodes[0].Tip()).Height;

        await nodes[3].Start().WaitAsync(TimeSpan.FromSeconds(90));

        Assert.InRange((await nodes[3].Tip()).Height, height, ulong.MaxValue);
        Assert.NotNull((await nodes[3].Node.Actor("state-sync").Ask<StateSyncStatus>(new ReadStateSync())).Result);
        await nodes[3].Reaches((await nodes[0].Tip()).Height + 2);
    }

    [Fact]
    public async Task It_hosts_nothing_and_says_what_helps_where_it_may_take_no_snapshot()
    {
        var starting = nodes[3].Start(("state-sync.enabled", "false"));
        await Eventually.Async(() => Task.FromResult(nodes[3].IsRunning));
        var health = nodes[3].Node.Health;
        await Eventually.Async(() => Task.FromResult(
            health.Read().Problems.Any(problem => problem.Contains("set vivim.state-sync.enabled = true", StringComparison.Ordinal))));

        Assert.False(starting.IsCompleted, $"it serves, or has failed: {starting.Exception}");
        Assert.Equal(0UL, (await nodes[3].Tip()).Height);
        Assert.Throws<CallRefusedException>(() => nodes[3].Node.Offers.Require<NodeWorkers>());
    }
}
