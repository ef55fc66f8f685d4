using System.Numerics;

namespace Vivim.Mls;

/// <summary>A node of a filtered direct path, with its child that is not on the path.</summary>
internal readonly record struct PathStep(int Node, int CopathChild);

/// <summary>
/// The public ratchet tree (RFC 9420 §4, §7). The tree of an epoch never changes: a commit works on a
/// <see cref="Clone"/>, which shares the nodes and the hashes of the subtrees that the commit does not touch.
/// </summary>
internal sealed class RatchetTree
{
    private Node?[] nodes;
    private byte[]?[] hashes;

    public RatchetTree(LeafNode creator)
        : this([creator], [null])
    {
    }

    private RatchetTree(Node?[] nodes, byte[]?[] hashes)
    {
        this.nodes = nodes;
        this.hashes = hashes;
    }

    /// <summary>The number of leaves, blank or not. It is a power of two.</summary>
    public int LeafCount => (nodes.Length + 1) / 2;

    /// <summary>All nodes by node index. A blank node is null.</summary>
    public IReadOnlyList<Node?> Nodes => nodes;

    /// <summary>The indices of the non-blank leaves.</summary>
    public IEnumerable<int> Members => Enumerable.Range(0, LeafCount).Where(leaf => FindLeaf(leaf) is not null);

    /// <summary>Reads a ratchet_tree extension (§12.4.3.3). <see cref="TreeValidator"/> checks its integrity.</summary>
    public static RatchetTree Read(ref TlsReader reader)
    {
        var listed = reader.ReadList((ref list) => list.ReadOptional(ReadNode), Limits.MaxNodes);
        if (listed is [] or [.., null]) throw new MlsException("a ratchet tree must end with a non-blank node");
        for (var index = 0; index < listed.Length; index++)
        {
            if (listed[index] is { } node && (node.Type == NodeType.Leaf) != TreeMath.IsLeaf(index))
                throw new MlsException($"node {index} of a ratchet tree has the wrong type");
        }

        Array.Resize(ref listed, (int)BitOperations.RoundUpToPowerOf2((uint)listed.Length + 1) - 1);
        return new RatchetTree(listed, new byte[listed.Length][]);
    }

    public void Write(TlsWriter writer)
    {
        var count = Array.FindLastIndex(nodes, node => node is not null) + 1;
        writer.WriteList(nodes.Take(count), node => writer.WriteOptional(node, WriteNode));

        void WriteNode(Node node)
        {
            writer.WriteByte((byte)node.Type);
            node.Write(writer);
        }
    }

    public RatchetTree Clone() => new([.. nodes], [.. hashes]);

    /// <summary>Returns null if the leaf is blank or outside the tree.</summary>
    public LeafNode? FindLeaf(int leaf) =>
        leaf >= 0 && leaf < LeafCount ? (LeafNode?)nodes[TreeMath.NodeOf(leaf)] : null;

    public LeafNode GetLeaf(int leaf) => FindLeaf(leaf) ?? throw new MlsException($"leaf {leaf} is not a member");

    public byte[] GetEncryptionKey(int node) =>
        nodes.ElementAtOrDefault(node)?.EncryptionKey ?? throw new MlsException($"node {node} is blank");

    public bool ContainsEncryptionKey(byte[] key) =>
        Array.Exists(nodes, node => node is not null && node.EncryptionKey.SequenceEqual(key));

    /// <summary>Puts a member in the leftmost blank leaf, and returns that leaf's index (§12.1.1).</summary>
    public int Add(LeafNode member)
    {
        var leaf = 0;
        while (FindLeaf(leaf) is not null) leaf++;
        if (leaf == LeafCount) Resize(2 * LeafCount);

        SetLeaf(leaf, member);
        foreach (var index in TreeMath.DirectPath(leaf, LeafCount))
        {
            if (nodes[index] is ParentNode parent)
                nodes[index] = parent with { UnmergedLeaves = [.. parent.UnmergedLeaves.Append(leaf).Order()] };
        }

        return leaf;
    }

    /// <summary>Replaces a leaf and blanks its direct path (§12.1.2).</summary>
    public void Update(int leaf, LeafNode member)
    {
        SetLeaf(leaf, member);
        BlankDirectPath(leaf);
    }

    /// <summary>Blanks a leaf and its direct path, and truncates the tree (§12.1.3).</summary>
    public void Remove(int leaf)
    {
        SetLeaf(leaf, null);
        BlankDirectPath(leaf);
        var lastMember = LeafCount - 1;
        while (lastMember > 0 && FindLeaf(lastMember) is null) lastMember--;
        Resize((int)BitOperations.RoundUpToPowerOf2((uint)lastMember + 1));
    }

    /// <summary>Sets a leaf, and keeps the nodes above it.</summary>
    public void SetLeaf(int leaf, LeafNode? member)
    {
        nodes[TreeMath.NodeOf(leaf)] = member;
        ForgetHashes(leaf);
    }

