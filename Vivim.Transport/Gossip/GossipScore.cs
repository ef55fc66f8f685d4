namespace Vivim.Transport.Gossip;

/// <summary>
/// A peer's score (libp2p/specs, gossipsub 1.1, "The Score Function"). P3, the expected rate of deliveries, has no weight,
/// because our topics can be silent for minutes.
/// </summary>
internal sealed class GossipScore
{
    private const double MaxMeshSeconds = 300;
    private const double MaxFirstDeliveries = 50;
    private const int TolerableNeighbours = 8;

    /// <summary>An honest peer breaks a promise now and then, when its queue is full.</summary>
    private const double TolerableMisbehaviour = 4;

    private double meshSeconds;
    private double firstDeliveries;
    private double invalidMessages;
    private double misbehaviour;

    /// <summary>P5: whether the operator or a part vouches for the peer.</summary>
    public bool IsProtected { get; set; }

    /// <summary>P6: the number of connected peers at its IP address.</summary>
    public int Neighbours { get; set; }

    /// <summary>Whether the peer would gain from having its score forgotten.</summary>
    public bool HasDebt => invalidMessages > 0 || misbehaviour > TolerableMisbehaviour;

    public double Value =>
        (0.01 * meshSeconds)
        + (0.2 * firstDeliveries)
        - (25 * Square(invalidMessages))
        + (IsProtected ? 10 : 0)
        - (5 * Square(Math.Max(0, Neighbours - TolerableNeighbours)))
        - (2 * Square(Math.Max(0, misbehaviour - TolerableMisbehaviour)));

    /// <summary>P2.</summary>
    public void NoteFirstDelivery() => firstDeliveries = Math.Min(MaxFirstDeliveries, firstDeliveries + 1);

    /// <summary>P4.</summary>
    public void NoteInvalidMessage() => invalidMessages++;

    /// <summary>P7.</summary>
    public void NoteMisbehaviour() => misbehaviour++;

    /// <summary>To be called in every heartbeat.</summary>
    /// <param name="isInMesh">For P1.</param>
    public void Decay(bool isInMesh)
    {
        meshSeconds = isInMesh ? Math.Min(MaxMeshSeconds, meshSeconds + 1) : 0;
        firstDeliveries = Decay(firstDeliveries, 0.98);
        invalidMessages = Decay(invalidMessages, 0.99);
        misbehaviour = Decay(misbehaviour, 0.95);
    }

    private static double Square(double value) => value * value;

    private static double Decay(double counter, double factor) => counter < 0.05 ? 0 : counter * factor;
}
