using Vivim.Protocol.Content;

namespace Vivim.Storage.Content;

/// <summary>What a stored file's bytes must match.</summary>
/// <param name="Checksums">The CRC-32C of each part.</param>
public sealed record FileIndex(FileTree Tree, IReadOnlyList<uint> Checksums)
{
    /// <summary>
    /// Whether a leaf is as it was stored. This finds a disk's errors at a fraction of a hash's cost, but it would not stop a liar.
    /// </summary>
    public bool IsUnchanged(int leaf, ReadOnlyMemory<byte> bytes) => bytes.Length == Tree.LeafSize(leaf)
        && Enumerable.Range(0, Part.Count(bytes.Length)).All(part =>
            Part.Checksum(bytes.Span.Slice(part * Part.Bytes, Part.Size(bytes.Length, part))) == Checksums[(leaf * Part.PerLeaf) + part]);
}
