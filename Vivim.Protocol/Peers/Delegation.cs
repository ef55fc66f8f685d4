using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>A validator's signed word that a peer speaks for it. It names that peer, so no other peer can use it.</summary>
/// <param name="Sequence">A delegation with a higher number revokes all those of this validator with lower numbers.</param>
/// <param name="EndMs">When it expires, in milliseconds since 1970 (UTC).</param>
public sealed record Delegation(PublicKey Validator, PeerId Peer, ulong Sequence, long EndMs, Signature Signature)
{
    /// <summary>The most delegations in one message.</summary>
    public const int MaxPerMessage = 64;

    /// <summary>The largest message, in bytes.</summary>
    public const int MaxMessageBytes = 4 + (MaxPerMessage * (FixedBytes + PeerId.MaxBytes));

    private const int FixedBytes = PublicKey.Size + 4 + 8 + 8 + Signature.Size;

    /// <summary>Signs a delegation with the validator's key.</summary>
    public static Delegation Sign(PeerId peer, ulong sequence, long endMs, string chainId, IConsensusKey key)
    {
        var unsigned = new Delegation(key.PublicKey, peer, sequence, endMs, default);
        return unsigned with { Signature = key.Sign(unsigned.SignedBytes(chainId)) };
    }

    /// <summary>Encodes at most <see cref="MaxPerMessage"/> delegations as one message.</summary>
    public static byte[] ToBytes(IReadOnlyList<Delegation> delegations)
    {
        var writer = new CanonicalWriter().U32((uint)delegations.Count);
        foreach (var one in delegations) one.WriteBody(writer).Raw(one.Signature.Bytes);
        return writer.ToArray();
    }

    /// <summary>Decodes a message. Checks its format but not its signatures.</summary>
    /// <exception cref="MalformedException">The bytes are no list of delegations.</exception>
    public static IReadOnlyList<Delegation> FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var delegations = new Delegation[reader.Count(MaxPerMessage, FixedBytes)];
        for (var i = 0; i < delegations.Length; i++)
            delegations[i] = new Delegation(
                new PublicKey(reader.Raw(PublicKey.Size)),
                PeerId.FromBytes(reader.Bytes(PeerId.MaxBytes)),
                reader.U64(),
                reader.I64(),
                new Signature(reader.Raw(Signature.Size)));
        reader.End();
        return delegations;
    }

    /// <summary>Whether the validator has signed this delegation for this chain.</summary>
    public bool SignatureVerifies(string chainId) => Validator.Verifies(SignedBytes(chainId), Signature);

    private byte[] SignedBytes(string chainId) => SigningDomain.Delegation.Frame(chainId, WriteBody(new CanonicalWriter()).Written);

    private CanonicalWriter WriteBody(CanonicalWriter writer) => writer.Raw(Validator.Bytes).Bytes(Peer.ToBytes()).U64(Sequence).I64(EndMs);
}
