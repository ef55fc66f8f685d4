using System.Buffers.Binary;
using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Keys;

namespace Vivim.Transport.Gossip;

/// <summary>Signs and verifies messages under the policy StrictSign (libp2p/specs, pubsub). Thread-safe.</summary>
internal sealed class MessageSigner(SigningKey key, TimeProvider clock)
{
    private readonly ByteString self = ByteString.CopyFrom(PeerId.Of(key.PublicKey).ToBytes());

    /// <summary>Begins at the time in nanoseconds, so that a restarted node repeats no id.</summary>
    private ulong sequence = (ulong)clock.GetUtcNow().ToUnixTimeMilliseconds() * 1_000_000;

    /// <returns>The author, or null if it has not signed the message.</returns>
    public static PeerId? Verify(V1.PubsubMessage message)
    {
        if (message.Seqno.Length != sizeof(ulong)) return null;
        try
        {
            var author = PeerId.FromBytes(message.From.Span);
            // A short key is part of its peer id, behind the multihash's code and length.
            var key = PeerKey.FromBytes(message.Key.IsEmpty ? message.From.Span[2..] : message.Key.Span);
            return key.Id == author && key.Verifies(GetSignedBytes(message), message.Signature.Span) ? author : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    public V1.PubsubMessage Sign(string topic, ReadOnlySpan<byte> payload)
    {
        Span<byte> seqno = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(seqno, Interlocked.Increment(ref sequence));
        var message = new V1.PubsubMessage
        {
            From = self,
            Data = ByteString.CopyFrom(payload),
            Seqno = ByteString.CopyFrom(seqno),
            Topic = topic,
        };
        message.Signature = ByteString.CopyFrom(key.Sign(GetSignedBytes(message)).Bytes);
        return message;
    }

    private static byte[] GetSignedBytes(V1.PubsubMessage message)
    {
        var unsigned = message.Clone();
        unsigned.ClearSignature();
        unsigned.ClearKey();
        return [.. "libp2p-pubsub:"u8, .. unsigned.ToByteArray()];
    }
}
