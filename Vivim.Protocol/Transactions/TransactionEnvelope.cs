using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;

namespace Vivim.Protocol.Transactions;

/// <summary>
/// A signed transaction as received: the body is never re-encoded. Its canonical encoding is a leaf of the block's transaction root.
/// An envelope remembers what it decodes and hashes to, so the memory of its body must not change.
/// </summary>
public sealed record TransactionEnvelope(ReadOnlyMemory<byte> Body, PublicKey Signer, Signature Signature)
{
    /// <summary>The maximum size of a body on any chain, in bytes.</summary>
    public const int MaxBodySize = 4096;

    /// <summary>The bytes that the canonical encoding adds to the body.</summary>
    public const int Overhead = 4 + PublicKey.Size + Signature.Size;

    private Hash256 leafHash;
    private volatile bool hasLeafHash;

    /// <summary>A copy made by <c>with</c> may get other fields, so it remembers nothing.</summary>
    private TransactionEnvelope(TransactionEnvelope original)
    {
        Body = original.Body;
        Signer = original.Signer;
        Signature = original.Signature;
    }

    /// <summary>What <see cref="Transaction.TryDecode"/> has returned. A node would otherwise decode an envelope five times.</summary>
    internal Transaction? Decoded { get; set; }

    /// <summary>Size of the canonical encoding in bytes.</summary>
    public int Size => Body.Length + Overhead;

    /// <summary>Signs a body for a chain.</summary>
    public static TransactionEnvelope Sign(V1.TransactionBody body, SigningKey key)
    {
        var bytes = body.ToByteArray();
        return new TransactionEnvelope(bytes, key.PublicKey, key.Sign(SigningDomain.Transaction.Frame(body.ChainId, bytes)));
    }

    /// <summary>Reads the gRPC message; null if a field has an impossible length.</summary>
    public static TransactionEnvelope? FromMessage(V1.SignedTransaction message) =>
        message.Signer.Length == PublicKey.Size && message.Signature.Length == Signature.Size && message.Body.Length <= MaxBodySize
            ? new TransactionEnvelope(message.Body.Memory, new PublicKey(message.Signer.Span), new Signature(message.Signature.Span))
            : null;

    /// <summary>The protobuf form that a node accepts. It shares the body's memory.</summary>
    public V1.SignedTransaction ToMessage() => new()
    {
        Body = UnsafeByteOperations.UnsafeWrap(Body),
        Signer = ByteString.CopyFrom(Signer.Bytes),
        Signature = ByteString.CopyFrom(Signature.Bytes),
    };

    /// <summary>The transaction's id on a chain: SHA-256 of the signed bytes; it excludes the signature.</summary>
    public Hash256 IdOn(string chainId) => Hash256.Of(GetSignedBytes(chainId));

    /// <summary>
    /// Whether <see cref="Signer"/> signed the body for the chain. It does not check that the key may sign for the sender.
    /// </summary>
    public bool SignatureVerifies(string chainId) => Signer.Verifies(GetSignedBytes(chainId), Signature);

    /// <summary>The envelope's leaf in the transaction root. Unlike the id, it covers the signer and the signature.</summary>
    public Hash256 GetLeafHash()
    {
        if (hasLeafHash) return leafHash;
        var writer = CanonicalWriter.GetScratch();
        Encode(writer);
        leafHash = MerkleTree.LeafHash(writer.Written);
        hasLeafHash = true;
        return leafHash;
    }

    /// <summary>Writes the form that a block holds, which is also a leaf of the transaction root.</summary>
    public void Encode(CanonicalWriter writer) => writer.Bytes(Body.Span).Raw(Signer.Bytes).Raw(Signature.Bytes);

    /// <summary>Reads an envelope without parsing its body or checking its signature.</summary>
    /// <exception cref="MalformedException">The input is truncated, or the body is longer than <see cref="MaxBodySize"/>.</exception>
    public static TransactionEnvelope Decode(ref CanonicalReader reader) =>
        new(reader.Bytes(MaxBodySize).ToArray(), new PublicKey(reader.Raw(PublicKey.Size)), new Signature(reader.Raw(Signature.Size)));

    /// <summary>Compares the signer, the signature and the bytes of the body.</summary>
    public bool Equals(TransactionEnvelope? other) =>
        other is not null && Signer == other.Signer && Signature == other.Signature && Body.Span.SequenceEqual(other.Body.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => Signature.GetHashCode();

    private ReadOnlySpan<byte> GetSignedBytes(string chainId) =>
        SigningDomain.Transaction.WriteFrame(CanonicalWriter.GetScratch(), chainId, Body.Span).Written;
}
