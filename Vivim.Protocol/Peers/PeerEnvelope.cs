namespace Vivim.Protocol.Peers;

/// <summary>Bytes sent between two nodes, within a cluster or across operators. They are delivered at most once.</summary>
/// <param name="Peer">The other end: the recipient on the way out, the sender on the way in.</param>
/// <param name="Channel">Says which protocol reads the bytes.</param>
public sealed record PeerEnvelope(PeerId Peer, string Channel, ReadOnlyMemory<byte> Bytes);
