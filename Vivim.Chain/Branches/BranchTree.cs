using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Branches;

/// <summary>
/// The blocks that are not final yet, as a tree on the last final one. It is bounded, and knows the heaviest.
/// </summary>
internal sealed class BranchTree
{
    public const int MaxBranches = 64;

    /// <summary>Room for two full answers of headers on each of two branches.</summary>
    public const int MaxBlocks = 8_192;

    private readonly Dictionary<Hash256, BranchNode> nodes = [];
    private readonly Hash256 secret;
    private List<BranchNode> branch = [];

    /// <param name="secret">Decides ties, so that a selfish miner cannot know which nodes will take its block.</param>
    public BranchTree(Checkpoint root, BlockHeader? header, Hash256 secret)
    {
        this.secret = secret;
        Root = CreateNode(root, header);
        Root.IsComplete = true;
    }

    public BranchNode Root { get; private set; }

    /// <summary>The heaviest complete block.</summary>
    public BranchNode Best => branch.Count == 0 ? Root : branch[^1];

    /// <summary>The blocks from the root's child up to <see cref="Best"/>.</summary>
    public IReadOnlyList<BranchNode> Branch => branch;

    public int Count => nodes.Count;

    public BranchNode? Find(in Hash256 id) => nodes.GetValueOrDefault(id);

    /// <summary>Whether a block is the root, or on the way to <see cref="Best"/>.</summary>
    public bool IsOnBranch(BranchNode node) =>
        node == Root || (node.Height > Root.Height && node.Height <= Best.Height && At(node.Height) == node);

    /// <summary>The block of the best branch at a height from the root's to that of <see cref="Best"/>.</summary>
    public BranchNode At(ulong height) => height == Root.Height ? Root : branch[(int)(height - Root.Height - 1)];

    public List<BranchNode> ListAt(ulong height) => [.. nodes.Values.Where(node => node.Height == height)];

    /// <summary>Adds a verified header whose parent is in the tree. Returns its block, which may have been there.</summary>
    public BranchNode Add(Checkpoint checkpoint, BlockHeader header)
    {
        if (Find(checkpoint.BlockId) is { } known) return known;
        var node = CreateNode(checkpoint, header);
        node.Parent = Invariant.Present(Find(header.Parent), "the tree holds no orphan");
        node.Parent.Children.Add(node);
        return node;
    }

    /// <summary>Gives a block its valid body. That may complete its descendants too.</summary>
    public void SetBody(BranchNode node, Block block)
    {
        node.Body = new BranchBlock(node.Checkpoint, block);
        if (node.Parent is not { IsComplete: true }) return;

        var best = Best;
        var completed = new Stack<BranchNode>([node]);
        while (completed.TryPop(out var next))
        {
            next.IsComplete = true;
            if (next.Outweighs(best)) best = next;
            foreach (var child in next.Children.Where(child => child.Body is not null)) completed.Push(child);
        }

        if (best.Parent == Best) branch.Add(best);
        else if (best != Best) branch = best.ListPath();
    }

    /// <summary>Removes a block other than the root, with all its descendants.</summary>
    public void Remove(BranchNode node)
    {
        node.Parent?.Children.Remove(node);
        var removed = new Stack<BranchNode>([node]);
        while (removed.TryPop(out var next))
        {
            next.IsRemoved = true;
            nodes.Remove(next.Checkpoint.BlockId);
            foreach (var child in next.Children) removed.Push(child);
        }

        if (!Best.IsRemoved) return;
        var complete = nodes.Values.Where(other => other.IsComplete);
        branch = complete.Aggregate((best, other) => other.Outweighs(best) ? other : best).ListPath();
    }

    /// <summary>Makes the first block of the best branch the root, and removes all that does not build on it.</summary>
    public void Advance()
    {
        var next = branch[0];
        var former = Root;
        branch.RemoveAt(0);
        former.Children.Remove(next);
        next.Parent = null;
        Root = next;
        Remove(former);
    }

    /// <summary>Removes the lightest branches while there are too many, or too many blocks. It spares the best.</summary>
    public void Trim()
    {
        var leaves = nodes.Values.Where(node => node.Children.Count == 0 && node != Best)
            .OrderBy(node => node.Checkpoint.TotalWork)
            .ThenBy(node => node.Checkpoint.BlockId)
            .ToList();
        for (var i = 0; i < leaves.Count && (leaves.Count - i >= MaxBranches || Count > MaxBlocks); i++)
        {
            var first = leaves[i];
            while (first.Parent is { Children.Count: 1 } parent && !IsOnBranch(parent)) first = parent;
            Remove(first);
        }
    }

    private BranchNode CreateNode(Checkpoint checkpoint, BlockHeader? header)
    {
        var node = new BranchNode(checkpoint, header, Hash256.Of([.. secret.Bytes, .. checkpoint.BlockId.Bytes]));
        nodes.Add(checkpoint.BlockId, node);
        return node;
    }
}
