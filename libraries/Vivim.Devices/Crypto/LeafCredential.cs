using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Devices.Crypto;

/// <summary>
/// The identity in an MLS credential: a person, one of their keys on the chain, and that key's signature of the leaf's
/// signature key. The chain's key thus never enters MLS, and no operator can make a leaf.
/// </summary>
internal sealed record LeafCredential(string Person, PublicKey Key)
{
    private const int Size = Hash256.Size + PublicKey.Size + Signature.Size;

    public static byte[] Issue(Did person, SigningKey key, ReadOnlySpan<byte> leafKey, string chainId)
    {
        var signature = key.Sign(Frame(person.Identifier.Bytes, leafKey, chainId));
        return [.. person.Identifier.Bytes, .. key.PublicKey.Bytes, .. signature.Bytes];
    }

    /// <summary>Returns null unless the named key has signed. Whether it is the person's is for the chain to say.</summary>
    public static LeafCredential? Verify(ReadOnlySpan<byte> identity, ReadOnlySpan<byte> leafKey, string chainId)
    {
        if (identity.Length != Size) return null;
        var person = identity[..Hash256.Size];
        var key = new PublicKey(identity.Slice(Hash256.Size, PublicKey.Size));
        return key.Verifies(Frame(person, leafKey, chainId), new Signature(identity[^Signature.Size..]))
            ? new LeafCredential(new Did(DidMethod.Vivim, new Hash256(person)).ToString(), key)
            : null;
    }

    private static byte[] Frame(ReadOnlySpan<byte> person, ReadOnlySpan<byte> leafKey, string chainId) =>
        SigningDomain.LeafCredential.Frame(chainId, [.. person, .. leafKey]);
}
