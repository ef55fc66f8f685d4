using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Tests.Transport.Connections;

public sealed class DialRaceTests
{
    private static readonly PeerId Peer = new("peer");

    private static readonly Multiaddr Near = Multiaddr.Parse("/ip4/127.0.0.1/tcp/1"), Far = Multiaddr.Parse("/ip4/192.0.2.1/tcp/1"),
        Named = Multiaddr.Parse("/dns4/example.org/tcp/1");

    private readonly VirtualTime time = new();

    [Fact]
    public async Task A_failure_gives_way_at_once_and_each_address_keeps_its_cause_in_the_order_of_its_rank()
    {
        var failure = await Assert.ThrowsAsync<DialException>(() =>
            DialRace.Run<Stream>(Peer, [Near, Far, Named], (address, _) => Fail(address), time, default));
        Assert.Equal([(Near, $"{Near}"), (Far, $"{Far}"), (Named, $"{Named}")], failure.Failures.Select(one => (one.Address, one.Detail)));

        static Task<Stream> Fail(Multiaddr address) => Task.FromException<Stream>(new AttemptException(DialCause.Refused, $"{address}"));
    }

    [Fact]
    public async Task A_silent_address_has_only_a_head_start_and_a_late_success_is_closed()
    {
        using MemoryStream late = new(), winner = new();
        var tried = new List<Multiaddr>();
        var race = DialRace.Run(Peer, [Near, Far, Named], Attempt, time, default);
        Assert.Equal([Near], tried);

        time.Advance(TimeSpan.FromMilliseconds(250));
        Assert.Same(winner, await race);
        Assert.Equal([Near, Far], tried);
        Assert.Equal((true, false), (winner.CanRead, late.CanRead));

        async Task<MemoryStream> Attempt(Multiaddr address, CancellationToken over)
        {
            tried.Add(address);
            if (address != Near) return winner;
            await Task.Delay(Timeout.Infinite, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return late;
        }
    }
}
