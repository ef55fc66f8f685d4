using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway.Health;

/// <summary>A node that cannot go on alone says so, and ends, for whoever supervises it.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class StallTests
{
    [Fact]
    public async Task A_node_with_one_key_of_four_ends_and_says_how_far_its_validator_came()
    {
        using var files = new NodeFiles();
        SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
        var genesis = TestChain.GenesisWith(new ChainParameters { EmptyBlockIntervalMs = 1_000 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        await using var prepared =
            OperatorNode.Prepare(0, new DirectoryInfo(files.PathOf("operators")), new PeerNetwork(seed: 0), genesis, keys[0]);

        var exit = await NodeProcess.RunAsync(
            new NodeStart(files) { Settings = "consensus.stall-limit = 10s", Data = files.PathOf("operators/node-0") });

        Assert.StartsWith("vivim: nothing was committed for 10 s", exit.Error, StringComparison.Ordinal);
        Assert.Contains($"{Did.OfKey(keys[0].PublicKey)}: height 1, round", exit.Error, StringComparison.Ordinal);
        Assert.Contains("more than two thirds of the validators", exit.Error, StringComparison.Ordinal);
        Assert.Single(exit.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(1, exit.Code);
    }

    [Fact]
    public async Task Operators_that_lack_a_quorum_for_longer_than_the_limit_stay_up_and_go_on_when_it_comes()
    {
        using var files = new NodeFiles();
        SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
        var genesis = TestChain.GenesisWith(new ChainParameters { EmptyBlockIntervalMs = 1_000 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        var (folder, network) = (new DirectoryInfo(files.PathOf("operators")), new PeerNetwork(seed: 0));
        await using var first = OperatorNode.Prepare(0, folder, network, genesis, keys[0]);
        await using var second = OperatorNode.Prepare(1, folder, network, genesis, keys[1]);
        await using var late = OperatorNode.Prepare(2, folder, network, genesis, keys[2]);
        await Task.WhenAll(first.Start(("consensus.stall-limit", "10s")), second.Start());

        // No event marks an exit that never comes.
        await Task.Delay(TimeSpan.FromSeconds(12));
        await late.Start();

        await first.Reaches(1);
        Assert.Null(first.Fault);
    }
}
