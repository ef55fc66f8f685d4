namespace Vivim.Mls;

/// <summary>
/// The private keys that a member holds: for its leaf, for nodes of its direct path, and for the leaves of its
/// uncommitted Update proposals. They are looked up by public key, so a key never outlives its node by mistake.
/// </summary>
internal sealed class PrivateKeys(HpkeKeyPair[] keyPairs)
{
    private const int MaxCount = 1 + Limits.MaxPathLength + Limits.MaxProposals;

    public static PrivateKeys Read(ref TlsReader reader) => new(reader.ReadList(HpkeKeyPair.Read, MaxCount));

    public void Write(TlsWriter writer) => writer.WriteList(keyPairs, pair => pair.Write(writer));

    public HpkeKeyPair? Find(byte[] publicKey) => Array.Find(keyPairs, pair => pair.PublicKey.SequenceEqual(publicKey));

    public PrivateKeys Add(params IEnumerable<HpkeKeyPair> added) => new([.. keyPairs, .. added]);

    /// <summary>Deletes every key that is not in use at a leaf or on its direct path (RFC 9420 §7.5).</summary>
    public PrivateKeys Prune(RatchetTree tree, int leaf)
    {
        var path = TreeMath.DirectPath(leaf, tree.LeafCount).Prepend(TreeMath.NodeOf(leaf));
        var nodes = path.Select(index => tree.Nodes[index]).OfType<Node>();
        return new PrivateKeys([.. nodes.Select(node => Find(node.EncryptionKey)).OfType<HpkeKeyPair>()]);
    }
}
