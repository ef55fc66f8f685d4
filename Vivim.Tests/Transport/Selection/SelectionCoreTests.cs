using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Selection;

namespace Vivim.Tests.Transport.Selection;

public sealed class SelectionCoreTests
{
    private static readonly Route Tcp = new(Multiaddr.Parse("/ip4/192.0.2.1/tcp/1"), TransportType.Tcp);
    private static readonly Route Ws = new(Multiaddr.Parse("/ip4/192.0.2.1/tcp/2/ws"), TransportType.WebSocket);
    private static readonly Route Http3 = new(Multiaddr.Parse("/ip4/192.0.2.1/udp/3/quic-v1/http"), TransportType.Http3);
    private static readonly Route Onion = new(Multiaddr.Parse($"/onion3/{new string('a', 56)}:4001"), TransportType.Tor);

    [Fact]
    public void Without_measurements_the_order_of_transports_decides_and_then_the_kind_of_host()
    {
        var near = Tcp with { Address = Multiaddr.Parse("/ip4/127.0.0.1/tcp/1") };
        var named = Tcp with { Address = Multiaddr.Parse("/dns4/example.org/tcp/1") };

        Assert.Equal(AddressesOf(near, Tcp, named, Http3, Ws, Onion), Select(Onion, Ws, named, Http3, Tcp, near).PlanDial().Single());
        var preferences = new TransportPreferences([TransportType.WebSocket, TransportType.Tcp], Privacy.Any);
        Assert.Equal(AddressesOf(Ws, Tcp), new SelectionCore([Tcp, Ws], preferences).PlanDial().Single());
    }

    [Fact]
    public void A_failed_route_comes_after_a_slow_one_and_an_unusable_one_is_never_dialled()
    {
        var lacking = Onion with { Obstacle = new DialFailure(Onion.Address, DialCause.Unsupported, "no Tor") };
        var selection = Select(
            Tcp with { Failure = "connection refused" }, Measured(Http3, 300), Measured(Ws, 40), lacking);

        Assert.Equal(AddressesOf(Ws, Http3, Tcp), selection.PlanDial().Single());
        Assert.Equal(
            [RouteState.Reachable, RouteState.Slow, RouteState.Failed, RouteState.Unusable],
            selection.Rank().Select(route => route.State));
        Assert.Equal(
            $"tcp at {Tcp.Address} has failed (connection refused); "
            + $"http3 at {Http3.Address} is slow (a round trip of 300.0 ms, against 40.0 ms)",
            selection.Explain(Ws.Address));
    }

    [Theory]
    [InlineData(15, 1, false)]
    [InlineData(140, 100, false)]
    [InlineData(22, 1, true)]
    [InlineData(151, 100, true)]
    public void Only_a_clear_gap_in_latency_beats_the_order(int tcpMs, int wsMs, bool moves)
    {
        var selection = Select(Measured(Tcp, tcpMs), Measured(Ws, wsMs));

        Assert.Equal(moves ? Ws.Address : null, selection.FindBetter(Tcp.Address));
        Assert.Equal(moves ? null : Tcp.Address, selection.FindBetter(Ws.Address));
    }

    [Fact]
    public void A_live_connection_is_never_left_for_a_route_that_is_not_measured() =>
        Assert.Null(Select(Tcp, Measured(Ws, 500)).FindBetter(Ws.Address));

    [Fact]
    public void Under_prefer_tor_an_onion_address_is_dialled_alone_and_first_however_slow_it_is()
    {
        var preferences = TransportPreferences.Default with { Privacy = Privacy.PreferTor };
        var selection = new SelectionCore([Measured(Tcp, 1), Ws, Measured(Onion, 2_000)], preferences);

        Assert.Equal([AddressesOf(Onion), AddressesOf(Tcp, Ws)], selection.PlanDial());
        Assert.Equal(Onion.Address, selection.FindBetter(Tcp.Address));
        Assert.Null(selection.FindBetter(Onion.Address));
        Assert.Equal(AddressesOf(Onion), selection.ListRivals(Onion.Address));
        Assert.Equal(AddressesOf(Tcp, Ws, Onion), selection.ListRivals(Ws.Address));
        Assert.Equal("peers.privacy = prefer-tor puts it first", selection.Explain(Onion.Address));
    }

    [SeededProperty(cases: 300)]
    public void A_move_is_never_followed_by_another_on_the_same_measurements(byte[] latencies, bool prefersTor)
    {
        Route[] routes =
        [
            .. ((Route[])[Tcp, Http3, Ws, Onion]).Zip(latencies, (route, ms) => (ms % 8) switch
            {
                0 => route,
                1 => route with { Failure = "refused" },
                _ => Measured(route, ms),
            }),
        ];
        var preferences = TransportPreferences.Default with { Privacy = prefersTor ? Privacy.PreferTor : Privacy.Any };
        var selection = new SelectionCore(routes, preferences);

        Assert.All(routes.Select(route => selection.FindBetter(route.Address)).OfType<Multiaddr>(), better =>
            Assert.Null(selection.FindBetter(better)));
    }

    private static SelectionCore Select(params Route[] routes) => new(routes, TransportPreferences.Default);

    private static Route Measured(Route route, int milliseconds) =>
        route with { RoundTrip = TimeSpan.FromMilliseconds(milliseconds) };

    private static List<Multiaddr> AddressesOf(params Route[] routes) => [.. routes.Select(route => route.Address)];
}
