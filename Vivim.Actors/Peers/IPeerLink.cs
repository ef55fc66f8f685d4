using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>Carries envelopes to other nodes. The link limits its queues in both directions.</summary>
public interface IPeerLink
{
    /// <summary>
    /// Sends an envelope to its peer, or to all peers of the link if the envelope names a group. Thread-safe and non-blocking.
    /// </summary>
    void Send(PeerEnvelope envelope);
}
