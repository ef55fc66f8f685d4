using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Providers;

/// <summary>
/// The connections to providers. An address is checked when it is dialled, so a name cannot resolve to a private address later.
/// The node follows no redirect and uses no proxy, since either would lead past that check.
/// </summary>
internal sealed class ProviderNetwork : IDisposable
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

    private readonly HttpMessageInvoker anywhere = Create(_ => true);
    private readonly HttpMessageInvoker onlyPublic = Create(IsPublic);

    /// <summary>Teredo and 6to4 count as private, because they can wrap any IPv4 address.</summary>
    public static bool IsPublic(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address))
            && !Special.Any(network => network.Contains(address));
    }

    public HttpMessageInvoker To(bool allowsPrivateAddress) => allowsPrivateAddress ? anywhere : onlyPublic;

    public void Dispose()
    {
        anywhere.Dispose();
        onlyPublic.Dispose();
    }

    private static HttpMessageInvoker Create(Func<IPAddress, bool> isAllowed) => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = TimeSpan.FromSeconds(10),
        // A request that meets a connection which the server is closing would be in doubt. Common servers wait at least 5 s.
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(4),
        PooledConnectionLifetime = TimeSpan.FromMinutes(10),
        // A provider stops writing, and charging, only when the connection ends.
        MaxResponseDrainSize = 4 << 10,
        ConnectCallback = (context, cancellation) => Connect(context.DnsEndPoint, isAllowed, cancellation),
    });

    private static async ValueTask<Stream> Connect(DnsEndPoint server, Func<IPAddress, bool> isAllowed, CancellationToken cancellation)
    {
        var addresses = await Dns.GetHostAddressesAsync(server.Host, cancellation);
        if (!addresses.All(isAllowed)) throw ErrorReason.ProviderAddressForbidden.Because();
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, server.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
