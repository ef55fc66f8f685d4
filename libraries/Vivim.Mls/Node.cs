namespace Vivim.Mls;

internal enum NodeType : byte
{
    Leaf = 1,
    Parent = 2,
}

/// <summary>A non-blank node of the ratchet tree.</summary>
/// <param name="ParentHash">Empty at the top of a path, and in a leaf that no commit has set (RFC 9420 §7.9).</param>
internal abstract record Node(byte[] EncryptionKey, byte[] ParentHash)
{
    public abstract NodeType Type { get; }

    public abstract void Write(TlsWriter writer);
}

/// <summary>A node above the leaves (§7.1).</summary>
/// <param name="UnmergedLeaves">The leaves below that do not know the node's private key, in increasing order.</param>
internal sealed record ParentNode(byte[] EncryptionKey, byte[] ParentHash, int[] UnmergedLeaves)
    : Node(EncryptionKey, ParentHash)
{
    public override NodeType Type => NodeType.Parent;

    public static ParentNode Read(ref TlsReader reader) =>
        new(reader.ReadOpaque(), reader.ReadOpaque(), reader.ReadList((ref list) => list.ReadIndex(), Limits.MaxLeaves));

    public override void Write(TlsWriter writer)
    {
        writer.WriteOpaque(EncryptionKey);
        writer.WriteOpaque(ParentHash);
        writer.WriteList(UnmergedLeaves, writer.WriteIndex);
    }

    /// <summary>Computes the parent hash by which a node below this one links to it (§7.9).</summary>
    public byte[] ComputeParentHash(byte[] originalSiblingTreeHash)
    {
        var input = new TlsWriter();
        input.WriteOpaque(EncryptionKey);
        input.WriteOpaque(ParentHash);
        input.WriteOpaque(originalSiblingTreeHash);
        return CipherSuite.Hash(input.Written);
    }
}
