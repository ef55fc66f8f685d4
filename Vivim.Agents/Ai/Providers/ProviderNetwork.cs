using System.Net;
using System.Net.Sockets;
using Vivim.Actors.Peers;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// The connections to providers. An address is checked when it is dialled, so a name cannot resolve to a private address later.
/// The node follows no redirect, which would lead past that check. It uses only the proxy that its operator has set.
/// </summary>
internal sealed class ProviderNetwork(ProviderProxy? proxy) : IDisposable
{
    /// <summary>From IANA's registry of special-purpose IPv4 addresses (RFC 6890), with multicast.</summary>
    private static readonly IPNetwork[] Special =
    [
        .. ((string[])
        [
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.168.0.0/16",
            "198.18.0.0/15", "224.0.0.0/3", "2001::/32", "2002::/16",
        ]).Select(network => IPNetwork.Parse(network)),
    ];

    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");

    private readonly HttpMessageInvoker anywhere = Create(proxy, _ => true);
    private readonly HttpMessageInvoker onlyPublic = Create(proxy, IsPublic);

    /// <summary>Teredo and 6to4 count as private, because they can wrap any IPv4 address.</summary>
    public static bool IsPublic(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address))
            && !Special.Any(network => network.Contains(address));
    }

    /// <summary>Creates a handler that dials only public addresses, and never through the proxy.</summary>
    public static HttpMessageHandler CreatePublicHandler() => CreateHandler(null, IsPublic);

    public HttpMessageInvoker To(bool allowsPrivateAddress) => allowsPrivateAddress ? anywhere : onlyPublic;

    public void Dispose()
    {
        anywhere.Dispose();
        onlyPublic.Dispose();
    }

    private static HttpMessageInvoker Create(ProviderProxy? proxy, Func<IPAddress, bool> isAllowed)
    {
        var direct = CreateHandler(null, isAllowed);
        return new(proxy is null ? direct : new ProxyChooser(proxy, isAllowed) { InnerHandler = direct });
    }

    private static SocketsHttpHandler CreateHandler(ProviderProxy? proxy, Func<IPAddress, bool> isAllowed) => new()
    {
        AllowAutoRedirect = false,
        UseProxy = proxy is not null,
        Proxy = proxy,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = TimeSpan.FromSeconds(10),
        // A request that meets a connection which the server is closing would be in doubt. Common servers wait at least 5 s.
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(4),
        PooledConnectionLifetime = TimeSpan.FromMinutes(10),
        // A provider stops writing, and charging, only when the connection ends.
        MaxResponseDrainSize = 4 << 10,
        ConnectCallback = (context, cancellation) => Connect(context.DnsEndPoint, isAllowed, cancellation),
    };

    private static async ValueTask<Stream> Connect(DnsEndPoint server, Func<IPAddress, bool> isAllowed, CancellationToken cancellation)
    {
        var addresses = await Dns.GetHostAddressesAsync(server.Host, cancellation);
        if (!addresses.All(isAllowed)) throw ErrorReason.ProviderAddressForbidden.Because();
        return await HappyEyeballs.Connect(
            addresses, (address, over) => Connect(address, server.Port, over), TimeProvider.System, cancellation);
    }

    private static async Task<Stream> Connect(IPAddress address, int port, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Routers forget a connection that is silent while a model reasons.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
            await socket.ConnectAsync([address], port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Sends a request through the proxy unless its host is bypassed. The proxy resolves the name again, or alone if the
    /// node has no resolver. So only the proxy's own rules can keep a changing name from leading to a private address.
    /// </summary>
    private sealed class ProxyChooser(ProviderProxy proxy, Func<IPAddress, bool> isAllowed) : DelegatingHandler
    {
        private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

        private readonly HttpMessageInvoker proxied = new(CreateHandler(proxy, _ => true));

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var target = request.RequestUri!;
            if (proxy.IsBypassed(target)) return await base.SendAsync(request, cancellationToken);
            if (!(await TryResolve(target.IdnHost, cancellationToken)).All(isAllowed))
                throw ErrorReason.ProviderAddressForbidden.Because();
            return await proxied.SendAsync(request, cancellationToken);
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) proxied.Dispose();
            base.Dispose(disposing);
        }

        private static async Task<IPAddress[]> TryResolve(string host, CancellationToken cancellation)
        {
            // These names mean loopback everywhere (RFC 6761), so a slow lookup must not let them pass.
            if ($".{host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)) return [IPAddress.Loopback];
            try
            {
                return await Dns.GetHostAddressesAsync(host, cancellation).WaitAsync(LookupTimeout, cancellation);
            }
            catch (Exception e) when (e is SocketException or TimeoutException)
            {
                return [];
            }
        }
    }
}
