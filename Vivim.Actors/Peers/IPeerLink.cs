using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>What a peer's fault costs it, in points of its score. A peer that has lost 100 points is banned for a while.</summary>
public enum Penalty
{
    /// <summary>An honest peer does this now and then, in a race or under load.</summary>
    Minor = 2,

    /// <summary>An honest peer does this only if its disk or its program is faulty.</summary>
    Major = 25,

    /// <summary>No honest peer does this.</summary>
    Fatal = 100,
}

/// <summary>Carries envelopes to the nodes of other operators, and limits its queues in both directions. No method blocks.</summary>
public interface IPeerLink
{
    /// <summary>The id under which outsiders know this node.</summary>
    PeerId Self { get; }

    /// <summary>The connected peers of this node's network.</summary>
    IReadOnlyList<PeerId> Peers { get; }

    /// <summary>Sends an envelope to its peer, or to all <see cref="Peers"/> if the envelope names a group.</summary>
    void Send(PeerEnvelope envelope);

    /// <summary>Lowers a peer's score.</summary>
    /// <param name="reason">What the peer did, for the operators of both ends: "sent a vote with a wrong signature".</param>
    void Penalize(PeerId peer, Penalty penalty, string reason);

    /// <summary>Reserves a place for a peer, for the next minute. Strangers can take neither that place nor its memory.</summary>
    void Protect(PeerId peer);

    /// <summary>Whether the operator has named the peer, or a part protects it. Every other peer is a stranger.</summary>
    bool IsProtected(PeerId peer);
}
