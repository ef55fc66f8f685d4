using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Tor;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// A WebRTC data channel as a byte stream (docs/spec/webrtc.md). An address says how the offer travels:
/// <c>/ip4/192.0.2.1/tcp/4005/http/webrtc</c> by HTTP, and <c>/webrtc</c> over a connection that the peer has already.
/// Noise runs inside the channel, so whoever carries the offer cannot impersonate the peer.
/// </summary>
internal sealed class WebRtcTransport : IStreamTransport
{
    /// <summary>The address for signalling over an existing connection.</summary>
    public static readonly Multiaddr OverConnection = Multiaddr.Parse("/webrtc");

    private const string Plain = "/http/webrtc";
    private const string Secure = "/tls/http/webrtc";

    private static readonly IPNetwork[] Loopback = [IPNetwork.Parse("127.0.0.0/8"), IPNetwork.Parse("::1/128")];

    private readonly WebRtcSettings settings;
    private readonly PeerTls tls;
    private readonly IReadOnlyList<IPNetwork> trustedProxies;
    private readonly List<PeerHttpServer> servers = [];
    private Attachment? attachment;

    /// <param name="trustedProxies">The reverse proxies whose word on a peer's address counts, beside loopback.</param>
    public WebRtcTransport(WebRtcSettings settings, PeerTls tls, IReadOnlyList<IPNetwork> trustedProxies)
    {
        this.settings = settings;
        this.tls = tls;
        this.trustedProxies = [.. trustedProxies, .. Loopback];
        Endpoint = new WebRtcEndpoint(settings.Options, ListServers);
    }

    public TransportType Type => TransportType.WebRtc;

    public WebRtcEndpoint Endpoint { get; }

    /// <summary>Lets ICE end, and say why, before the dial's own timeout.</summary>
    public TimeSpan ExtraDialTime => settings.Options.PathTimeout;

    public string? DialObstacle => settings.Ice.IsRelayOnly && !settings.Ice.Servers.Any(url => url.IsTurn && url.IsUdp)
        ? "ice.relay-only is set, and ice.servers names no TURN server over UDP"
        : null;

    /// <summary>Whether the node takes offers over its connections, and makes them to replace a relayed one.</summary>
    public bool SignalsOverConnections { get; private set; }

    /// <summary>The UDP ports that a firewall must let in, in words.</summary>
    public string Ports => settings.Options.Ports == PortRange.Any
        ? "the UDP ports that you set in peers.webrtc.ports"
        : $"UDP {settings.Options.Ports}";

    private Attachment Attached => Invariant.Present(attachment, "a transport is attached before it dials or listens");

    /// <inheritdoc cref="CanListenOn"/>
    public static bool IsListenAddress(Multiaddr address) => address == OverConnection
        || HostAddress.Parse(address) is { Network: "tcp", EndPoint: not null, Suffix: Plain or Secure };

    public bool Matches(Multiaddr address) =>
        address == OverConnection || HostAddress.Parse(address) is { Network: "tcp", Suffix: Plain or Secure };

    public bool CanListenOn(Multiaddr address) => IsListenAddress(address);

    public void Attach(MultiTransport node)
    {
        var thirdParties = OriginFilter.CreateBudget(node.Context.Clock);
        var acceptor = new OfferAcceptor(Endpoint, node.Listener, node.Context, thirdParties, ExtraDialTime);
        attachment = new Attachment(node, acceptor, thirdParties);
        if (settings.Ice.Servers.Any(url => url.IsUdp)) ServeConnections();
    }

    public Task<RawConnection> Dial(PeerId peer, Multiaddr address, CancellationToken cancellation)
    {
        if (address != OverConnection) return Dial(address, cancellation);
        var connection = Attached.Node.FindConnection(peer) ?? throw new AttemptException(
            DialCause.Unreachable, "/webrtc needs another connection to the peer for its offer, and there is none");
        if (FindObstacle(connection) is { } obstacle) throw new AttemptException(DialCause.Forbidden, obstacle);
        if (connection.Description is not null && !connection.Speaks(ProtocolIds.WebRtcSignaling))
        {
            throw new AttemptException(DialCause.Unsupported, "the peer takes no WebRTC offers over its connections");
        }

        return Connect(
            address, connection.Origin, offer => StreamSignaling.Send(connection, offer, cancellation), cancellation);
    }

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var target = HostAddress.Parse(address)
            ?? throw new AttemptException(DialCause.Unsupported, "it names no host");
        var scheme = target.Suffix == Secure ? "https" : "http";
        if (!Uri.TryCreate($"{scheme}://{target.Authority}/", UriKind.Absolute, out var url))
        {
            throw new AttemptException(DialCause.Unreachable, "unreachable: that is no valid host name");
        }

