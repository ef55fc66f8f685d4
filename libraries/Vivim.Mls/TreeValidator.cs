namespace Vivim.Mls;

/// <summary>Checks the integrity of a ratchet tree.</summary>
internal static class TreeValidator
{
    /// <summary>Makes the checks of RFC 9420 §12.4.3.1 on a tree that a new member receives.</summary>
    public static void Validate(RatchetTree tree, byte[] groupId)
    {
        ValidateMemberCount(tree.Members.Count());
        ValidateUniqueKeys(tree);
        foreach (var leaf in tree.Members)
        {
            var member = tree.GetLeaf(leaf);
            member.Validate(member.Source, new LeafPosition(groupId, leaf));
        }

        // Parent hashes are checked over resolutions, which are sound only if all unmerged leaves are.
        foreach (var (index, parent) in GetParents(tree))
        {
            DhKem.ValidatePublicKey(parent.EncryptionKey);
            ValidateUnmergedLeaves(tree, index, parent.UnmergedLeaves);
        }

        foreach (var (index, parent) in GetParents(tree))
        {
            var links =
                CountLinks(tree, parent, TreeMath.Left(index)) + CountLinks(tree, parent, TreeMath.Right(index));
            if (links != 1) throw new MlsException($"node {index} is not parent-hash valid");
        }
    }

    public static void ValidateMemberCount(int count)
    {
        if (count > Limits.MaxMembers) throw new MlsException($"a group can have at most {Limits.MaxMembers} members");
    }

    /// <summary>Checks that no two nodes share an encryption key, and no two leaves a signature key (§7.3).</summary>
    public static void ValidateUniqueKeys(RatchetTree tree)
    {
        var encryptionKeys = new HashSet<byte[]>(tree.Nodes.Count, BytesComparer.Instance);
        var signatureKeys = new HashSet<byte[]>(tree.LeafCount, BytesComparer.Instance);
        foreach (var node in tree.Nodes)
        {
            if (node is LeafNode leaf && !signatureKeys.Add(leaf.SignatureKey))
                throw new MlsException("two members have the same signature key");
            if (node is not null && !encryptionKeys.Add(node.EncryptionKey))
                throw new MlsException("two nodes have the same encryption key");
        }
    }

    private static IEnumerable<(int Index, ParentNode Parent)> GetParents(RatchetTree tree)
    {
        for (var index = 1; index < tree.Nodes.Count; index += 2)
        {
            if (tree.Nodes[index] is ParentNode parent) yield return (index, parent);
        }
    }

    private static void ValidateUnmergedLeaves(RatchetTree tree, int node, int[] unmergedLeaves)
    {
        var previous = -1;
        foreach (var leaf in unmergedLeaves)
        {
            if (leaf <= previous)
                throw new MlsException($"the unmerged leaves of node {node} are not in increasing order");
            if (tree.FindLeaf(leaf) is null || !TreeMath.Covers(node, leaf))
                throw new MlsException($"unmerged leaf {leaf} is not a member below node {node}");

            foreach (var between in TreeMath.DirectPath(leaf, tree.LeafCount).TakeWhile(index => index != node))
            {
                if (tree.Nodes[between] is ParentNode parent && !parent.UnmergedLeaves.Contains(leaf))
                    throw new MlsException($"leaf {leaf} is unmerged at node {node}, but not at node {between} below it");
            }

            previous = leaf;
        }
    }

    /// <summary>
    /// Counts the nodes under one child of a parent whose parent hash is valid with respect to that parent (§7.9.2).
    /// Apart from such a node, the child's resolution holds only leaves that were added after the parent was set.
    /// </summary>
    private static int CountLinks(RatchetTree tree, ParentNode parent, int child)
    {
        var merged = tree.Resolve(child).Except(parent.UnmergedLeaves.Select(TreeMath.NodeOf)).ToList();
        if (merged is not [var descendant]) return 0;

        var expected = parent.ComputeParentHash(tree.HashWithout(TreeMath.Sibling(child), parent.UnmergedLeaves));
        return expected.SequenceEqual(tree.Nodes[descendant]!.ParentHash) ? 1 : 0;
    }
}
