using System.Runtime.InteropServices;
using Vivim.Protocol;
using Vivim.Protocol.Proofs;

namespace Vivim.Ledger.State;

/// <summary>What happens to one key of the state: it gets a value, or with null it goes.</summary>
public readonly record struct LeafChange(Hash256 KeyHash, Hash256? ValueHash)
{
    /// <summary>Hashes a key and its value.</summary>
    public static LeafChange Of(byte[] key, byte[]? value) => new(Hash256.Of(key), value is null ? null : Hash256.Of(value));
}

/// <summary>
/// The Jellyfish Merkle tree over the state, versioned by height (constants: <see cref="Jellyfish"/>). It knows
/// hashes only. A commit copies the nodes it touches, so the versions kept are all readable, until <see cref="Prune"/>
/// frees what only older ones use. It lives in memory until its pages are first stored (<see cref="TakePages"/>).
/// Not thread-safe: writes and reads come from one thread.
/// </summary>
public sealed partial class StateTree
{
    private readonly NodePool<InnerNode> inners = new();
    private readonly NodePool<LeafNode> leaves = new();
    private readonly List<Snapshot> snapshots = [];
    private List<NodeRef> retired = [];

    /// <summary>The root of the latest version; <see cref="Jellyfish.Placeholder"/> for an empty tree.</summary>
    public Hash256 Root => HashOf(LatestRoot);

    /// <summary>The latest version committed; 0 before the first commit.</summary>
    public ulong Version => snapshots.Count == 0 ? 0 : snapshots[^1].Version;

    /// <summary>The oldest version that can still be read; 0 before the first commit.</summary>
    public ulong OldestVersion => snapshots.Count == 0 ? 0 : snapshots[0].Version;

    /// <summary>Keys in the latest version.</summary>
    public long Count => LeavesOf(LatestRoot);

    /// <summary>Nodes held, of the latest version and of older ones kept.</summary>
    public long NodeCount => (long)inners.Count + leaves.Count;

    /// <summary>Bytes held for older versions alone; pruning frees them for later commits, not for the operating system.</summary>
    public long RetainedBytes { get; private set; }

    private NodeRef LatestRoot => snapshots.Count == 0 ? NodeRef.Empty : snapshots[^1].Root;

    /// <summary>
    /// Applies the changes as one batch and keeps the result as <paramref name="version"/>. Every touched inner node is hashed
    /// once. Deleting an absent key and writing the value already there change nothing.
    /// </summary>
    /// <returns>The new root.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The version is not above the latest; the tree is unchanged.</exception>
    /// <exception cref="ArgumentException">A key occurs twice; the tree is unchanged.</exception>
    public Hash256 Commit(ulong version, IReadOnlyCollection<LeafChange> changes)
    {
        if (snapshots.Count > 0) ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(version, Version);
        var root = Apply(LatestRoot, Sort(changes), NodePosition.Root);
        snapshots.Add(new Snapshot(version, root, [.. retired]));
        retired = [];
        return HashOf(root);
    }

    /// <summary>Changes a tree's only version in place.</summary>
    internal void Amend(IReadOnlyCollection<LeafChange> changes)
    {
        var only = snapshots.Single();
        snapshots[0] = only with { Root = Apply(only.Root, Sort(changes), NodePosition.Root) };
        retired.ForEach(Free);
        retired.Clear();
    }

    /// <summary>Forgets all versions below <paramref name="oldest"/>; those at and above it stay readable.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is above the latest version, which cannot be forgotten.</exception>
    public void Prune(ulong oldest)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(oldest, Version);
        var forgotten = 0;
        while (forgotten < snapshots.Count && snapshots[forgotten].Version < oldest) forgotten++;
        if (forgotten == 0) return;

