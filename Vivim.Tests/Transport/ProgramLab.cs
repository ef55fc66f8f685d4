using System.Net.Quic;
using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;
using Vivim.Tests.Transport.Tor;
using Vivim.Transport;
using Vivim.Transport.Http;

namespace Vivim.Tests.Transport;

/// <summary>A lab whose peers can also use the links that need a program. Each peer on HTTP/3 gets a Caddy.</summary>
/// <remarks>It skips the test where HTTP/3 lacks its program or library.</remarks>
internal sealed class ProgramLab : TransportLab
{
    private readonly List<Caddy> caddies = [];

    /// <summary>The daemon of all peers with the link Tor.</summary>
    public TorDaemon? Tor { get; set; }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var caddy in caddies) await caddy.DisposeAsync();
    }

    protected override async Task<TransportSettings> Equip(TransportSettings settings, Link[] links)
    {
        if (links.Contains(Link.Tor)) settings = settings with { Tor = Tor!.Settings };
        if (links.Contains(Link.Http3Native))
            Assert.SkipUnless(QuicListener.IsSupported, "native QUIC needs libmsquic, which this machine lacks");
        if (!links.Contains(Link.Http3ByCaddy)) return settings;
        Need.Present(Caddy.Missing);
        var tls = new CaddyTls(settings.Tls.Certificate, settings.Tls.Key, settings.Tls.Authority);
        caddies.Add(await Caddy.Start(Repository.PathOf("deploy", "caddy", "Caddyfile"), tls, Host));
        return settings with { Http3Proxy = caddies[^1].Proxy };
    }

    protected override string GetListenAddress(Link link, TestPeer peer) => link switch
    {
        Link.Http3ByCaddy => $"/ip4/127.0.0.1/tcp/{caddies[^1].NodePort}/http",
        Link.Tor => $"{new OnionKey(peer.Key).Address}",
        _ => base.GetListenAddress(link, peer),
    };

    protected override Multiaddr GetPublicAddress(Multiaddr bound) => Http3Transport.IsBackend(bound)
        ? Multiaddr.Parse($"/ip4/{Host}/udp/{caddies[^1].PeerPort}/quic-v1/http")
        : bound;
}
