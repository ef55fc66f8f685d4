using Vivim.Protocol.Proofs.Ics23;

namespace Vivim.Protocol.Proofs;

/// <summary>
/// The constants of the Jellyfish Merkle tree that holds the state. They match penumbra-zone/jmt byte for byte.
/// A leaf is H("JMT::LeafNode" || H(key) || H(value)). An inner node is H("JMT::IntrnalNode" || left || right).
/// </summary>
public static class Jellyfish
{
    private static readonly byte[] LeafPrefixBytes = "JMT::LeafNode"u8.ToArray();
    private static readonly byte[] InnerPrefixBytes = "JMT::IntrnalNode"u8.ToArray();

    /// <summary>The prefix of a leaf's preimage.</summary>
    public static ReadOnlySpan<byte> LeafPrefix => LeafPrefixBytes;

    /// <summary>The prefix of an inner node's preimage. The misspelling comes from the original.</summary>
    public static ReadOnlySpan<byte> InnerPrefix => InnerPrefixBytes;

    /// <summary>Represents a missing child, and is the root of an empty tree. It is plain ASCII, not a digest.</summary>
    public static Hash256 Placeholder { get; } = new("SPARSE_MERKLE_PLACEHOLDER_HASH__"u8);

    /// <summary>The depth of the deepest possible leaf.</summary>
    public const int MaxDepth = 256;

    /// <summary>
    /// The tree's ICS-23 spec. It allows all 256 levels, whereas penumbra-zone/jmt allows 64. Finding two keys whose hashes share 64 bits
    /// takes only 2^32 work, and both keys must stay provable.
    /// </summary>
    public static ProofSpec Spec { get; } = new(
        new LeafOp(HashOp.Sha256, PrehashKey: HashOp.Sha256, PrehashValue: HashOp.Sha256, LengthOp.NoPrefix, LeafPrefixBytes),
        new InnerSpec(Hash256.Size, InnerPrefixBytes.Length, InnerPrefixBytes.Length, HashOp.Sha256, Placeholder.ToArray()),
        MinDepth: 0,
        MaxDepth,
        PrehashKeyBeforeComparison: true);

    /// <summary>The step from a node to its parent, given the node's sibling and on which side of it the node is.</summary>
    internal static InnerOp Step(in Hash256 sibling, bool isRightChild) => isRightChild
        ? new InnerOp(HashOp.Sha256, (byte[])[.. InnerPrefix, .. sibling.Bytes], ReadOnlyMemory<byte>.Empty)
        : new InnerOp(HashOp.Sha256, InnerPrefixBytes, sibling.ToArray());
}
