using System.Net;
using Vivim.Faults.Network;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;

namespace Vivim.Tests.Transport.Http;

/// <summary>A node takes a proxy's word on HTTP/3 only from its Via header.</summary>
public sealed class Http3ProxyTests
{
    [Theory]
    [InlineData("3.0 Caddy", true)]
    [InlineData("1.1 first, HTTP/3 second (a comment)", true)]
    [InlineData("3.0 forged, 2.0 Caddy", false)]
    [InlineData("30 Caddy", false)]
    [InlineData("", false)]
    public void Only_the_last_entry_of_Via_counts(string header, bool isHttp3) =>
        Assert.Equal(isHttp3, Via.EndsInHttp3([header]));

    [Fact]
    public async Task A_proxy_that_does_not_confirm_HTTP3_carries_no_connection_and_a_dead_one_is_named()
    {
        await using var lab = new TransportLab();
        var peer = await lab.Start();
        var port = FreePort.Next();
        var node = await lab.Start(settings => settings with { Http3Proxy = new IPEndPoint(IPAddress.Loopback, port) });
        var address = Multiaddr.Parse("/ip4/127.0.0.1/udp/1/quic-v1/http");
        Assert.EndsWith("does not answer: start caddy, or change peers.http3.proxy", await Failure(node, peer, address));

        // The peer's own backend stands in for a proxy that passes the request on by HTTP/2.
        await peer.Transport.Listen([Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{port}/http")], []);

        Assert.Contains("does not confirm HTTP/3", await Failure(node, peer, address));
        Assert.Empty(peer.Transport.Connections);
    }

    private static async Task<string> Failure(TestPeer node, TestPeer peer, Multiaddr address) =>
        (await Assert.ThrowsAsync<DialException>(() => node.Transport.Connect(peer.Id, [address], default))).Message;
}
