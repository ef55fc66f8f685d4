using Vivim.Protocol.Peers;

namespace Vivim.Transport.Addressing;

/// <summary>An address that leads through a relay: <c>ADDRESS/p2p/RELAY/p2p-circuit</c>.</summary>
/// <param name="RelayAddress">Where the relay listens, without its id.</param>
internal sealed record CircuitAddress(PeerId Relay, Multiaddr RelayAddress)
{
    private const string Suffix = "/p2p-circuit";

    /// <summary>Whether an address names a relay anywhere, even in a form that this node cannot dial.</summary>
    public static bool IsRelayed(Multiaddr address) => address.Parts.Any(part => part.Protocol == "p2p-circuit");

    /// <summary>Returns null unless the address leads through exactly one relay, whose address and id it names.</summary>
    public static CircuitAddress? Parse(Multiaddr address)
    {
        var circuit = address.WithoutPeer();
        if (circuit.Parts is not [_, .., ("p2p", var relay), ("p2p-circuit", _)]) return null;
        var relayAddress = Multiaddr.Parse(circuit.ToString()[..^Suffix.Length]).WithoutPeer();
        return IsRelayed(relayAddress) ? null : new CircuitAddress(new PeerId(relay), relayAddress);
    }

    public Multiaddr ToMultiaddr() => Multiaddr.Parse($"{RelayAddress.WithPeer(Relay)}{Suffix}");
}
