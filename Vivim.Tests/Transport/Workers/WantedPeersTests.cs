using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Tasks;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Scores;
using Vivim.Transport.Workers;

namespace Vivim.Tests.Transport.Workers;

public sealed class WantedPeersTests : LoopbackTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>The clock of the pauses between dials alone.</summary>
    private readonly CountingTime pauses = new();

    [Fact]
    public async Task A_wanted_peer_is_dialled_for_ever_with_pauses_that_double_up_to_a_cap()
    {
        var (node, away) = (NewPeer(), NewPeer());
        var wanted = WantedBy(node);
        wanted.Want(away.Id, [NewPeer().Address]);
        foreach (var (earlier, seconds) in ((int[])[1, 2, 4, 8, 8, 8, 8]).Index())
        {
            await Until(() => pauses.Timers == 1);
            pauses.Advance((seconds * Second) - TimeSpan.FromMilliseconds(1));
            Assert.Equal((1, earlier + 1L), (pauses.Timers, node.Transport.Totals.FailedDials));
            pauses.Advance(TimeSpan.FromMilliseconds(1));
            await Until(() => node.Transport.Totals.FailedDials == earlier + 2);
        }

        Assert.True(node.Book.IsProtected(away.Id));
        wanted.Forget(away.Id);
        Assert.False(node.Book.IsProtected(away.Id));
    }

    [Fact]
    public async Task A_wanted_peer_is_dialled_again_at_the_configured_address_and_not_at_one_that_it_has_told()
    {
        var (node, peer, lure) = (NewPeer(), NewPeer(), Multiaddr.Parse("/ip4/127.0.0.1/tcp/1"));
        var configured = peer.Address;
        await peer.Transport.Listen([TestPeer.AnyPort], announced: [lure]);
        WantedBy(node).Want(peer.Id, [configured]);
        await Until(() => node.Transport.Connections is [{ Description.Addresses: [var told] }] && told == lure);

        await peer.Transport.Disconnect(node.Id, "a restart");
        await AdvanceUntil(pauses, Second, () => node.Transport.StateOf(peer.Id) == ConnectionState.Connected);
        Assert.Equal((configured, 0L), (node.Transport.Connections.Single().Address, node.Transport.Totals.FailedDials));
    }

    [Fact]
    public async Task The_ban_of_an_operator_outlasts_a_restart_until_it_is_lifted()
    {
        using var folder = new TemporaryFolder();
        var (before, after, peer, bans) = (NewPeer(), NewPeer(), NewPeer(), new BanFolder(folder.PathOf("banned-peers")));
        var connection = await peer.Connect(before);
        await AssertEchoes(connection);
        bans.Add(peer.Id, "spam");
        before.Book.Ban(peer.Id, "spam");
        Assert.Equal("the peer said goodbye: banned: spam", await connection.Closed);

        foreach (var (banned, reason) in new BanFolder(folder.PathOf("banned-peers")).Read()) after.Book.Ban(banned, reason);
        Assert.Equal("the peer said goodbye: banned: spam", await (await peer.Connect(after)).Closed);
        var failure = await Assert.ThrowsAsync<DialException>(() => after.Connect(peer));
        Assert.Equal(DialCause.Forbidden, failure.Failures.Single().Cause);

        bans.Remove(peer.Id);
        after.Book.Unban(peer.Id);
        Assert.Empty(bans.Read());
        await AssertEchoes(await after.Connect(peer));
    }

    private WantedPeers WantedBy(TestPeer node)
    {
        var retry = new RetryPolicy(Attempts: 2, Second, 8 * Second, JitterPercent: 0);
        var wanted = new WantedPeers(node.Transport, node.Book, retry, pauses, NullLogger.Instance);
        node.Loops.Start(wanted.Loop);
        return wanted;
    }
}
