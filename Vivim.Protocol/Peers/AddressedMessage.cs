using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>A message from one validator to others. Only the signatures inside the message are trusted.</summary>
public sealed record AddressedMessage(PublicKey From, IReadOnlyList<PublicKey> To, ConsensusMessage Message)
{
    /// <summary>The sender's key, the list of the recipients' keys, and the message (docs/spec/encoding.md).</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().Raw(From.Bytes).U32((uint)To.Count);
        foreach (var key in To) writer.Raw(key.Bytes);
        return [.. writer.Written, .. Message.ToBytes()];
    }

    /// <summary>Reads a message between operators (docs/spec/encoding.md).</summary>
    /// <exception cref="MalformedException">The bytes are not an addressed message.</exception>
    public static AddressedMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var from = new PublicKey(reader.Raw(PublicKey.Size));
        var to = new PublicKey[reader.Count(ValidatorSet.MaxValidators, PublicKey.Size)];
        for (var i = 0; i < to.Length; i++) to[i] = new PublicKey(reader.Raw(PublicKey.Size));
        return new AddressedMessage(from, to, ConsensusMessage.FromBytes(bytes[reader.Position..]));
    }
}
