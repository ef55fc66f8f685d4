using Vivim.Protocol;

namespace Vivim.Ledger.State;

/// <summary>Points to nothing, an inner node or a leaf.</summary>
internal readonly record struct NodeRef
{
    private readonly int code;

    private NodeRef(int code) => this.code = code;

    public static NodeRef Empty => default;

    public static NodeRef ToInner(int index) => new(index + 1);

    public static NodeRef ToLeaf(int index) => new(~index);

    public bool IsEmpty => code == 0;

    public bool IsInner => code > 0;

    public bool IsLeaf => code < 0;

    /// <summary>The place in the pool of its kind; meaningless when empty.</summary>
    public int Index => IsLeaf ? ~code : code - 1;
}

/// <summary>A node above two leaves or more; one of its subtrees may be empty.</summary>
/// <param name="Leaves">How many leaves are below it.</param>
/// <param name="StoredAt">The version at which it became the top of a stored page, or <see cref="Unstored"/>.</param>
internal readonly record struct InnerNode(Hash256 Hash, NodeRef Left, NodeRef Right, long Leaves, ulong StoredAt)
{
    /// <summary>Above every version.</summary>
    public const ulong Unstored = ulong.MaxValue;

    /// <summary>Whether it is the top of a stored page.</summary>
    public bool IsStored => StoredAt != Unstored;

    /// <summary>Whether it stands for a page that is not in memory.</summary>
    public bool IsStub => Left.IsEmpty && Right.IsEmpty;

    public static InnerNode Stub(in Hash256 hash, long leaves) =>
        new(hash, NodeRef.Empty, NodeRef.Empty, leaves, StoredAt: 0);
}

/// <summary>A node's place in the tree. Its id is 1 for the root, and 2n and 2n + 1 for the children of n.</summary>
/// <param name="Id">Meaningful only where <see cref="CanStartPage"/>.</param>
internal readonly record struct NodePosition(long Id, int Depth)
{
    public static NodePosition Root => new(StateTree.RootPage, 0);

    /// <summary>Deeper nodes stay in the page above them, because their ids would overflow.</summary>
    public bool CanStartPage => Depth < 63;

    public NodePosition Left => Child(isRight: false);

    public NodePosition Right => Child(isRight: true);

    public NodePosition Child(bool isRight) => new((Id << 1) | (isRight ? 1L : 0L), Depth + 1);
}

internal readonly record struct LeafNode(Hash256 Hash, Hash256 KeyHash);

/// <summary>The tree as it was at one version, and the nodes of earlier ones that this one no longer uses.</summary>
internal readonly record struct Snapshot(ulong Version, NodeRef Root, NodeRef[] Retired);
