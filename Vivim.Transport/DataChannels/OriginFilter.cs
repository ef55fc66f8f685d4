using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// Filters candidates by where the other end's SDP comes from. An end on the Internet must neither learn the node's own
/// network nor send it there, and can aim only a few checks at a third party.
/// </summary>
/// <param name="origin">See <see cref="PlacesCore.OriginOf"/>.</param>
/// <param name="thirdParties">The candidates that all ends together may name at one host.</param>
internal sealed class OriginFilter(string origin, TokenBuckets thirdParties) : ICandidateFilter
{
    private readonly Subnet subnet = Subnet.OfOrigin(origin);

    public IPAddress? Source { get; } = IPAddress.TryParse(origin, out var address) ? address : null;

    public static TokenBuckets CreateBudget(TimeProvider clock) =>
        new(burst: 256, TimeSpan.FromMilliseconds(250), clock);

    public static Multiaddr ToMultiaddr(IPEndPoint address) =>
        new HostAddress("ip4", "", "udp", Port: 0, "/webrtc").At(address.Address, address.Port);

    public bool MayTell(IPEndPoint own) => subnet.CanReach(ToMultiaddr(own));

    public bool MayCheck(IPEndPoint remote)
    {
        var host = PlacesCore.OriginOf(remote.Address);
        return AddressPolicy.Allows(subnet, ToMultiaddr(remote)) && (host == origin || thirdParties.TryTake(host));
    }
}
