using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Errors;

namespace Vivim.Actors.Peers;

/// <summary>Guards the HTTP requests whose address somebody else has chosen, so that none reaches a private network.</summary>
public static class PublicNetwork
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

    /// <summary>
    /// Whether an address is one of the Internet. Teredo and 6to4 count as private, because they can wrap any IPv4 address.
    /// </summary>
    public static bool Contains(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address))
            && !Special.Any(network => network.Contains(address));
    }

    /// <summary>
    /// Creates a handler that checks each address as it dials it, so a name cannot resolve to another one later. It follows no
    /// redirect. A request for a forbidden address fails with PROVIDER_ADDRESS_FORBIDDEN as its cause.
    /// </summary>
    /// <param name="proxy">Null for none. A proxy resolves names itself, so then only its own address is checked.</param>
    public static SocketsHttpHandler CreateHandler(Func<IPAddress, bool> isAllowed, IWebProxy? proxy = null) => new()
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
}
