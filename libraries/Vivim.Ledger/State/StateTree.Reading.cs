using Vivim.Protocol;

namespace Vivim.Ledger.State;

public sealed partial class StateTree
{
    /// <summary>Whether the latest version has the key. Null if only a page that is not in memory can tell.</summary>
    public bool? Contains(in Hash256 keyHash)
    {
        var node = LatestRoot;
        for (var depth = 0; node.IsInner; depth++)
        {
            ref readonly var inner = ref inners[node.Index];
            if (inner.IsStub) return null;
            node = keyHash.Bit(depth) ? inner.Right : inner.Left;
        }

        return node.IsLeaf && leaves[node.Index].KeyHash == keyHash;
    }

    /// <summary>The root at a version that was committed.</summary>
    /// <exception cref="ProofPrunedException">The version is no longer kept.</exception>
    /// <exception cref="ArgumentOutOfRangeException">It was never committed.</exception>
    public Hash256 RootAt(ulong version) => HashOf(RootNodeAt(version));

    /// <summary>The key's leaf and path at a version; null when it was absent.</summary>
    /// <exception cref="ProofPrunedException">The version is no longer kept.</exception>
    /// <exception cref="ArgumentOutOfRangeException">It was never committed.</exception>
    public TreePath? Find(ulong version, in Hash256 keyHash) => Find(RootNodeAt(version), keyHash);

    /// <summary>The leaves nearest to an absent key on either side, with their paths; null where there is none.</summary>
    /// <exception cref="ArgumentException">The key is present.</exception>
    /// <exception cref="ProofPrunedException">The version is no longer kept.</exception>
    /// <exception cref="ArgumentOutOfRangeException">It was never committed.</exception>
    public (TreePath? Left, TreePath? Right) Neighbours(ulong version, in Hash256 keyHash)
    {
        var root = RootNodeAt(version);
        var (node, left, right) = Descend(root, keyHash, siblings: null);
        if (node.IsLeaf)
        {
            var order = leaves[node.Index].KeyHash.CompareTo(keyHash);
            if (order == 0) throw new ArgumentException($"the key {keyHash} is present at {version}", nameof(keyHash));
            if (order < 0) left = new Branch(node, default);
            else right = new Branch(node, default);
        }

        return (PathTo(root, FindOutermost(left, isRight: true)), PathTo(root, FindOutermost(right, isRight: false)));
    }

    private TreePath? PathTo(NodeRef root, NodeRef leaf) => leaf.IsEmpty ? null : Find(root, leaves[leaf.Index].KeyHash);

    private TreePath? Find(NodeRef root, in Hash256 keyHash)
    {
        var siblings = new List<Hash256>();
        var (node, _, _) = Descend(root, keyHash, siblings);
        if (!node.IsLeaf || leaves[node.Index].KeyHash != keyHash) return null;
        siblings.Reverse();
        return new TreePath(keyHash, siblings);
    }

    /// <summary>
    /// Descends along the key's bits to a leaf or an empty node. Reports the nearest subtrees left and right of the path, and the siblings
    /// from the top down.
    /// </summary>
    private (NodeRef Node, Branch Left, Branch Right) Descend(NodeRef root, in Hash256 keyHash, List<Hash256>? siblings)
    {
        var node = root;
        var position = NodePosition.Root;
        var left = default(Branch);
        var right = default(Branch);
        while (node.IsInner)
        {
            ref readonly var inner = ref Load(node, position);
            var goesRight = keyHash.Bit(position.Depth);
            var sibling = goesRight ? inner.Left : inner.Right;
            siblings?.Add(HashOf(sibling));
            if (goesRight && !sibling.IsEmpty) left = new Branch(sibling, position.Left);
            if (!goesRight && !sibling.IsEmpty) right = new Branch(sibling, position.Right);
            node = goesRight ? inner.Right : inner.Left;
            position = position.Child(goesRight);
        }

        return (node, left, right);
    }

    /// <summary>The rightmost or the leftmost leaf of a branch.</summary>
    private NodeRef FindOutermost(Branch branch, bool isRight)
    {
        var (node, position) = branch;
        while (node.IsInner)
        {
            ref readonly var inner = ref Load(node, position);
            var goesRight = isRight ? !inner.Right.IsEmpty : inner.Left.IsEmpty;
            node = goesRight ? inner.Right : inner.Left;
            position = position.Child(goesRight);
        }

        return node;
    }

    private NodeRef RootNodeAt(ulong version)
    {
        if (version < OldestVersion) throw new ProofPrunedException(version, OldestVersion);
        var (low, high) = (0, snapshots.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) >> 1;
            if (snapshots[middle].Version == version) return snapshots[middle].Root;
            if (snapshots[middle].Version < version) low = middle + 1;
            else high = middle - 1;
        }

        throw new ArgumentOutOfRangeException(nameof(version), version, "no such version was committed");
    }

    private readonly record struct Branch(NodeRef Node, NodePosition Position);
}
