using Vivim.Ledger.Execution;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>The network between the operators loses, repeats and reorders messages.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class FourOperatorsOverLossyLinksTests : FourOperatorsTests
{
    private readonly PeerNetwork network;

    public FourOperatorsOverLossyLinksTests()
        : this(new PeerNetwork(seed: 1) { LossPercent = 10, DuplicatePercent = 10 })
    {
    }

    private FourOperatorsOverLossyLinksTests(PeerNetwork network)
        : base(network) => this.network = network;

    [Fact]
    public async Task A_later_action_stops_nobody_and_at_its_activation_three_go_on_and_an_older_program_ends_by_name()
    {
        await nodes[3].Stop();
        await nodes[3].Start(("testing.missing-rules-versions", $"{ExecutionRules.Newest - 1}"));
        var authorities = Enumerable.Range(0, 3).Select(i => new Person($"operator {i}")).ToList();
        var invitation = authorities[0].Invite(authorities[0].KeyDid, new Person("newcomer"), nonce: 1);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => nodes[0].Submit(invitation));
        Assert.Contains("rules-version 1, which lacks this action", refused.Message, StringComparison.Ordinal);

        var before = (await nodes[0].Tip()).Height;
        await Eventually.Async(() => Task.FromResult(network.LastHeightOf(keys[3].PublicKey) > before));
        var from = (await nodes[0].Tip()).Height + 10;
        await Task.WhenAll(nodes.SelectMany(_ => authorities, (node, authority) => node.Submit(authority.Activate(2, from))));
        for (var height = 1UL; height <= from; height++) await nodes[0].Reaches(height);
        await nodes[0].Submit(invitation);
        await Task.WhenAll(nodes[..3].Select(node => node.Commits(invitation)));

        await Eventually.Async(() => Task.FromResult(nodes[3].Fault is not null));
        Assert.Equal($"height {from} needs rules-version 2, this program knows 1: upgrade it", nodes[3].Fault);
        Assert.InRange(network.LastHeightOf(keys[3].PublicKey), 1UL, from - 1);
        await AssertOneChain(nodes[..3]);
    }

    private protected override Task Cut(int one, int other)
    {
        network.Cut(one, other);
        network.Cut(other, one);
        return Task.CompletedTask;
    }

    private protected override void Heal() => network.Heal();

    private protected override void AssertHonest() => Assert.Empty(network.Contradictions());
}
