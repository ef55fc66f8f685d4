using Vivim.Protocol.Peers;
using Vivim.Transport.Scores;

namespace Vivim.Tests.Transport.Scores;

public sealed class PeerScoreCoreTests
{
    private static readonly PeerId Peer = new("peer");
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly PeerScoreCore core = new();

    [Fact]
    public void Faults_add_up_to_a_ban_that_names_the_last_and_ends_by_itself()
    {
        for (var i = 0; i < 3; i++) Assert.Null(core.Penalize(Peer, 25, "lied", Start));
        Assert.Equal(-70, core.StandingOf(Peer, Start.AddSeconds(10)).Score);
        Assert.Equal(new Ban("stalled", Start.AddMinutes(10)), core.Penalize(Peer, 25, "stalled", Start));

        var offences = core.StandingOf(Peer, Start).Offences;
        Assert.Equal([("lied", 3, 75), ("stalled", 1, 25)], offences.Select(one => (one.Reason, one.Count, one.Points)));
        Assert.NotNull(core.StandingOf(Peer, Start.AddMinutes(9)).Ban);
        Assert.True(core.StandingOf(Peer, Start.AddMinutes(10)) is { Score: 0, Ban: null });
    }

    [Fact]
    public void A_small_fault_now_and_then_never_leads_to_a_ban()
    {
        for (var i = 0; i < 10_000; i++) Assert.Null(core.Penalize(Peer, 2, "raced", Start.AddSeconds(4 * i)));
    }

    [Fact]
    public void A_protected_peer_is_back_after_a_minute_with_room_for_a_small_fault()
    {
        core.SetWanted(Peer, true, Start);
        core.Penalize(Peer, 99, "lied", Start);
        Assert.Equal(Start.AddMinutes(1), core.Penalize(Peer, 100, "lied", Start)?.Until);
        Assert.Null(core.Penalize(Peer, 2, "raced", Start.AddMinutes(1)));
        Assert.Equal(-72, core.StandingOf(Peer, Start.AddMinutes(1)).Score);
    }

    [Fact]
    public void A_flood_of_new_ids_is_forgotten_and_pushes_out_no_protection_and_no_ban_of_the_operator()
    {
        PeerId wanted = new("wanted"), banned = new("banned");
        core.Protect(Peer, Start);
        core.SetWanted(wanted, true, Start);
        core.SetBan(banned, new Ban("unwelcome", Until: null), Start);
        for (var i = 0; i < 3 * PeerScoreCore.MaxPeers; i++) core.Penalize(new PeerId($"{i}"), 100, "lied", Start.AddMilliseconds(i));

        Assert.InRange(core.Peers.Count(), 1, PeerScoreCore.MaxPeers);
        Assert.True(core.IsProtected(Peer, Start.AddSeconds(59)));
        Assert.False(core.IsProtected(Peer, Start.AddSeconds(60)));
        Assert.True(core.IsProtected(wanted, Start.AddYears(1)));
        Assert.NotNull(core.StandingOf(banned, Start.AddYears(1)).Ban);
    }

    [Fact]
    public void The_reasons_of_one_peer_are_few_short_and_printable()
    {
        for (var i = 0; i < 50; i++) core.Penalize(Peer, 1, $"\u001b{i}{new string('x', 1_000)}", Start);
        var offences = core.StandingOf(Peer, Start).Offences;
        Assert.Equal(8, offences.Count);
        Assert.DoesNotContain(offences, offence => offence.Reason.Length > 256 || offence.Reason.Any(char.IsControl));
    }
}
