using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using ConnectionContext = Microsoft.AspNetCore.Connections.ConnectionContext;

namespace Vivim.Transport.Http;

/// <summary>How one Kestrel listens for peers.</summary>
/// <param name="Address">An IP address and a port.</param>
/// <param name="Tls">Null for plain HTTP.</param>
/// <param name="Proxies">The reverse proxies whose X-Forwarded-For names the peer's address.</param>
internal sealed record HttpEndpoint(
    HostAddress Address, HttpProtocols Protocols, PeerTls? Tls, IReadOnlyList<IPNetwork> Proxies);

/// <summary>
/// A Kestrel for one of the listeners for peers. It is apart from the API's, whose limits and routes are for clients.
/// It puts each connection under the handshake limits of the <see cref="Listener"/>.
/// </summary>
internal sealed class PeerHttpServer(HttpEndpoint endpoint, Listener listener) : IAsyncDisposable
{
    private const int StreamWindowBytes = 1 << 20;
    private const int MaxStreams = 100;

    /// <summary>
    /// A QUIC connection takes no handshake slot before its request, so their number has a limit of its own.
    /// </summary>
    private const int MaxQuicConnections = 4_096;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    private WebApplication? application;
    private ListenOptions? bound;

    /// <summary>The addresses of the listener, with the port that the system has picked.</summary>
    public IReadOnlyList<Multiaddr> Addresses => bound?.IPEndPoint is { } local
        ? [.. HostAddress.Expand(local.Address).Select(ip => endpoint.Address.At(ip, local.Port))]
        : [];

    /// <summary>Refuses a request with a sentence for whoever has tried the address by hand.</summary>
    public static Task Refuse(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync($"{reason}\n", context.RequestAborted);
    }

