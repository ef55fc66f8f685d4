using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.WebSockets;

/// <summary>
/// libp2p's WebSocket transport, at addresses such as <c>/dns4/example.org/tcp/443/wss</c>. Pages of any origin may
/// connect: the handshake uses no cookie, and gives them no more rights than any stranger has.
/// </summary>
/// <param name="trustedProxies">The reverse proxies whose word on a peer's address counts.</param>
internal sealed class WebSocketTransport(PeerTls tls, IReadOnlyList<IPNetwork> trustedProxies) : IStreamTransport
{
    private readonly List<PeerHttpServer> servers = [];

    public TransportType Type => TransportType.WebSocket;

    /// <inheritdoc cref="CanListenOn"/>
    public static bool IsListenAddress(Multiaddr address) =>
        HostAddress.Parse(address) is { Network: "tcp", EndPoint: not null, Suffix: "/ws" or "/wss" or "/tls/ws" };

    /// <summary>Whether a WebSocket address has TLS.</summary>
    public static bool IsSecure(Multiaddr address) => address.Parts.Any(part => part.Protocol is "wss" or "tls");

    public bool Matches(Multiaddr address) => HostAddress.Parse(address) is { Network: "tcp" } parsed
        && (parsed.Suffix is "/ws" or "/wss" or "/tls/ws" || FindServerName(address) is not null);

    public bool CanListenOn(Multiaddr address) => IsListenAddress(address);

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var target = HostAddress.Parse(address) ?? throw new AttemptException(DialCause.Unsupported, "it names no host");
        var authority = FindServerName(address) is { } name ? $"{name}:{target.Port}" : target.Authority;
        if (!Uri.TryCreate($"{(IsSecure(address) ? "wss" : "ws")}://{authority}/", UriKind.Absolute, out var url))
        {
            throw new AttemptException(DialCause.Unreachable, "unreachable: that is no valid host name");
        }

        var socket = await Tcp.Connect(target.WithoutSuffix(), cancellation);
        try
        {
            var origin = PlacesCore.OriginOf(Tcp.RemoteOf(socket).Address);
            return new RawConnection(await Upgrade(Tcp.StreamOf(socket), url, cancellation), Type, address, origin);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        var local = HostAddress.Parse(address) ?? throw new IOException("it names no host");
        var endpoint = new HttpEndpoint(local, HttpProtocols.Http1, IsSecure(address) ? tls : null, trustedProxies);
        var server = new PeerHttpServer(endpoint, listener);
        servers.Add(server);
        await server.Start(application => application
            .Use(MeterUpgrade)
            // yamux pings, so the WebSocket need not.
            .UseWebSockets(new WebSocketOptions { KeepAliveInterval = TimeSpan.Zero })
            .Run(context => Answer(server, context)));
        return server.Addresses;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in servers) await server.DisposeAsync();
    }

    private static string? FindServerName(Multiaddr address) =>
        address.WithoutPeer().Parts is [_, _, ("tls", _), ("sni", var name), ("ws", _)] ? name : null;

    private static Task MeterUpgrade(HttpContext context, RequestDelegate next)
    {
        var upgrade = new MeteredUpgrade(context.Features.GetRequiredFeature<IHttpUpgradeFeature>());
        context.Features.Set<IHttpUpgradeFeature>(upgrade);
        context.Features.Set(upgrade);
        return next(context);
    }

    private Task Answer(PeerHttpServer server, HttpContext context)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.Headers.Upgrade = "websocket";
            return PeerHttpServer.Refuse(
                context, StatusCodes.Status426UpgradeRequired, "this is a VIVIM peer; it speaks libp2p over WebSocket");
        }

        return server.Serve(context, Type, async () =>
        {
            var socket = await context.WebSockets.AcceptWebSocketAsync();
            var meter = context.Features.GetRequiredFeature<MeteredUpgrade>().Meter;
            return new WebSocketByteStream(
                socket, meter ?? throw new IOException("the upgrade has failed"), context.Abort);
        });
    }

    private async Task<Stream> Upgrade(Stream connection, Uri url, CancellationToken cancellation)
    {
        FramingMeter? meter = null;
        var handler = tls.CreateHandler();
        handler.ConnectCallback = (_, _) => ValueTask.FromResult(connection);
        handler.PlaintextStreamFilter = (plain, _) =>
        {
            meter = new FramingMeter(plain.PlaintextStream);
            return ValueTask.FromResult<Stream>(meter);
        };
        using var client = new HttpMessageInvoker(handler);
        var socket = new ClientWebSocket();
        socket.Options.KeepAliveInterval = TimeSpan.Zero;
        socket.Options.CollectHttpResponseDetails = true;
        try
        {
            await socket.ConnectAsync(url, client, cancellation);
            return new WebSocketByteStream(
                socket, meter ?? throw new IOException("the upgrade has failed"), connection.Dispose);
        }
        catch (WebSocketException e)
        {
            var detail = socket.HttpStatusCode == default
                ? "the other end has hung up, or speaks no WebSocket"
                : $"the server there answers {(int)socket.HttpStatusCode}, and opens no WebSocket";
            socket.Dispose();
            cancellation.ThrowIfCancellationRequested();
            throw PeerTls.FindFailure(e) ?? new AttemptException(DialCause.Handshake, detail);
        }
    }

    /// <summary>Puts a meter under the WebSocket that ASP.NET Core makes of an upgraded connection.</summary>
    private sealed class MeteredUpgrade(IHttpUpgradeFeature inner) : IHttpUpgradeFeature
    {
        public FramingMeter? Meter { get; private set; }

        public bool IsUpgradableRequest => inner.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync()
        {
            Meter = new FramingMeter(await inner.UpgradeAsync());
            return Meter;
        }
    }
}
