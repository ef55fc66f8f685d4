using Vivim.Actors.Peers;
using Vivim.Chain.Gossip;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;
using static Vivim.Tests.Chain.Sync.HeightProofCoreTests;

namespace Vivim.Tests.Chain.Gossip;

/// <summary>A node that knows three validators of equal power.</summary>
public sealed class TipTopicTests
{
    private readonly FakeGossip gossip = new();
    private readonly List<ulong> proven = [];
    private readonly TipTopic topic;
    private ChainTip tip = new NodeLedger(
        TestChain.GenesisWith(new ChainParameters()) with { Validators = TestChain.Validators(3) },
        new MemoryChainStore(),
        new MemoryStateStore(),
        Ed25519Scheme.Instance).Tip;

    public TipTopicTests() => topic = new TipTopic(gossip, () => tip, proven.Add);

    [Fact]
    public async Task Only_a_new_height_that_known_validators_have_signed_goes_on()
    {
        var genuine = ProofOf(7, 0, 1, 2);

        Assert.Equal(GossipVerdict.Reject, await gossip.Hear([0xff]));
        Assert.Equal(GossipVerdict.Reject, await gossip.Hear(new SyncMessage.Tip(9).ToBytes()));
        Assert.Equal(
            GossipVerdict.Reject, await Hear(genuine with { Certificate = genuine.Certificate with { Height = 9 } }));
        Assert.Equal(GossipVerdict.Ignore, await Hear(ProofOf(9, 7, 8, 9)));
        Assert.Equal(GossipVerdict.Accept, await Hear(genuine));
        Assert.Equal(GossipVerdict.Ignore, await Hear(ProofOf(7, 0, 1)));
        Assert.Equal([7UL], proven);
    }

    [Theory]
    [InlineData(20UL, 0)]
    [InlineData(15UL, 1)]
    public async Task A_node_stays_silent_after_a_current_tip_but_not_after_a_laggards(ulong heard, int published)
    {
        Reach(20);
        Assert.Equal(GossipVerdict.Accept, await Hear(ProofOf(heard, 0, 1, 2)));
        Reach(21);

        Assert.True(topic.Loop.Step(default).IsCompletedSuccessfully);
        Assert.Equal(published, gossip.Published.Count);
        Assert.True(topic.Loop.Step(default).IsCompletedSuccessfully);
        Assert.True(topic.Loop.Step(default).IsCompletedSuccessfully);
        Assert.Equal(ProofOf(21, 0, 1, 2).ToBytes(), Assert.Single(gossip.Published));
    }

    private void Reach(ulong height) =>
        tip = tip with { Height = height, Certificate = ProofOf(height, 0, 1, 2).Certificate };

    private Task<GossipVerdict> Hear(SyncMessage.Proof proof) => gossip.Hear(proof.ToBytes());
}
