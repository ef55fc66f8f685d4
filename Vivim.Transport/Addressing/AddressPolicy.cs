using Vivim.Protocol.Peers;

namespace Vivim.Transport.Addressing;

/// <summary>The addresses at which somebody says that a peer can be reached.</summary>
/// <param name="Source">Where the peer is that has said so.</param>
internal sealed record PeerHint(PeerId Peer, IReadOnlyList<Multiaddr> Addresses, Subnet Source)
{
    /// <summary>Whether the peer itself has said so.</summary>
    public bool IsFirstHand { get; init; }
}

/// <summary>
/// Decides which of the addresses that other peers have told may be dialled. A pure function of the addresses.
/// </summary>
internal static class AddressPolicy
{
    private const int MaxDirect = 3;
    private const int MaxRelayed = 2;
    private const int FirstUnprivilegedPort = 1_024;

    /// <summary>
    /// Whether a source may name an address: nothing nearer to this node than itself, and no system service.
    /// </summary>
    public static bool Allows(Subnet source, Multiaddr address)
    {
        if (IsOnion(address)) return true;
        return HostAddress.Parse(address) is { Port: >= FirstUnprivilegedPort or 80 or 443 } && source.CanReach(address);
    }

    /// <summary>Picks the few addresses to dial: an onion address first, then those of the widest scope.</summary>
    /// <param name="canDial">Whether this node has a transport for an address.</param>
    public static List<Multiaddr> Select(PeerHint hint, Func<Multiaddr, bool> canDial)
    {
        var scopes = hint.Addresses.Where(address => Allows(hint.Source, address))
            .Select(address => address.WithoutPeer()).Distinct()
            .GroupBy(address => Subnet.Of(address).Scope).OrderByDescending(scope => scope.Key);
        // A neighbour passes a stranger's signed record on unchanged, and that must not lead into the neighbours' network.
        var trusted = hint.IsFirstHand ? scopes : scopes.Take(1);
        var usable = trusted.SelectMany(scope => scope).Where(canDial).OrderByDescending(IsOnion).ToList();
        return
        [
            .. usable.Where(address => !CircuitAddress.IsRelayed(address)).Take(MaxDirect),
            .. usable.Where(CircuitAddress.IsRelayed).Take(MaxRelayed),
        ];
    }

    public static bool IsOnion(Multiaddr address) => address.Parts is [("onion3", _), ..];
}
