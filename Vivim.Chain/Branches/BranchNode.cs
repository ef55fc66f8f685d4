using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Branches;

/// <summary>A block in a <see cref="BranchTree"/>, whose header has been verified against its parent.</summary>
/// <param name="header">Null for the genesis.</param>
/// <param name="tieBreaker">Of two blocks with the same total work, the one with the lower value wins.</param>
internal sealed class BranchNode(Checkpoint checkpoint, BlockHeader? header, Hash256 tieBreaker)
{
    public Checkpoint Checkpoint => checkpoint;

    public ulong Height => checkpoint.Height;

    public BlockHeader? Header => header;

    /// <summary>Null for the root.</summary>
    public BranchNode? Parent { get; set; }

    public List<BranchNode> Children { get; } = [];

    /// <summary>Null until the body has come, and for a root that was final when the node started.</summary>
    public BranchBlock? Body { get; set; }

    /// <summary>Whether this block and all its ancestors have their bodies.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Whether it has left the tree.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Until this tick, no further peer is asked for the body.</summary>
    public int AskedUntilTick { get; set; }

    private Hash256 TieBreaker => tieBreaker;

    public bool Outweighs(BranchNode other) => checkpoint.TotalWork == other.Checkpoint.TotalWork
        ? tieBreaker < other.TieBreaker
        : checkpoint.TotalWork > other.Checkpoint.TotalWork;

    /// <summary>The blocks from the root's child up to this one.</summary>
    public List<BranchNode> ListPath()
    {
        var path = new List<BranchNode>();
        for (var node = this; node.Parent is { } parent; node = parent) path.Add(node);
        path.Reverse();
        return path;
    }
}
