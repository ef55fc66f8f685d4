using Vivim.Chain.Consensus;
using Vivim.Chain.Drops;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Gateway;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Consensus;

/// <summary>Another operator has two validators and two nodes.</summary>
public sealed class SpeakerCoreTests
{
    private const long EndMs = 1_000;

    private static readonly SigningKey Ann = Person.KeyOf("ann"), Bob = Person.KeyOf("bob");
    private static readonly PeerId First = PeerNetwork.IdOf(1), Second = PeerNetwork.IdOf(2), Member = new("akka.tcp://vivim@node2:4053");

    private readonly SpeakerCore core = new(TestChain.ChainId);

    [Fact]
    public void A_delegation_counts_for_its_peer_and_its_chain_until_it_ends_or_a_higher_sequence_revokes_it()
    {
        Assert.Equal(DropReason.BadSignature, core.Hear(Of(Ann, First) with { Peer = Second }, null, 0));
        Assert.Equal(DropReason.BadSignature, core.Hear(Delegation.Sign(First, 0, EndMs, "another-chain", Ann), null, 0));
        Assert.Null(core.Hear(Of(Ann, First), null, 0));
        Assert.True(core.SpeaksFor(First, Ann.PublicKey, EndMs - 1));
        Assert.False(core.SpeaksFor(First, Ann.PublicKey, EndMs));
        Assert.False(core.SpeaksFor(First, Bob.PublicKey, 0) || core.SpeaksFor(Second, Ann.PublicKey, 0));

        Assert.Null(core.Hear(Of(Ann, Second, sequence: 1), null, 0));
        Assert.False(core.SpeaksFor(First, Ann.PublicKey, 0));
        Pass(100);
        Assert.Equal(DropReason.Expired, core.Hear(Of(Ann, First), null, 0));
    }

    [Fact]
    public void An_operator_s_validators_share_one_route_which_moves_when_it_breaks_or_falls_silent()
    {
        Beat(Second, via: null);
        Beat(First, via: null);
        Beat(Second, Member);
        Assert.Equal(new Route(First, null), OnlyRoute(First, Second));
        Assert.Equal(new Route(Second, null), OnlyRoute(Second));
        Assert.Equal(new Route(Second, Member), OnlyRoute());

        Pass(4);
        Beat(Second, Member);
        Assert.Equal(new Route(Second, Member), OnlyRoute(First, Second));
    }

    [Fact]
    public void A_validator_cannot_name_peers_without_end()
    {
        var refusals = Enumerable.Range(0, 40).Select(i => core.Hear(Of(Ann, PeerNetwork.IdOf(i), (ulong)i), null, 0)).ToList();
        Assert.Equal(SpeakerCore.MaxSpeakers, refusals.Count(refusal => refusal is null));
        Pass(61);
        Assert.Null(core.Hear(Of(Ann, PeerNetwork.IdOf(40), sequence: 40), null, 0));
    }

    [Fact]
    public void A_peer_is_an_impostor_only_if_it_speaks_for_a_while_and_shows_no_delegation_at_all()
    {
        for (var tick = 0; tick < 5; tick++)
        {
            Assert.False(core.IsImpostor(First) || core.IsImpostor(First) || core.IsImpostor(Second));
            Pass(1);
        }

        Assert.Equal(DropReason.Expired, core.Hear(Of(Ann, Second), null, EndMs));
        Assert.Equal((true, false), (core.IsImpostor(First), core.IsImpostor(Second)));
    }

    [Fact]
    public void A_peer_that_is_cut_off_between_its_vote_and_its_delegation_is_no_impostor()
    {
        Assert.False(core.IsImpostor(First));
        Pass(30);
        Assert.False(core.IsImpostor(First));
    }

    [Fact]
    public void A_block_that_is_resent_at_every_tick_leaves_at_growing_gaps() => Assert.Equal(
        [0, 500, 1_500, 3_500, 7_000], Enumerable.Range(0, 20).Select(tick => tick * 500).Where(ms => core.MaySend(First, default, ms)));

    private static Delegation Of(SigningKey key, PeerId peer, ulong sequence = 0) =>
        Delegation.Sign(peer, sequence, EndMs, TestChain.ChainId, key);

    private void Beat(PeerId peer, PeerId? via) => Assert.All([Ann, Bob], key => Assert.Null(core.Hear(Of(key, peer), via, 0)));

    private Route? OnlyRoute(params PeerId[] connected) =>
        Assert.Single(new[] { Ann, Bob }.Select(key => core.RouteTo(key.PublicKey, connected, 0)).Distinct());

    private void Pass(int ticks)
    {
        for (var i = 0; i < ticks; i++) core.Tick(_ => true);
    }
}
