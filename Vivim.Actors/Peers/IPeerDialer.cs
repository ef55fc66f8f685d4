using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>A node's links to the operators that its people need.</summary>
/// <param name="Held">The peers whose connections stay open beyond the node's degree.</param>
/// <param name="Linked">The number of needed operators that are connected.</param>
/// <param name="Problems">One sentence for each needed operator that cannot be reached.</param>
public sealed record OperatorLinkState(IReadOnlySet<PeerId> Held, int Linked, IReadOnlyList<string> Problems);

/// <summary>
/// Connects to peers on demand (docs/spec/discovery.md). Callers name only ids, so every address comes from a lookup,
/// and passes the transport's policy and privacy settings. Thread-safe.
/// </summary>
public interface IPeerDialer
{
    /// <summary>Why the node dials nobody on demand, or null.</summary>
    string? Obstacle { get; }

    /// <summary>The most operators whose links the node holds.</summary>
    int MaxLinks { get; }

    /// <summary>Looks a peer up, and connects to it.</summary>
    /// <returns>Why that has failed, or null.</returns>
    Task<string?> Connect(PeerId peer, CancellationToken cancellation);

    /// <summary>Connects for a short while to the peers that are closest to a key.</summary>
    Task ConnectNear(PeerId key, CancellationToken cancellation);

    /// <summary>Has the node meet the peers that are closest to a key regularly, so that they can name it.</summary>
    void Advertise(PeerId key);

    /// <summary>Replaces the connections to hold, and what the doctor reports.</summary>
    void Update(OperatorLinkState state);
}
