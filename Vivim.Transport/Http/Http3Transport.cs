using System.Net;
using System.Net.Quic;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.Http;

/// <summary>
/// One HTTP/3 request that streams both ways, at addresses such as <c>/dns4/example.org/udp/443/quic-v1/http</c>.
/// Without libmsquic, a local proxy speaks QUIC for the node, which talks HTTP/2 to it. Either way, both ends refuse a
/// request whose hop between the operators was not HTTP/3 (docs/spec/transport.md).
/// </summary>
/// <param name="dialProxy">The proxy that dials for this node, or null to dial by libmsquic.</param>
/// <param name="trustedProxies">Who may forward requests to the node, beside this machine itself.</param>
internal sealed class Http3Transport(PeerTls tls, IPEndPoint? dialProxy, IReadOnlyList<IPNetwork> trustedProxies)
    : IStreamTransport
{
    public const string Path = "/vivim/stream/1";

    private const string QuicSuffix = "/quic-v1/http";
    private const string NoQuic = "this machine has no libmsquic 2: install it";

    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);
    private static readonly IPNetwork[] Loopback = [IPNetwork.Parse("127.0.0.0/8"), IPNetwork.Parse("::1/128")];

    private readonly List<PeerHttpServer> servers = [];

    public TransportType Type => TransportType.Http3;

    public string? DialObstacle =>
        dialProxy is not null || QuicConnection.IsSupported ? null : $"{NoQuic}, or run caddy and set peers.http3.proxy";

    /// <summary>Whether an address is one at which peers dial HTTP/3.</summary>
    public static bool IsQuic(Multiaddr address) => HostAddress.Parse(address) is { Network: "udp", Suffix: QuicSuffix };

    /// <summary>Whether an address is one at which the node listens to its own proxy, by HTTP/2 without TLS.</summary>
    public static bool IsBackend(Multiaddr address) => HostAddress.Parse(address) is { Network: "tcp", Suffix: "/http" };

    /// <inheritdoc cref="CanListenOn"/>
    public static bool IsListenAddress(Multiaddr address) =>
        (IsQuic(address) || IsBackend(address)) && HostAddress.Parse(address)?.EndPoint is not null;

    public bool Matches(Multiaddr address) => IsQuic(address);

    public bool CanListenOn(Multiaddr address) => IsListenAddress(address);

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var target = HostAddress.Parse(address) ?? throw new AttemptException(DialCause.Unsupported, "it names no host");
        var origin = target.EndPoint is { } ip ? PlacesCore.OriginOf(ip.Address) : target.Host;
        var request = CreateRequest(target, out var body);
        var client = new HttpMessageInvoker(tls.CreateHandler());
        HttpResponseMessage? response = null;
        try
        {
            response = await client.SendAsync(request, cancellation);
            Validate(response);
            var incoming = await response.Content.ReadAsStreamAsync(cancellation);
            var outgoing = await body.Opened.WaitAsync(cancellation);
            return new RawConnection(new BodyStream(incoming, outgoing, Abort), Type, address, origin);
        }
        catch (Exception e)
        {
            Abort();
            if (e is HttpRequestException failure) throw Explain(failure);
            throw;
        }

        void Abort()
        {
            response?.Dispose();
            request.Dispose();
            client.Dispose();
        }
    }

    public async Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        var local = HostAddress.Parse(address) ?? throw new IOException("it names no host");
        var isBackend = IsBackend(address);
        if (!isBackend && !QuicListener.IsSupported)
        {
            throw new IOException($"{NoQuic}, or run caddy in front of an address such as /ip4/127.0.0.1/tcp/4003/http");
        }

        var endpoint = isBackend
            ? new HttpEndpoint(local, HttpProtocols.Http2, Tls: null, [.. Loopback, .. trustedProxies])
            : new HttpEndpoint(local, HttpProtocols.Http3, tls, Proxies: []);
        var server = new PeerHttpServer(endpoint, listener);
        servers.Add(server);
        await server.Start(application => application.Run(context => Answer(server, context)));
        return server.Addresses;
    }

    public async Task<string?> Diagnose(CancellationToken cancellation)
    {
        if (dialProxy is null) return null;
        try
        {
            using var socket = new Socket(dialProxy.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(dialProxy, cancellation);
            return null;
        }
        catch (SocketException)
        {
            return DescribeDeadProxy();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in servers) await server.DisposeAsync();
    }

    private Task Answer(PeerHttpServer server, HttpContext context)
    {
        var request = context.Request;
        if (request.Path != Path || !HttpMethods.IsPost(request.Method))
        {
            return PeerHttpServer.Refuse(
                context, StatusCodes.Status404NotFound, $"this is a VIVIM peer; it answers POST {Path}");
        }

        if (!HttpProtocol.IsHttp3(request.Protocol))
        {
            if (!server.IsFromProxy(context))
            {
                return PeerHttpServer.Refuse(
                    context, StatusCodes.Status403Forbidden, "you are not in peers.trusted-proxies");
            }

            if (!Via.EndsInHttp3(request.Headers.Via))
            {
                return PeerHttpServer.Refuse(
                    context, StatusCodes.Status505HttpVersionNotsupported, "only HTTP/3 is served");
            }
        }

        return Serve(server, context);
    }

    private async Task Serve(PeerHttpServer server, HttpContext context)
    {
        await server.Serve(context, Type, async () =>
        {
            context.Response.ContentType = "application/octet-stream";
            await context.Response.Body.FlushAsync(context.RequestAborted);
            return new BodyStream(context.Request.Body, context.Response.Body, onClose: null);
        });

        // An abort at once would drop the last bytes. Without any, a peer that never reads would keep the request.
        var completing = context.Response.CompleteAsync();
        await Task.Delay(Linger, context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        context.Abort();
        await completing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private HttpRequestMessage CreateRequest(HostAddress target, out DuplexContent body)
    {
        body = new DuplexContent();
        var url = dialProxy is null ? $"https://{target.Authority}{Path}" : $"http://{dialProxy}{Path}";
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri)
            || !Uri.TryCreate($"https://{target.Authority}", UriKind.Absolute, out _))
        {
            throw new AttemptException(DialCause.Unreachable, "unreachable: that is no valid host name");
        }

        var request = new HttpRequestMessage(HttpMethod.Post, uri)
        {
            Version = dialProxy is null ? HttpVersion.Version30 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body,
        };
        // The proxy takes its upstream from the request's authority.
        if (dialProxy is not null) request.Headers.Host = target.Authority;
        return request;
    }

    private void Validate(HttpResponseMessage response)
    {
        var hasCrossedHttp3 = dialProxy is null
            ? response.Version.Major == 3
            : response.Headers.NonValidated.TryGetValues("Via", out var hops) && Via.EndsInHttp3(hops);
        var status = (int)response.StatusCode;
        if (!hasCrossedHttp3 && response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout)
        {
            throw new AttemptException(
                DialCause.Unreachable,
                $"unreachable: the proxy answers {status}; UDP is blocked, "
                + "or it distrusts the certificate there (see its log)");
        }

        if (!hasCrossedHttp3)
        {
            throw new AttemptException(
                DialCause.Proxy, $"the proxy at {dialProxy} does not confirm HTTP/3 in its Via header (peers.http3.proxy)");
        }

        if (response.StatusCode != HttpStatusCode.OK)
        {
            throw new AttemptException(DialCause.Handshake, $"the server there answers {status}, and opens no stream");
        }
    }

    private AttemptException Explain(HttpRequestException failure)
    {
        if (PeerTls.FindFailure(failure) is { } known) return known;
        var detail = PrintableText.Of(failure.GetBaseException().Message, 200);
        if (dialProxy is null) return new AttemptException(DialCause.Unreachable, $"unreachable: {detail}");
        return new AttemptException(
            DialCause.Proxy,
            failure.HttpRequestError == HttpRequestError.ConnectionError
                ? DescribeDeadProxy()
                : $"the proxy at {dialProxy} has failed (peers.http3.proxy); it must speak h2c: {detail}");
    }

    private string DescribeDeadProxy() =>
        $"the proxy at {dialProxy} does not answer: start caddy, or change peers.http3.proxy";
}
