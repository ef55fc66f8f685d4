using System.Net;

namespace Vivim.Transport.Tor;

/// <summary>The section <c>peers.tor</c>. Each end point is an IP address with a port, or a Unix socket.</summary>
/// <param name="Socks">Tor's SocksPort, or null if the node does not dial through Tor.</param>
/// <param name="Control">Tor's ControlPort, or null if the node has no onion service.</param>
/// <param name="Password">For Tor's HashedControlPassword, or empty.</param>
/// <param name="Target">Where the node takes the connections of its onion service from Tor.</param>
internal sealed record TorSettings(EndPoint? Socks, EndPoint? Control, string Password, EndPoint Target)
{
    /// <summary>No daemon at all.</summary>
    public static TorSettings Off { get; } = new(null, null, "", new IPEndPoint(IPAddress.Loopback, 0));

    /// <summary>Leaves out the password.</summary>
    public override string ToString() => $"socks {Socks}, control {Control}, target {Target}";
}
