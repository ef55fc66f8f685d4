using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>A small message with a receipt. Larger data belongs on a stream.</summary>
/// <param name="Peer">The other end: the recipient on the way out, the sender on the way in.</param>
/// <param name="Topic">Tells the receiver what the payload is. At most <see cref="MaxTopicBytes"/> of UTF-8.</param>
/// <param name="Payload">At most <see cref="MaxPayloadBytes"/>.</param>
public sealed record TransportMessage(PeerId Peer, string Topic, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The longest topic.</summary>
    public const int MaxTopicBytes = 256;

    /// <summary>The largest payload.</summary>
    public const int MaxPayloadBytes = 64 << 10;

    /// <summary>The receiver suppresses a message whose id is among the last 256 of that sender.</summary>
    public Guid Id { get; init; } = Guid.NewGuid();
}

/// <summary>What has become of a message.</summary>
public abstract record SendResult
{
    private SendResult()
    {
    }

    /// <summary>
    /// The peer has acknowledged the message. Gossip has no acknowledgements: there, the peer's stream has taken it.
    /// </summary>
    public sealed record Delivered : SendResult;

    /// <summary>The peer is not connected, or has not acknowledged. The transport tries again for a minute.</summary>
    public sealed record Queued : SendResult;

    /// <summary>The message has not reached the peer, and never will.</summary>
    public sealed record Failed(string Reason) : SendResult;
}
