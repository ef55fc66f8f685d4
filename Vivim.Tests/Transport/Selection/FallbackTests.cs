using System.Net;
using System.Net.Sockets;
using Vivim.Faults.Network;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Selection;

namespace Vivim.Tests.Transport.Selection;

/// <summary>The choice among real transports on loopback.</summary>
public sealed class FallbackTests
{
    [Fact]
    public async Task A_node_falls_back_and_returns_to_the_preferred_transport_when_that_works_again()
    {
        await using var lab = new TransportLab();
        var node = await lab.Start();
        var peer = await lab.Start(Link.Ws);
        var tcp = Multiaddr.OfTcp(IPAddress.Loopback, FreePort.Next());

        var fallback = await node.Transport.Connect(peer.Id, [peer.Address, tcp], default);
        Assert.Equal(
            $"connected over websocket, because tcp at {tcp} has failed (connection refused)", node.Transport.ExplainChoice(peer.Id));

        await peer.Transport.Listen([tcp], []);
        lab.ClockOf(node).Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("a connection over tcp replaces this one", await fallback.Closed);
        Assert.StartsWith("connected over tcp, because it comes first", node.Transport.ExplainChoice(peer.Id), StringComparison.Ordinal);
        Assert.Equal([1], await TestPeer.EchoOver(node.Transport.Connections[0], [1]));
    }

    [Fact]
    public async Task A_silent_route_loses_its_head_start_and_the_reason_says_so()
    {
        await using var lab = new TransportLab();
        var node = await lab.Start();
        var peer = await lab.Start(Link.Ws);
        using var silent = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var address = Tcp.AddressesOf(silent).Single();

        var dial = node.Transport.Connect(peer.Id, [address, peer.Address], default);
        await lab.AdvanceUntil(node, TimeSpan.FromMilliseconds(50), () => dial.IsCompleted);

        Assert.Equal(TransportType.WebSocket, (await dial).Transport);
        Assert.EndsWith($"(no answer before {peer.Address} had connected)", node.Transport.ExplainChoice(peer.Id), StringComparison.Ordinal);
        await Eventually.Async(() => Task.FromResult(peer.Transport.Connections.Count == 1));
        Assert.Equal("connected over websocket, because the peer has dialled, and has chosen it", peer.Transport.ExplainChoice(node.Id));
    }

    [Theory]
    [InlineData(200, TransportType.WebSocket, "is slow (a round trip of 200.0 ms, against 0.0 ms)")]
    [InlineData(10, TransportType.Tcp, "no other address has been much faster")]
    public async Task A_node_leaves_a_slow_transport_only_if_a_second_measurement_confirms_it(
        int secondMs, TransportType chosen, string reason)
    {
        await using var lab = new TransportLab();
        var node = await lab.Start();
        var peer = await lab.Start(Link.Ws);
        using var far = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var upgrader = new Upgrader(peer.Key);
        var dial = node.Transport.Connect(peer.Id, [Tcp.AddressesOf(far).Single(), peer.Address], default);
        await using var first = await AcceptAfter(200);
        await upgrader.Inbound(first, default);
        Assert.Equal(TransportType.Tcp, (await dial).Transport);

        // One step, so that no time passes during the probe of the WebSocket.
        lab.ClockOf(node).Advance(RouteMonitor.Interval);
        await using var second = await AcceptAfter(secondMs);
        await Assert.ThrowsAnyAsync<IOException>(() => upgrader.Inbound(second, default));

        await Eventually.Async(() => Task.FromResult(node.Transport.Connections[^1].Transport == chosen));
        Assert.EndsWith(reason, node.Transport.ExplainChoice(peer.Id), StringComparison.Ordinal);

        async Task<Stream> AcceptAfter(int milliseconds)
        {
            var socket = await far.AcceptAsync();
            await socket.ReceiveAsync(new byte[1], SocketFlags.Peek);
            lab.ClockOf(node).Advance(TimeSpan.FromMilliseconds(milliseconds));
            return Tcp.StreamOf(socket);
        }
    }

    [Theory]
    [InlineData("/dns4/hidden.onion/tcp/4001")]
    [InlineData("/dns/hidden.ONION./tcp/80/ws")]
    public async Task A_name_that_ends_in_onion_is_not_resolved(string address)
    {
        await using var lab = new TransportLab();

        var route = (await lab.Start()).Transports.Resolve(Multiaddr.Parse(address));

        Assert.Equal("write an onion address as /onion3/NAME:PORT", route.Obstacle?.Detail);
    }

    [Fact]
    public async Task A_transport_that_the_setting_leaves_out_is_not_dialled()
    {
        await using var lab = new TransportLab();
        var node = await lab.Start(
            settings => settings with { Preferences = new([TransportType.WebSocket], Privacy.Any) });
        using var port = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var peer = await lab.Start();

        var failure = await Assert.ThrowsAsync<DialException>(
            () => node.Transport.Connect(peer.Id, [.. Tcp.AddressesOf(port)], default));

        Assert.EndsWith("peers.transports does not list tcp", failure.Message, StringComparison.Ordinal);
        Assert.False(port.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Each_break_doubles_the_time_until_a_route_is_measured_again()
    {
        var time = new FakeTimeProvider();
        var table = new RouteTable(address => new Route(address, TransportType.Tcp), TransportPreferences.Default, time);
        var peer = new PeerId("peer");
        var flaky = Multiaddr.Parse("/ip4/192.0.2.1/tcp/1");
        table.SetAddresses(peer, [flaky, Multiaddr.Parse("/ip4/192.0.2.1/tcp/2")]);

        Assert.Equal([1, 2, 4, 1], ((int[])[0, 0, 0, 60]).Select(MinutesUntilDue));

        int MinutesUntilDue(int lastedMinutes)
        {
            table.NoteBreak(peer, flaky, "reset", TimeSpan.FromMinutes(lastedMinutes));
            var minutes = 0;
            for (; !table.ListDue(peer, flaky).Contains(flaky); minutes++) time.Advance(TimeSpan.FromMinutes(1));
            return minutes;
        }
    }
}
