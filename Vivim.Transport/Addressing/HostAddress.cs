using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Addressing;

/// <summary>An address that begins with a host and a port, taken apart.</summary>
/// <param name="HostProtocol"><c>ip4</c>, <c>ip6</c>, <c>dns</c>, <c>dns4</c> or <c>dns6</c>.</param>
/// <param name="Network"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="Suffix">What follows the port, such as <c>/tls/ws</c>, without a peer id. May be empty.</param>
internal sealed record HostAddress(string HostProtocol, string Host, string Network, int Port, string Suffix)
{
    /// <summary>The end point, or null if the host is a name.</summary>
    public IPEndPoint? EndPoint => HostProtocol is "ip4" or "ip6" ? new IPEndPoint(IPAddress.Parse(Host), Port) : null;

    /// <summary>The IP version that a name must resolve to, or <see cref="AddressFamily.Unspecified"/> for any.</summary>
    public AddressFamily Family => HostProtocol[^1] switch
    {
        '4' => AddressFamily.InterNetwork,
        '6' => AddressFamily.InterNetworkV6,
        _ => AddressFamily.Unspecified,
    };

    /// <summary>The host and the port as a URL writes them.</summary>
    public string Authority => HostProtocol == "ip6" ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Returns null if the address does not begin with a host and a port.</summary>
    public static HostAddress? Parse(Multiaddr address)
    {
        var parts = address.WithoutPeer().Parts;
        if (parts is not [("ip4" or "ip6" or "dns" or "dns4" or "dns6", _) host, ("tcp" or "udp", _) port, ..])
        {
            return null;
        }

        var rest = parts.Skip(2).Select(part => $"/{part.Protocol}/{part.Value}".TrimEnd('/'));
        return new HostAddress(host.Protocol, host.Value, port.Protocol, int.Parse(port.Value), string.Concat(rest));
    }

    /// <summary>The addresses of the machine that a socket bound to this one answers at.</summary>
    public static IEnumerable<IPAddress> Expand(IPAddress bound)
    {
        if (!bound.Equals(IPAddress.Any) && !bound.Equals(IPAddress.IPv6Any)) return [bound];
        return NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(device => device.GetIPProperties().UnicastAddresses, (_, own) => own.Address)
            .Where(own => own.AddressFamily == bound.AddressFamily && !own.IsIPv6LinkLocal);
    }

    /// <summary>The same protocols at another IP address and port.</summary>
    public Multiaddr At(IPAddress ip, int port)
    {
        // A scope, such as %eth0, has no place in a multiaddr.
        var plain = ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : new IPAddress(ip.GetAddressBytes());
        var protocol = plain.AddressFamily == AddressFamily.InterNetwork ? "ip4" : "ip6";
        return Multiaddr.Parse($"/{protocol}/{plain}/{Network}/{port}{Suffix}");
    }

    /// <summary>The host and the port alone.</summary>
    public Multiaddr WithoutSuffix() => Multiaddr.Parse($"/{HostProtocol}/{Host}/{Network}/{Port}");
}
