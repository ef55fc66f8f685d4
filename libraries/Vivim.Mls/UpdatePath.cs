namespace Vivim.Mls;

/// <summary>A node's new public key, and its path secret for each node in the resolution of its copath child.</summary>
internal sealed record UpdatePathNode(byte[] EncryptionKey, HpkeCiphertext[] EncryptedPathSecrets)
{
    public static UpdatePathNode Read(ref TlsReader reader) =>
        new(reader.ReadOpaque(), reader.ReadList(HpkeCiphertext.Read, Limits.MaxLeaves));

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(EncryptionKey);
        writer.WriteList(EncryptedPathSecrets, ciphertext => ciphertext.Write(writer));
    }
}

/// <summary>A committer's new leaf and filtered direct path (RFC 9420 §7.6).</summary>
internal sealed record UpdatePath(LeafNode Leaf, UpdatePathNode[] Nodes)
{
    public static UpdatePath Read(ref TlsReader reader) =>
        new(LeafNode.Read(ref reader), reader.ReadList(UpdatePathNode.Read, Limits.MaxPathLength));

    public void Write(TlsWriter writer)
    {
        Leaf.Write(writer);
        writer.WriteList(Nodes, node => node.Write(writer));
    }
}
