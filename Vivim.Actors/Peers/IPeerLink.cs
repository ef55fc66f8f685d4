using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>Carries envelopes to other nodes. The link bounds what waits in it, in both directions.</summary>
public interface IPeerLink
{
    /// <summary>Sends an envelope to its peer, or to all peers of the link where it names a group. Thread-safe, and never waits.</summary>
    void Send(PeerEnvelope envelope);
}
