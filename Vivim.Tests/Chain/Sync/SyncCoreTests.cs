using Vivim.Chain.Sync;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Sync;

/// <summary>What a node knows of its place among others.</summary>
public sealed class SyncCoreTests
{
    private static readonly PeerId Liar = new("liar");

    [Fact]
    public void A_peer_on_a_longer_fork_neither_stops_the_node_nor_makes_it_behind()
    {
        var own = new TestChain();
        var abandoned = new TestChain();
        own.Commit(new Person("alma").Register());
        for (var i = 0; i < 5; i++) abandoned.Commit();
        var core = new SyncCore(Ed25519Scheme.Instance);
        var follower = new PeerId("follower");
        core.Apply(new SyncInput.TipReached(own.Ledger.Tip));
        core.Apply(new SyncInput.Proven(5));
        core.Apply(new SyncInput.Received(follower, new SyncMessage.Tip(5)));
        Assert.False(core.Progress.IsLevel);

        var blocks = new SyncMessage.Blocks([.. abandoned.Stored().Select(one => new CertifiedBlock(one.Block, one.Certificate))]);
        var outputs = core.Apply(new SyncInput.Received(follower, blocks));

        Assert.Equal(new SyncOutput.Forked(follower, 1), Assert.Single(outputs));
        Assert.True(core.Progress.IsLevel);
    }

    [Fact]
    public void A_recovered_leader_needs_no_snapshot_from_an_outsider_who_lacks_its_next_block()
    {
        var core = new SyncCore(Ed25519Scheme.Instance, leadsChain: _ => true);
        var follower = new PeerId("follower");
        core.Apply(new SyncInput.TipReached(new TestChain().Ledger.Tip));
        core.Apply(new SyncInput.Proven(5_000));
        core.Apply(new SyncInput.Received(follower, new SyncMessage.Tip(5_000)));
        core.Apply(new SyncInput.Received(follower, new SyncMessage.Blocks([])));

        Assert.False(core.Progress.IsCutOff);
        Assert.True(core.Progress.IsLevel);
    }

    [Fact]
    public void A_peer_that_keeps_no_blocks_that_old_does_not_make_the_chain_level()
    {
        var core = new SyncCore(Ed25519Scheme.Instance);
        var peer = new PeerId("peer");
        core.Apply(new SyncInput.TipReached(new TestChain().Ledger.Tip));
        core.Apply(new SyncInput.Proven(246));
        var ask = Assert.IsType<SyncOutput.Send>(Assert.Single(core.Apply(new SyncInput.Received(peer, new SyncMessage.Tip(246)))));
        Assert.False(core.Progress.IsCutOff);

        core.Apply(new SyncInput.Received(ask.To, new SyncMessage.Blocks([])));

        Assert.False(core.Progress.IsLevel);
        Assert.True(core.Progress.IsCutOff);
        core.Apply(new SyncInput.Received(new PeerId("another"), new SyncMessage.Tip(246)));
        Assert.False(core.Progress.IsCutOff);

        // The second peer dies before it has answered.
        for (var tick = 0; tick < 20; tick++) core.Apply(new SyncInput.Tick());
        core.Apply(new SyncInput.Received(peer, new SyncMessage.Tip(247)));
        core.Apply(new SyncInput.Received(peer, new SyncMessage.Blocks([])));
        Assert.True(core.Progress.IsCutOff);
    }

    [Fact]
    public void An_outsider_s_claim_makes_the_node_neither_behind_nor_cut_off_until_it_is_proven()
    {
        var core = Started();
        core.Apply(new SyncInput.Received(Liar, new SyncMessage.Tip(1_000_000)));
        core.Apply(new SyncInput.Received(Liar, new SyncMessage.Blocks([])));
        Assert.Equal((true, false, true), (core.Progress.IsLevel, core.Progress.IsCutOff, core.Progress.HasOpenClaim));

        core.Apply(new SyncInput.Proven(40));
        Assert.Equal((false, 40UL), (core.Progress.IsLevel, core.Progress.NetworkHeight));
    }

    [Fact]
    public void Peers_that_have_fallen_silent_are_forgotten_and_keep_no_newcomer_out()
    {
        var core = Started();
        for (var i = 0; i < 300; i++) core.Apply(new SyncInput.Received(new PeerId($"gone {i}"), new SyncMessage.Tip(0), IsStranger: true));
        Assert.Equal(256, core.Progress.Peers);
        for (var tick = 0; tick < 20; tick++) core.Apply(new SyncInput.Tick());

        var outputs = core.Apply(new SyncInput.Received(new PeerId("new"), new SyncMessage.Tip(9), IsStranger: true));

        Assert.Equal("new", Assert.IsType<SyncOutput.Send>(Assert.Single(outputs)).To.Value);
        Assert.Equal(1, core.Progress.Peers);
    }

    [Fact]
    public void A_crowd_of_strangers_costs_one_request_before_a_protected_peer_is_asked_and_its_late_answer_counts()
    {
        var (core, chain, honest) = (Started(), new TestChain(), new PeerId("validator's peer"));
        chain.Commit();
        for (var i = 0; i < 300; i++) core.Apply(new SyncInput.Received(new PeerId($"liar {i}"), new SyncMessage.Tip(9), IsStranger: true));
        core.Apply(new SyncInput.Received(honest, new SyncMessage.Tip(9)));

        // Half a minute, as a large answer takes on a slow link.
        var asked = Enumerable.Range(0, 60).SelectMany(_ => core.Apply(new SyncInput.Tick())).OfType<SyncOutput.Send>().ToList();

        Assert.Equal(honest, asked[0].To);
        Assert.Single(asked, ask => ask.To == honest);
        var late = new SyncMessage.Blocks([.. chain.Stored().Select(one => new CertifiedBlock(one.Block, one.Certificate))]);
        Assert.IsType<SyncOutput.Commit>(Assert.Single(core.Apply(new SyncInput.Received(honest, late))));
    }

    private static SyncCore Started()
    {
        var core = new SyncCore(Ed25519Scheme.Instance);
        core.Apply(new SyncInput.TipReached(new TestChain().Ledger.Tip));
        return core;
    }
}
