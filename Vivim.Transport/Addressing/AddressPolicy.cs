using Vivim.Protocol.Peers;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.Addressing;

/// <summary>The addresses at which somebody says that a peer can be reached.</summary>
/// <param name="Source">Where the peer is that has said so.</param>
internal sealed record PeerHint(PeerId Peer, IReadOnlyList<Multiaddr> Addresses, Subnet Source);

/// <summary>Decides which of the addresses that other peers have told may be dialled. A pure function of the addresses.</summary>
internal static class AddressPolicy
{
    private const int MaxDirect = 3;
    private const int MaxRelayed = 2;
    private const int FirstUnprivilegedPort = 1_024;

    /// <summary>Whether a source may name an address: nothing nearer to this node than itself, and no system service.</summary>
    public static bool Allows(Subnet source, Multiaddr address)
    {
        if (address.Parts is [("onion3", _), ..]) return true;
        return HostAddress.Parse(address) is { Port: >= FirstUnprivilegedPort or 80 or 443 } && source.CanReach(address);
    }

    /// <summary>
    /// Picks the few addresses to dial. Only those of the widest scope count, because a neighbour passes on a stranger's
    /// signed record unchanged, and that must not lead into the neighbours' private network.
    /// </summary>
    public static List<Multiaddr> Select(Subnet source, IEnumerable<Multiaddr> addresses)
    {
        var widest = addresses.Where(address => Allows(source, address)).Select(address => address.WithoutPeer()).Distinct()
            .GroupBy(address => Subnet.Of(address).Scope).MaxBy(scope => scope.Key)?.ToList() ?? [];
        return
        [
            .. widest.Where(address => !CircuitAddress.IsRelayed(address)).Take(MaxDirect),
            .. widest.Where(CircuitAddress.IsRelayed).Take(MaxRelayed),
        ];
    }
}
