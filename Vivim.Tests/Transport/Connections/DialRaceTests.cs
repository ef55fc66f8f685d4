using System.Net;
using System.Net.Sockets;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Tests.Transport.Connections;

public sealed class DialRaceTests
{
    private static readonly PeerId Peer = new("peer");

    private static readonly Multiaddr Near = Multiaddr.Parse("/ip4/127.0.0.1/tcp/1"), Far = Multiaddr.Parse("/ip4/192.0.2.1/tcp/1"),
        Named = Multiaddr.Parse("/dns4/example.org/tcp/1");

    private readonly FakeTimeProvider time = new();

    [Fact]
    public async Task A_failure_gives_way_at_once_and_each_address_keeps_its_cause_in_the_order_of_its_rank()
    {
        var failure = await Assert.ThrowsAsync<DialException>(() =>
            DialRace.Run<Stream>(Peer, [Near, Far, Named], (address, _) => Fail(address), time, default));
        Assert.Equal([(Near, $"{Near}"), (Far, $"{Far}"), (Named, $"{Named}")], failure.Failures.Select(one => (one.Address, one.Detail)));

        static Task<Stream> Fail(Multiaddr address) => Task.FromException<Stream>(new AttemptException(DialCause.Refused, $"{address}"));
    }

    [Fact]
    public async Task A_name_whose_IPv6_addresses_are_silent_is_reached_by_IPv4_after_one_head_start()
    {
        using var winner = new MemoryStream();
        IPAddress[] addresses = [IPAddress.Parse("2001:db8::1"), IPAddress.Parse("2001:db8::2"), IPAddress.Loopback];
        var race = HappyEyeballs.Connect(addresses, Attempt, time, default);

        time.Advance(TimeSpan.FromMilliseconds(250));

        Assert.Same(winner, await race);

        async Task<MemoryStream> Attempt(IPAddress address, CancellationToken over)
        {
            if (address.AddressFamily == AddressFamily.InterNetworkV6) await Task.Delay(Timeout.Infinite, over);
            return winner;
        }
    }

    [Fact]
    public async Task A_missing_IPv6_route_does_not_hide_a_refusal()
    {
        var errors = new Queue<SocketError>([SocketError.NetworkUnreachable, SocketError.ConnectionRefused]);

        var failure = await Assert.ThrowsAsync<SocketException>(() => HappyEyeballs.Connect(
            [IPAddress.IPv6Loopback, IPAddress.Loopback],
            (_, _) => Task.FromException<Stream>(new SocketException((int)errors.Dequeue())),
            time,
            default));

        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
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
