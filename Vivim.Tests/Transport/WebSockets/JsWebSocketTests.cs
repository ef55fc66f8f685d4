using System.Security.Cryptography;
using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Tests.Transport.WebSockets;

/// <summary>Our WebSocket transport against that of js-libp2p.</summary>
[SystemTest(SystemPart.Transports)]
public sealed class JsWebSocketTests
{
    private const int Bytes = 8 << 20;

    [Theory]
    [InlineData(Link.Ws)]
    [InlineData(Link.Wss)]
    public async Task Each_side_dials_the_other_and_gets_its_bytes_echoed(Link link)
    {
        Need.NodeJs();
        await using var lab = new TransportLab();
        var ours = await lab.Start(link);
        var (certificate, key) = lab.Pki.Issue("js", TimeSpan.FromDays(1));
        var script = Repository.PathOfScript("interop", "libp2p.mjs");
        using var js = new PeerProcess("env", $"NODE_EXTRA_CA_CERTS={lab.Pki.Authority}", Interop.Node, script);
        var listen = link == Link.Ws ? "/ip4/127.0.0.1/tcp/0/ws" : "/ip4/127.0.0.1/tcp/0/wss";
        var address = Multiaddr.Parse($"{await js.Ask("start", new { listen, certificate, certificateKey = key })}");
        var theirs = address.Peer!.Value;

        await js.Ask("dial", new { address = $"{ours.Address.WithPeer(ours.Id)}" });
        await js.Ask("pingService");
        await js.Ask("echo", new { bytes = Bytes });
        var inbound = Assert.Single(ours.Transport.Connections);
        Assert.Equal((theirs, TransportType.WebSocket, true), (inbound.Peer, inbound.Transport, inbound.IsInbound));
        await js.Ask("hangUp");
        await inbound.Closed;

        var outbound = await ours.Transport.Connect(theirs, [address], default);
        var bytes = RandomNumberGenerator.GetBytes(Bytes);
        Assert.Equal(bytes, await TestPeer.EchoOver(outbound, bytes));
        Assert.Equal((TransportType.WebSocket, false), (outbound.Transport, outbound.IsInbound));
        Assert.Empty(ours.Book.StandingOf(theirs).Offences);
    }
}
