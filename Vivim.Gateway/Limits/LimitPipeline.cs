using System.Net;
using System.Net.Sockets;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Vivim.Gateway.Configuration;

namespace Vivim.Gateway.Limits;

/// <summary>Puts the limits before every connection and every call, so that no service can be without them.</summary>
internal static class LimitPipeline
{
    /// <summary>
    /// Bytes that the server reads ahead of, and keeps behind, what is served: of an HTTP/1.1 connection, or of an HTTP/2 connection's
    /// requests.
    /// </summary>
    private const int SocketBufferBytes = 64 * 1024;

    /// <summary>The most unread bytes of one HTTP/2 request.</summary>
    public const int RequestWindowBytes = 256 * 1024;

    private const int MaxHeaderBytes = 8 * 1024;

    /// <summary>
    /// A client silently queues its calls beyond the limit that HTTP/2 announces, and a stream may never end to make room.
    /// So the node announces more than it allows. Single calls then still get through, and a stream too many gets an error.
    /// </summary>
    private const int SpareStreams = 16;

    /// <summary>
    /// The size limit for requests to services that accept neither transactions nor tasks. Some services, such as the framework's health
    /// checks, hold the request for the whole call. A call is charged little more than this size.
    /// </summary>
    public const int SmallMessageBytes = 8 * 1024;

    /// <summary>How long a connection may be without a call.</summary>
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The server asks an HTTP/2 connection that says nothing for so long whether it is still there, and ends it without an answer.
    /// </summary>
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(30);

    /// <summary>The kernel waits this much longer than the node, so the node ends and counts a stalled connection first.</summary>
    private static readonly TimeSpan KernelMargin = TimeSpan.FromSeconds(10);

    /// <summary>Makes the limits.</summary>
    public static void AddLimits(this WebApplicationBuilder builder, LimitSettings settings)
    {
        builder.WebHost.UseSockets(sockets =>
        {
            sockets.MaxReadBufferSize = SocketBufferBytes;
            sockets.MaxWriteBufferSize = SocketBufferBytes;
            sockets.CreateBoundListenSocket = endPoint => Listener(endPoint, settings.StalledAfter + KernelMargin);
        });
        builder.Services.AddSingleton(settings);
        builder.Services.AddSingleton<LimitTally>();
        builder.Services.AddSingleton(services =>
            new BytesInFlight(settings.MaxBytesInFlight, services.GetRequiredService<TimeProvider>()));
        builder.Services.AddSingleton<AcceptLimiter>().AddSingleton<SocketTransportFactory>().AddSingleton<LimitedTransport>();
        // Kestrel binds by the transport that was added last.
        builder.Services.AddSingleton<IConnectionListenerFactory>(services => services.GetRequiredService<LimitedTransport>());
        builder.Services.AddSingleton<ConnectionLimiter>();
        builder.Services.AddSingleton<InputLimiter>().AddSingleton<ContentLimiter>().AddSingleton<AiMemory>();
        // A compressed request of 200 bytes can be 128 KiB to decode, and the limits count what is on the wire.
        builder.Services.PostConfigure<GrpcServiceOptions>(grpc => grpc.CompressionProviders.Clear());
        builder.Services.AddSingleton<CallLimiter>();
        builder.Services.AddHostedService<LimitSweep>();
    }

    /// <summary>Sets what the server itself can hold.</summary>
    public static void UseLimits(this KestrelServerOptions kestrel, LimitSettings settings)
    {
        var limits = kestrel.Limits;
        limits.MaxRequestBodySize = settings.MaxMessageBytes;
        limits.MaxRequestHeadersTotalSize = MaxHeaderBytes;
        limits.Http2.MaxRequestHeaderFieldSize = MaxHeaderBytes;
        // The server would keep the headers of streams that are over, to save strings for the next ones.
        kestrel.DisableStringReuse = true;
        limits.RequestHeadersTimeout = settings.FirstCallWithin;
        limits.KeepAliveTimeout = IdleLimit;
        limits.Http2.MaxStreamsPerConnection = settings.MaxStreamsPerConnection + SpareStreams;
        limits.Http2.InitialConnectionWindowSize = RequestWindowBytes;
        limits.Http2.InitialStreamWindowSize = RequestWindowBytes;
        limits.Http2.KeepAlivePingDelay = PingDelay;
        if (settings.TrustedProxies.Count == 0) return;

        // One caller's unread request must not use up the window of a shared connection, which is refilled when half is read.
        var windows = 2L * limits.Http2.MaxStreamsPerConnection * RequestWindowBytes;
        limits.Http2.InitialConnectionWindowSize = (int)Math.Min(windows, int.MaxValue);
        // This would close a slow reader's connection. The limits end only its call.
        limits.MinResponseDataRate = null;
    }

    /// <summary>Serves connections of one protocol, within the limits.</summary>
    public static void UseLimits(this ListenOptions listen, HttpProtocols protocol)
    {
        listen.Protocols = protocol;
        var transport = listen.ApplicationServices.GetRequiredService<LimitedTransport>();
        listen.Use(next => connection => transport.Serve(connection, next));
        var limiter = listen.ApplicationServices.GetRequiredService<ConnectionLimiter>();
        listen.Use(next => connection => limiter.Serve(connection, next));
        var input = listen.ApplicationServices.GetRequiredService<InputLimiter>();
        listen.Use(next => connection => connection.Features.GetRequiredFeature<ConnectionPlace>().Address.IsProxy
            ? next(connection)
            : input.Serve(connection, protocol, next));
    }

    /// <summary>Serves calls within the limits. Each needs its <see cref="CallSource"/>.</summary>
    /// <param name="refuse">Answers a call that is not served.</param>
    public static void UseLimits(this WebApplication app, Func<HttpContext, LimitRefusal, Task> refuse, ICallerLookup callers)
    {
        var input = app.Services.GetRequiredService<InputLimiter>();
        app.UseWhen(http => !CallSource.IsFromProxy(http), direct => direct.Use(input.Serve));
        app.Use(WithoutCharset);
        var limiter = app.Services.GetRequiredService<CallLimiter>();
        app.Use((http, next) => limiter.Serve(http, next, refusal => refuse(http, refusal), callers));
        app.UseWhen(CallSource.IsFromProxy, proxied => proxied.Use(new ProxiedInput(input, refuse).Serve));
    }

    /// <summary>
    /// A socket whose connections keep unsent bytes for a bounded time (tcp(7), TCP_USER_TIMEOUT).
    /// The kernel would keep them for minutes after the node has closed the connection.
    /// </summary>
    private static Socket Listener(EndPoint endPoint, TimeSpan patience)
    {
        const int UserTimeout = 18;
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeout, BitConverter.GetBytes((int)patience.TotalMilliseconds));
        return socket;
    }

    /// <summary>JSON is UTF-8 (RFC 8259 §8.1). The transcoder would answer in the caller's charset, at four times the size.</summary>
    private static Task WithoutCharset(HttpContext http, RequestDelegate next)
    {
        if (CallForm.IsJson(http)) http.Request.ContentType = http.Request.ContentType?.Split(';')[0];
        return next(http);
    }
}