    /// <summary>Replaces a leaf's direct path, with one key for each node of the filtered direct path (§7.5).</summary>
    /// <returns>The parent hash that the new leaf must hold.</returns>
    public byte[] SetDirectPath(int leaf, IReadOnlyList<byte[]> encryptionKeys)
    {
        var path = GetFilteredDirectPath(leaf);
        if (path.Count != encryptionKeys.Count)
            throw new MlsException($"an update path has {encryptionKeys.Count} nodes instead of {path.Count}");

        BlankDirectPath(leaf);
        byte[] parentHash = [];
        for (var i = path.Count - 1; i >= 0; i--)
        {
            // The new node has no unmerged leaves, so the sibling's original tree hash is its present one.
            var parent = new ParentNode(encryptionKeys[i], parentHash, UnmergedLeaves: []);
            nodes[path[i].Node] = parent;
            parentHash = parent.ComputeParentHash(Hash(path[i].CopathChild));
        }

        return parentHash;
    }

    /// <summary>A leaf's direct path without the nodes whose copath child has an empty resolution (§4.1.2).</summary>
    public List<PathStep> GetFilteredDirectPath(int leaf)
    {
        var path = new List<PathStep>();
        var child = TreeMath.NodeOf(leaf);
        foreach (var parent in TreeMath.DirectPath(leaf, LeafCount))
        {
            var copathChild = TreeMath.Sibling(child);
            if (Resolve(copathChild).Any()) path.Add(new PathStep(parent, copathChild));
            child = parent;
        }

        return path;
    }

    /// <summary>A node's resolution: the nodes whose keys together reach every member below it (§4.1.1).</summary>
    public IEnumerable<int> Resolve(int node)
    {
        var pending = new Stack<int>([node]);
        while (pending.TryPop(out var index))
        {
            if (nodes[index] is not null) yield return index;
            if (nodes[index] is ParentNode parent)
            {
                foreach (var leaf in parent.UnmergedLeaves) yield return TreeMath.NodeOf(leaf);
            }
            else if (!TreeMath.IsLeaf(index))
            {
                pending.Push(TreeMath.Right(index));
                pending.Push(TreeMath.Left(index));
            }
        }
    }

    /// <summary>The tree hash of the root.</summary>
    public byte[] Hash() => Hash(TreeMath.Root(LeafCount));

    /// <summary>The tree hash of a node (§7.8).</summary>
    public byte[] Hash(int node) => hashes[node] ??= ComputeHash(node, nodes[node], Hash);

    /// <summary>The tree hash that a node had before some leaves were added (§7.9).</summary>
    public byte[] HashWithout(int node, int[] addedLeaves)
    {
        var excluded = Array.FindAll(addedLeaves, leaf => TreeMath.Covers(node, leaf));
        if (excluded.Length == 0) return Hash(node);

        var original = nodes[node] is ParentNode parent
            ? parent with { UnmergedLeaves = [.. parent.UnmergedLeaves.Except(excluded)] }
            : null;
        return ComputeHash(node, original, child => HashWithout(child, excluded));
    }

    private static byte[] ComputeHash(int index, Node? node, Func<int, byte[]> hashChild)
    {
        var input = new TlsWriter();
        if (TreeMath.IsLeaf(index))
        {
            input.WriteByte((byte)NodeType.Leaf);
            input.WriteIndex(TreeMath.LeafOf(index));
            input.WriteOptional(node, leaf => leaf.Write(input));
        }
        else
        {
            input.WriteByte((byte)NodeType.Parent);
            input.WriteOptional(node, parent => parent.Write(input));
            input.WriteOpaque(hashChild(TreeMath.Left(index)));
            input.WriteOpaque(hashChild(TreeMath.Right(index)));
        }

        return CipherSuite.Hash(input.Written);
    }

    private static Node ReadNode(ref TlsReader reader) => (NodeType)reader.ReadByte() switch
    {
        NodeType.Leaf => LeafNode.Read(ref reader),
        NodeType.Parent => ParentNode.Read(ref reader),
        var type => throw new MlsException($"unknown node type {type}"),
    };

    private void BlankDirectPath(int leaf)
    {
        foreach (var index in TreeMath.DirectPath(leaf, LeafCount))
        {
            nodes[index] = null;
        }

        ForgetHashes(leaf);
    }

    private void ForgetHashes(int leaf)
    {
        foreach (var index in TreeMath.DirectPath(leaf, LeafCount).Prepend(TreeMath.NodeOf(leaf)))
        {
            hashes[index] = null;
        }
    }

    /// <summary>A node keeps its index when the tree grows or shrinks, so the cached hashes stay valid.</summary>
    private void Resize(int leafCount)
    {
        Array.Resize(ref nodes, TreeMath.NodeCount(leafCount));
        Array.Resize(ref hashes, nodes.Length);
    }
}
