using Vivim.Protocol.Peers;

namespace Vivim.Transport.Relay;

/// <summary>Why a relay refuses a request.</summary>
/// <param name="Reason">For the requester's operator. It names the quota.</param>
internal sealed record RelayRefusal(V1.RelayStatus Status, string Reason);

/// <summary>One relayed connection.</summary>
/// <param name="Origin">Where the dialling peer is. See <see cref="Connections.PlacesCore.OriginOf"/>.</param>
internal sealed record Circuit(string Origin, PeerId Target);

/// <summary>Keeps a relay's reservations and circuits within its quotas. A deterministic core.</summary>
internal sealed class RelayCore(RelayLimits limits)
{
    private readonly Dictionary<PeerId, (string Origin, DateTimeOffset Expiry)> reservations = [];
    private readonly List<Circuit> circuits = [];

    public int Reservations => reservations.Count;

    public int Circuits => circuits.Count;

    /// <summary>Makes or renews a peer's reservation.</summary>
    /// <returns>Null if the peer has it now.</returns>
    public RelayRefusal? Reserve(PeerId peer, string origin, DateTimeOffset expiry)
    {
        var others = reservations.Where(one => one.Key != peer).Select(one => one.Value.Origin).ToList();
        if (others.Count >= limits.MaxReservations)
        {
            return RefuseReservation($"{limits.MaxReservations} reservations (peers.relay.max-reservations)");
        }

        if (others.Count(other => other == origin) >= RelayLimits.MaxReservationsPerAddress)
        {
            return RefuseReservation($"{RelayLimits.MaxReservationsPerAddress} reservations for one address");
        }

        reservations[peer] = (origin, expiry);
        return null;
    }

    /// <summary>Ends the reservations that have expired, or whose peers have left.</summary>
    public void Expire(DateTimeOffset now, Func<PeerId, bool> isConnected)
    {
        foreach (var (peer, reservation) in reservations)
        {
            if (reservation.Expiry <= now || !isConnected(peer)) reservations.Remove(peer);
        }
    }

    /// <returns>Null if the circuit counts from now until <see cref="Close"/>.</returns>
    public RelayRefusal? Open(Circuit circuit)
    {
        if (!reservations.ContainsKey(circuit.Target))
        {
            return new RelayRefusal(V1.RelayStatus.NoReservation, "the peer has no reservation there");
        }

        if (circuits.Count >= limits.MaxCircuits)
        {
            return RefuseCircuit($"{limits.MaxCircuits} circuits (peers.relay.max-circuits)");
        }
        if (circuits.Count(other => other.Target == circuit.Target) >= RelayLimits.MaxCircuitsPerPeer)
        {
            return RefuseCircuit($"{RelayLimits.MaxCircuitsPerPeer} circuits to one peer");
        }

        if (circuits.Count(other => other.Origin == circuit.Origin) >= RelayLimits.MaxCircuitsPerAddress)
        {
            return RefuseCircuit($"{RelayLimits.MaxCircuitsPerAddress} circuits from one address");
        }

        circuits.Add(circuit);
        return null;
    }

    public void Close(Circuit circuit) => circuits.Remove(circuit);

    private static RelayRefusal RefuseReservation(string quota) =>
        new(V1.RelayStatus.ReservationRefused, $"its quota of {quota} is used up");

    private static RelayRefusal RefuseCircuit(string quota) =>
        new(V1.RelayStatus.ResourceLimitExceeded, $"its quota of {quota} is used up");
}