    /// <param name="configure">Adds the middleware that answers requests.</param>
    /// <exception cref="IOException">The port cannot be bound.</exception>
    public async Task Start(Action<IApplicationBuilder> configure)
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(Configure);
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = Bind);
        if (endpoint.Protocols == HttpProtocols.Http3) builder.WebHost.UseQuic();
        application = builder.Build();
        application.UseHttp2StreamRepair();
        configure(application);
        try
        {
            await application.StartAsync(CancellationToken.None);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            throw new IOException($"{e.GetBaseException().Message}: change vivim.peers.listen", e);
        }
    }

    /// <summary>Whether a request has come from one of the reverse proxies.</summary>
    public bool IsFromProxy(HttpContext context) => IsProxy(context.Connection.RemoteIpAddress);

    /// <summary>
    /// Answers a request that opens no stream, within a handshake's limits, and then ends its connection.
    /// </summary>
    /// <param name="answer">Takes the client's <see cref="PlacesCore.OriginOf">origin</see>.</param>
    public async Task Answer(HttpContext context, Func<string, Task> answer)
    {
        using var abort = new ScopedAbort(context.Abort);
        context.Response.Headers.Connection = "close";
        if (await TakeSlot(context, abort) is not { } slot) return;
        try
        {
            await answer(slot.Origin);
        }
        finally
        {
            // An abort would drop the response, which Kestrel sends after this returns.
            listener.Release(slot);
        }
    }

    /// <summary>Runs a request as a peer's connection, and returns when that has ended.</summary>
    /// <param name="open">Answers the request, and returns the stream that follows.</param>
    public async Task Serve(HttpContext context, TransportType transport, Func<Task<OwnedStream>> open)
    {
        using var abort = new ScopedAbort(context.Abort);
        var client = FindClient(context);
        if (await TakeSlot(context, abort) is not { } slot) return;
        try
        {
            var stream = await open();
            var address = endpoint.Address.At(client.Address, client.Port);
            await listener.Handshake(slot, new RawConnection(stream, transport, address, slot.Origin));
            await stream.Closed;
        }
        finally
        {
            listener.Abandon(slot);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (application is null) return;
        // The peers have had their goodbye, so nothing is left to wait for.
        await application.StopAsync(new CancellationToken(canceled: true));
        await application.DisposeAsync();
    }

    /// <summary>Kestrel's own socket for :: would take IPv4 too, so a second listener on 0.0.0.0 could not bind.</summary>
    private static Socket Bind(EndPoint local) => Tcp.Listen((IPEndPoint)local);

    /// <returns>Null if the request has been refused.</returns>
    private async Task<HandshakeSlot?> TakeSlot(HttpContext context, ScopedAbort abort)
    {
        var slot = context.Features.Get<HandshakeSlot>()
            ?? listener.Reserve(PlacesCore.OriginOf(FindClient(context).Address), abort.Invoke);
        if (slot is null)
        {
            await Refuse(context, StatusCodes.Status429TooManyRequests, "too many connections from your address");
        }

        return slot;
    }

    private bool IsProxy(IPAddress? address) =>
        address is not null && endpoint.Proxies.Any(proxy => proxy.Contains(address));

    /// <summary>
    /// Only the last entry of X-Forwarded-For is the proxy's own. The client may have written the others.
    /// </summary>
    private IPEndPoint FindClient(HttpContext context)
    {
        var forwarded = context.Request.Headers["X-Forwarded-For"].ToString().Split(',')[^1].Trim();
        return IsFromProxy(context) && IPEndPoint.TryParse(forwarded, out var client)
            ? client
            : new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort);
    }

    private void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        var limits = kestrel.Limits;
        limits.KeepAliveTimeout = IdleTimeout;
        limits.RequestHeadersTimeout = IdleTimeout;
        // A request lasts as long as its connection. yamux's pings find a dead one.
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        // A proxy carries many peers on one connection. One that is read slowly must not use up the window of all.
        limits.Http2.MaxStreamsPerConnection = MaxStreams;
        limits.Http2.InitialStreamWindowSize = StreamWindowBytes;
        limits.Http2.InitialConnectionWindowSize = MaxStreams * StreamWindowBytes;
        if (endpoint.Protocols == HttpProtocols.Http3) limits.MaxConcurrentConnections = MaxQuicConnections;
        kestrel.Listen(
            endpoint.Address.EndPoint ?? throw new IOException("its host is no IP address"), ConfigureListener);
    }

    private void ConfigureListener(ListenOptions listen)
    {
        bound = listen;
        listen.Protocols = endpoint.Protocols;
        listen.Use(next => connection => Limit(connection, next));
        if (endpoint.Tls is not { } tls) return;
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = _ => ValueTask.FromResult(
                new SslServerAuthenticationOptions { ServerCertificateContext = tls.GetCertificate() }),
        });
    }

    /// <summary>
    /// A direct connection takes its slot before TLS and HTTP. A proxy's requests take theirs one by one.
    /// </summary>
    private async Task Limit(ConnectionContext connection, ConnectionDelegate next)
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is { } feature) Tcp.Tune(feature.Socket);
        var remote = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        if (IsProxy(remote))
        {
            await next(connection);
            return;
        }

        using var abort = new ScopedAbort(connection.Abort);
        if (listener.Reserve(PlacesCore.OriginOf(remote), abort.Invoke) is not { } slot) return;
        try
        {
            connection.Features.Set(slot);
            await next(connection);
        }
        finally
        {
            listener.Abandon(slot);
        }
    }

    /// <summary>A timeout may fire just as a request ends. Kestrel then reuses its context, which must be left alone.</summary>
    private sealed class ScopedAbort(Action abort) : IDisposable
    {
        private readonly Lock gate = new();
        private bool hasEnded;

        public void Invoke()
        {
            lock (gate)
            {
                if (!hasEnded) abort();
            }
        }

        public void Dispose()
        {
            lock (gate) hasEnded = true;
        }
    }

    /// <summary>The default lifetime would take the process's signals away from the node.</summary>
    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
