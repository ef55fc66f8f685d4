using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Addressing;

/// <summary>From how far away an address can be reached, narrowest first.</summary>
internal enum AddressScope
{
    /// <summary>No peer is ever there: multicast, link-local with the clouds' metadata services, and the like.</summary>
    Unroutable,
    Loopback,
    Private,
    Public,
}

/// <summary>The addresses that one party is assumed to control: an IPv4 /24 or an IPv6 /48 network.</summary>
internal readonly record struct Subnet(string Name, AddressScope Scope)
{
    /// <summary>The source of what the operator has configured, or the node has stored. It may name any scope.</summary>
    public static readonly Subnet Own = new("own", AddressScope.Loopback);

    private static readonly IPNetwork[] Unroutable = Parse(
        "0.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/96", "64:ff9b::/32", "fd00:ec2::/32", "fe80::/10", "ff00::/8");

    private static readonly IPNetwork[] Private = Parse(
        "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7");

    /// <summary>Whether many honest peers are expected here, so that the limits for one subnet must be wider.</summary>
    public bool IsShared => Scope != AddressScope.Public || Name == "tor";

    public static Subnet Of(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        var scope = GetScope(address);
        if (address.AddressFamily != AddressFamily.InterNetwork) return new Subnet(PlacesCore.OriginOf(address), scope);
        var bytes = address.GetAddressBytes();
        return new Subnet($"{bytes[0]}.{bytes[1]}.{bytes[2]}.0/24", scope);
    }

    /// <summary>The subnet of an address's first hop. A name counts as public until it is resolved.</summary>
    public static Subnet Of(Multiaddr address) => address.Parts[0] switch
    {
        ("ip4" or "ip6", var ip) => Of(IPAddress.Parse(ip)),
        ("onion3", _) => new Subnet("tor", AddressScope.Public),
        var (_, name) => new Subnet(name, AddressScope.Public),
    };

    /// <summary>The subnet of a connection's <see cref="PlacesCore.OriginOf">origin</see>.</summary>
    public static Subnet OfOrigin(string origin)
    {
        if (origin == PlacesCore.OriginOf(IPAddress.IPv6Loopback)) return Of(IPAddress.IPv6Loopback);
        return IPAddress.TryParse(origin.Split('/')[0], out var ip) ? Of(ip) : new Subnet(origin, AddressScope.Public);
    }

    /// <summary>Whether a peer here could reach an address. Only such addresses are taken from it, or told to it.</summary>
    public bool CanReach(Multiaddr address) =>
        Of(address).Scope is var scope && scope != AddressScope.Unroutable && scope >= Scope;

    private static AddressScope GetScope(IPAddress address)
    {
        if (IPAddress.IsLoopback(address)) return AddressScope.Loopback;
        if (Array.Exists(Unroutable, network => network.Contains(address))) return AddressScope.Unroutable;
        return Array.Exists(Private, network => network.Contains(address)) ? AddressScope.Private : AddressScope.Public;
    }

    private static IPNetwork[] Parse(params string[] networks) => [.. networks.Select(text => IPNetwork.Parse(text))];
}