        using var socket = await Tcp.Connect(target.WithoutSuffix(), cancellation);
        var origin = PlacesCore.OriginOf(Tcp.RemoteOf(socket).Address);
        return await Connect(
            address, origin, offer => HttpSignaling.Post(socket, url, offer, tls, cancellation), cancellation);
    }

    public async Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        if (HostAddress.Parse(address) is not { } local)
        {
            ServeConnections();
            return [];
        }

        var serverTls = local.Suffix == Secure ? tls : null;
        var server = new PeerHttpServer(
            new HttpEndpoint(local, HttpProtocols.Http1, serverTls, trustedProxies), listener);
        servers.Add(server);
        await server.Start(application =>
            application.Run(context => HttpSignaling.Serve(context, server, Attached.Acceptor)));
        return server.Addresses;
    }

    public async Task<string?> Diagnose(CancellationToken cancellation)
    {
        // Under another rule, the servers must not learn the node's address from a check.
        if (settings.Ice.Servers.Count == 0 || attachment?.Node.Privacy is not (null or Privacy.Any)) return null;
        try
        {
            var problems = await Endpoint.CheckServers(cancellation);
            return problems.Count == 0 ? null : $"{string.Join("; ", problems)} (ice.servers)";
        }
        catch (IOException e)
        {
            return $"{e.Message} (peers.webrtc.ports)";
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in servers) await server.DisposeAsync();
        await Endpoint.DisposeAsync();
    }

    /// <summary>
    /// Answers are another user, so that strangers' offers cannot use up the TURN quota of this node's dials.
    /// The server compares the expiry with the real time.
    /// </summary>
    private IEnumerable<IceServer> ListServers(bool isAnswer) =>
        settings.ListServers($"{attachment?.Node.Self}{(isAnswer ? "/answers" : "")}", TimeProvider.System.GetUtcNow());

    private void ServeConnections()
    {
        var (node, acceptor, _) = Attached;
        if (node.Privacy != Privacy.Any || node.Transports.Preferences.Forbid(Type) is not null) return;
        SignalsOverConnections = true;
        node.Handle(ProtocolIds.WebRtcSignaling, maxPerConnection: 2, (stream, ended) =>
        {
            var connection = (Libp2pConnection)stream.Connection;
            return StreamSignaling.Serve(stream, Answer, node.Context.Clock, ended);

            Task<string> Answer(string offer, CancellationToken cancellation) =>
                FindObstacle(connection) is { } obstacle
                    ? throw new IOException(obstacle)
                    : acceptor.Answer(offer, connection.Origin, cancellation);
        });
    }

    /// <summary>SDP names this node's addresses, which some connections are meant to hide.</summary>
    private string? FindObstacle(Libp2pConnection connection) => connection switch
    {
        _ when Attached.Node.Privacy != Privacy.Any => "peers.privacy keeps the node from revealing its addresses",
        // Also a circuit through a relay that is reached by Tor.
        { Origin: TorTransport.Origin } => "WebRTC would reveal the addresses that Tor hides",
        { IsRelayed: true } when !settings.TraversesNat => "peers.nat-traversal is off",
        _ => null,
    };

    /// <param name="signal">Sends the offer, and returns the answer.</param>
    private async Task<RawConnection> Connect(
        Multiaddr address, string origin, Func<string, Task<string>> signal, CancellationToken cancellation)
    {
        Association? association = null;
        try
        {
            association = await Endpoint.Offer(new OriginFilter(origin, Attached.ThirdParties), cancellation);
            association.AcceptAnswer(await signal(await association.LocalDescription.WaitAsync(cancellation)));
            var open = await association.Opened.WaitAsync(cancellation);
            return ChannelStream.Wrap(association, open, address, origin);
        }
        catch (Exception e)
        {
            association?.Dispose();
            if (e is MalformedException)
            {
                throw new AttemptException(DialCause.Handshake, $"its answer is invalid: {e.Message}");
            }

            if (e is IOException and not AttemptException) throw new AttemptException(DialCause.Unreachable, e.Message);
            throw;
        }
    }

    private sealed record Attachment(MultiTransport Node, OfferAcceptor Acceptor, TokenBuckets ThirdParties);
}
