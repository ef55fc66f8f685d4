using System.Numerics;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Merkle;

/// <summary>
/// The Merkle tree of RFC 6962 §2.1 over an ordered list of leaf hashes. Computes roots, and short proofs that a leaf is in the list.
/// Building takes linear time in the number of leaves, and verifying takes logarithmic time.
/// </summary>
public static class MerkleTree
{
    /// <summary>The root of no leaves: SHA-256 of nothing (RFC 6962 §2.1).</summary>
    public static Hash256 EmptyRoot { get; } = Hash256.Of([]);

    /// <summary>SHA-256(0x00 || <paramref name="leaf"/>) (RFC 6962 §2.1).</summary>
    public static Hash256 LeafHash(ReadOnlySpan<byte> leaf)
    {
        var preimage = leaf.Length < 512 ? stackalloc byte[1 + leaf.Length] : new byte[1 + leaf.Length];
        preimage[0] = 0x00;
        leaf.CopyTo(preimage[1..]);
        return Hash256.Of(preimage);
    }

    /// <summary>The leaf hashes of a list of encodings.</summary>
    /// <param name="size">The expected size of an encoding in bytes, to avoid growing the buffer.</param>
    public static Hash256[] LeafHashes<T>(IReadOnlyList<T> items, int size, Action<T, CanonicalWriter> encode)
    {
        var leaves = new Hash256[items.Count];
        var writer = new CanonicalWriter(size);
        for (var i = 0; i < leaves.Length; i++)
        {
            writer.Clear();
            encode(items[i], writer);
            leaves[i] = LeafHash(writer.Written);
        }

        return leaves;
    }

    /// <summary>The leaf hashes of concatenated encodings of equal size.</summary>
    /// <param name="size">The size of each encoding in bytes.</param>
    public static Hash256[] LeafHashes(ReadOnlySpan<byte> encodings, int size)
    {
        var leaves = new Hash256[encodings.Length / size];
        // The first byte, 0, distinguishes a leaf from an inner node.
        var leaf = new byte[1 + size];
        for (var i = 0; i < leaves.Length; i++)
        {
            encodings.Slice(i * size, size).CopyTo(leaf.AsSpan(1));
            leaves[i] = Hash256.Of(leaf);
        }

        return leaves;
    }

    /// <summary>The Merkle tree hash of the list (RFC 6962 §2.1).</summary>
    public static Hash256 Root(IReadOnlyList<Hash256> leafHashes) =>
        leafHashes.Count == 0 ? EmptyRoot : Root(leafHashes, 0, leafHashes.Count);

    /// <summary>The audit path of one leaf, bottom to top (RFC 6962 §2.1.1).</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no leaf at <paramref name="index"/>.</exception>
    public static Hash256[] InclusionProof(IReadOnlyList<Hash256> leafHashes, int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, leafHashes.Count);
        var path = new List<Hash256>();
        var (start, count) = (0, leafHashes.Count);
        while (count > 1)
        {
            var split = Split(count);
            var inLeft = index - start < split;
            path.Add(inLeft ? Root(leafHashes, start + split, count - split) : Root(leafHashes, start, split));
            (start, count) = inLeft ? (start, split) : (start + split, count - split);
        }

        path.Reverse();
        return [.. path];
    }

    /// <summary>
    /// Whether <paramref name="path"/> leads from the leaf at <paramref name="index"/> to the root of a list of <paramref name="size"/>
    /// (RFC 9162 §2.1.3.2).
    /// </summary>
    public static bool VerifyInclusion(in Hash256 leafHash, ulong index, ulong size, ReadOnlySpan<Hash256> path, in Hash256 root)
    {
        if (index >= size) return false;
        var (position, last, hash) = (index, size - 1, leafHash);
        foreach (var sibling in path)
        {
            if (last == 0) return false;
            if (IsRightChild(position, last))
            {
                hash = InnerHash(sibling, hash);
                (position, last) = SkipLonelyLevels(position, last);
            }
            else
            {
                hash = InnerHash(hash, sibling);
            }

            (position, last) = (position >> 1, last >> 1);
        }

        return last == 0 && hash == root;
    }

    private static Hash256 Root(IReadOnlyList<Hash256> leafHashes, int start, int count)
    {
        if (count == 1) return leafHashes[start];
        var split = Split(count);
        return InnerHash(Root(leafHashes, start, split), Root(leafHashes, start + split, count - split));
    }

    private static Hash256 InnerHash(in Hash256 left, in Hash256 right)
    {
        Span<byte> preimage = stackalloc byte[1 + 2 * Hash256.Size];
        preimage[0] = 0x01;
        left.Bytes.CopyTo(preimage[1..]);
        right.Bytes.CopyTo(preimage[(1 + Hash256.Size)..]);
        return Hash256.Of(preimage);
    }

    /// <summary>The largest power of two below <paramref name="count"/>, which is at least 2.</summary>
    private static int Split(int count) => 1 << BitOperations.Log2((uint)count - 1);

    /// <summary>True for a right child, and for the last node of its level, whose sibling is always to the left.</summary>
    private static bool IsRightChild(ulong position, ulong last) => (position & 1) == 1 || position == last;

    /// <summary>The last node of a level with no partner moves up unchanged until it is a right child.</summary>
    private static (ulong Position, ulong Last) SkipLonelyLevels(ulong position, ulong last)
    {
        while ((position & 1) == 0 && position != 0) (position, last) = (position >> 1, last >> 1);
        return (position, last);
    }
}
