using Google.Protobuf;

namespace Vivim.Transport.Gossip;

/// <summary>Identifies a message: its author's peer id, followed by its sequence number (libp2p/specs, pubsub).</summary>
internal readonly record struct MessageId(ByteString Bytes)
{
    /// <summary>Other implementations may put the author's whole key there, but none needs more than this.</summary>
    public const int MaxBytes = 128;

    public static MessageId Of(V1.PubsubMessage message) =>
        new(UnsafeByteOperations.UnsafeWrap((byte[])[.. message.From.Span, .. message.Seqno.Span]));

    /// <summary>Authors choose these bytes, and could make <see cref="ByteString"/>'s unseeded hash collide.</summary>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Bytes.Span);
        return hash.ToHashCode();
    }
}