        // What a version retired was in use up to the version before it, and that is among the forgotten for each of these.
        foreach (ref readonly var snapshot in CollectionsMarshal.AsSpan(snapshots)[..(forgotten + 1)])
            foreach (var node in snapshot.Retired) Free(node);
        snapshots.RemoveRange(0, forgotten);
        snapshots[0] = snapshots[0] with { Retired = [] };
    }

    private static LeafChange[] Sort(IReadOnlyCollection<LeafChange> changes)
    {
        var sorted = changes.ToArray();
        Array.Sort(sorted, static (left, right) => left.KeyHash.CompareTo(right.KeyHash));
        for (var i = 1; i < sorted.Length; i++)
        {
            if (sorted[i].KeyHash == sorted[i - 1].KeyHash)
                throw new ArgumentException($"the key {sorted[i].KeyHash} is changed twice", nameof(changes));
        }

        return sorted;
    }

    /// <summary>The subtree at a position with the changes, all of which belong below it, applied.</summary>
    private NodeRef Apply(NodeRef node, ReadOnlySpan<LeafChange> changes, NodePosition position)
    {
        if (changes.IsEmpty) return node;
        if (node.IsInner)
        {
            ref readonly var old = ref Load(node, position);
            var split = CountLeft(changes, position.Depth);
            var left = Apply(old.Left, changes[..split], position.Left);
            var right = Apply(old.Right, changes[split..], position.Right);
            if (left == old.Left && right == old.Right) return node;
            if (old.IsStored) stalePages.Add(position.Id);
            Retire(node);
            return Join(left, right);
        }

        if (changes.Length == 1 && (node.IsEmpty || leaves[node.Index].KeyHash == changes[0].KeyHash)) return Replace(node, changes[0]);
        return Grow(node, changes, position);
    }

    /// <summary>Makes a subtree where there was a leaf or nothing.</summary>
    private NodeRef Grow(NodeRef node, ReadOnlySpan<LeafChange> changes, NodePosition position)
    {
        var split = CountLeft(changes, position.Depth);
        var isRight = node.IsLeaf && leaves[node.Index].KeyHash.Bit(position.Depth);
        var left = Apply(isRight ? NodeRef.Empty : node, changes[..split], position.Left);
        var right = Apply(isRight ? node : NodeRef.Empty, changes[split..], position.Right);
        return Join(left, right);
    }

    /// <summary>Puts a change where its own leaf is, or nothing.</summary>
    private NodeRef Replace(NodeRef node, in LeafChange change)
    {
        Hash256? hash = change.ValueHash is { } value ? HashPair(Jellyfish.LeafPrefix, change.KeyHash, value) : null;
        if (node.IsLeaf && leaves[node.Index].Hash == hash) return node;
        if (node.IsLeaf) Retire(node);
        return hash is null ? NodeRef.Empty : NodeRef.ToLeaf(leaves.Add(new LeafNode(hash.Value, change.KeyHash)));
    }

    /// <summary>The node above two subtrees. A lone leaf needs none: it moves up to where its key shares no prefix with another.</summary>
    private NodeRef Join(NodeRef left, NodeRef right)
    {
        if (left.IsEmpty && !right.IsInner) return right;
        if (right.IsEmpty && !left.IsInner) return left;
        var hash = HashPair(Jellyfish.InnerPrefix, HashOf(left), HashOf(right));
        var joined = new InnerNode(hash, left, right, LeavesOf(left) + LeavesOf(right), InnerNode.Unstored);
        return NodeRef.ToInner(inners.Add(joined));
    }

    /// <summary>Takes a node out of the latest version; older ones still use it.</summary>
    private void Retire(NodeRef node)
    {
        retired.Add(node);
        RetainedBytes += SizeOf(node);
    }

    private void Free(NodeRef node)
    {
        if (node.IsLeaf) leaves.Remove(node.Index);
        else inners.Remove(node.Index);
        RetainedBytes -= SizeOf(node);
    }

    private static int SizeOf(NodeRef retired) =>
        sizeof(int) + (retired.IsLeaf ? NodePool<LeafNode>.NodeSize : NodePool<InnerNode>.NodeSize);

    private Hash256 HashOf(NodeRef node) =>
        node.IsInner ? inners[node.Index].Hash : node.IsLeaf ? leaves[node.Index].Hash : Jellyfish.Placeholder;

    private long LeavesOf(NodeRef node) => node.IsInner ? inners[node.Index].Leaves : node.IsLeaf ? 1 : 0;

    /// <summary>How many of the sorted changes, equal in the bits before <paramref name="depth"/>, have a 0 there.</summary>
    internal static int CountLeft(ReadOnlySpan<LeafChange> changes, int depth)
    {
        var (low, high) = (0, changes.Length);
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (changes[middle].KeyHash.Bit(depth)) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    /// <summary>All hashing of the tree happens here.</summary>
    internal static Hash256 HashPair(ReadOnlySpan<byte> prefix, in Hash256 first, in Hash256 second)
    {
        Span<byte> preimage = stackalloc byte[prefix.Length + 2 * Hash256.Size];
        prefix.CopyTo(preimage);
        first.Bytes.CopyTo(preimage[prefix.Length..]);
        second.Bytes.CopyTo(preimage[(prefix.Length + Hash256.Size)..]);
        return Hash256.Of(preimage);
    }
}
