namespace Vivim.Transport.Connections;

/// <summary>The protocols whose presence in a peer's description says what kind of peer it is.</summary>
internal static class ProtocolIds
{
    /// <summary>Only VIVIM nodes speak it.</summary>
    public const string Hello = "/vivim/hello/1";

    /// <summary>An id of our own keeps these nodes out of the tables of IPFS, and its nodes out of ours.</summary>
    public const string Kademlia = "/vivim/kad/1.0.0";

    /// <summary>Not libp2p's own, which gives each stream a data channel and runs neither Noise nor yamux.</summary>
    public const string WebRtcSignaling = "/vivim/webrtc/1";
}
