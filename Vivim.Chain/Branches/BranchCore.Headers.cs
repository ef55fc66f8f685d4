using Vivim.Chain.Drops;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Branches;

// Verifies peers' headers. A header enters the tree only on a branch that is at least as heavy as the best one.
public sealed partial class BranchCore
{
    private DropReason? OnHead(BranchPeer peer, BlockHeader header)
    {
        if (!WorkRules.HasWork(header))
        {
            Blame(peer, $"the header of height {header.Height} lacks its work");
            return DropReason.NoWork;
        }

        if (tree.Find(header.Id) is { } known)
        {
            peer.Best = known;
            return null;
        }

        // An orphan is not kept. If it claims more work, the peer is asked for the headers that lead to it.
        return tree.Find(header.Parent) is { } parent
            ? Walk(peer, new HeaderScan(parent.Checkpoint), [header], out _)
            : DropReason.UnknownParent;
    }

    private DropReason? OnHeaders(BranchPeer peer, IReadOnlyList<BlockHeader> headers, BranchRequest request)
    {
        if (headers.Count == 0 || FindStart(peer, headers[0]) is not { } start)
        {
            Miss(peer, request);
            return DropReason.UnknownParent;
        }

        peer.Request = null;
        var shownBefore = peer.ShownWork;
        var reason = Walk(peer, start, headers, out var reached);
        if (peer.IgnoredUntilTick > ticks) return reason;

        var isPartOfMore = headers.Count == WorkMessage.MaxHeaders && reason is null && reached.TotalWork > shownBefore;
        if (isPartOfMore || reached.TotalWork >= request.ClaimedWork) peer.Misses = 0;
        else if (reason != DropReason.FutureTime) Miss(peer, request);
        else peer.RestsUntilTick = ticks + AnswerTicks;
        return reason;
    }

    /// <summary>
    /// Finds the parent of an answer's first header: in the tree, in the peer's scan, or among the final blocks.
    /// </summary>
    private HeaderScan? FindStart(BranchPeer peer, BlockHeader first)
    {
        if (tree.Find(first.Parent) is { } node) return new HeaderScan(node.Checkpoint);
        if (peer.Scan is { Fork: not null } scan && scan.Reached.BlockId == first.Parent) return scan;
        if (first.Height == 0 || first.Height > tree.Root.Height) return null;
        var parent = GetFinal(first.Height - 1);
        return parent.BlockId == first.Parent ? new HeaderScan(parent) : null;
    }

    /// <summary>
    /// Verifies headers up to the first whose time is too far ahead. The peer's next announcement retries it.
    /// </summary>
    /// <param name="reached">The last verified header.</param>
    private DropReason? Walk(BranchPeer peer, HeaderScan scan, IReadOnlyList<BlockHeader> headers, out Checkpoint reached)
    {
        var aboveRoot = new List<(Checkpoint Checkpoint, BlockHeader Header)>();
        var fork = scan.Fork;
        DropReason? reason = null;
        reached = scan.Reached;
        foreach (var header in headers)
        {
            if (!rules.TryExtend(reached, header, out var next, out var problem)) return Refuse(peer, header, problem);
            if (choices.Rejected.Contains(next.BlockId))
            {
                peer.Ignore(ticks + IgnoreTicks);
                return DropReason.RejectedBranch;
            }

            if (header.TimeMs > nowMs + rules.Parameters.MaxDriftMs)
            {
                reason = DropReason.FutureTime;
                break;
            }

            fork ??= FindFork(reached, next);
            if (fork is null && next.Height > tree.Root.Height)
            {
                if (ValidateRoots(header) is { } wrongRoot) return Refuse(peer, header, wrongRoot);
                aboveRoot.Add((next, header));
            }

            reached = next;
        }

        peer.Scan = fork is not null || reached.Height < tree.Root.Height ? new HeaderScan(reached, fork) : null;
        if (aboveRoot.Count == 0) return reason;
        if (tree.Find(reached.BlockId) is { } known)
        {
            peer.Best = known;
            return reason;
        }

        if (reached.TotalWork < tree.Best.Checkpoint.TotalWork) return reason ?? DropReason.LighterBranch;

        foreach (var (checkpoint, header) in aboveRoot) peer.Best = AddHeader(checkpoint, header);
        tree.Trim();
        return reason;
    }

    private DeepFork? FindFork(Checkpoint parent, Checkpoint next)
    {
        if (next.Height > tree.Root.Height) return null;
        var own = GetFinal(next.Height).BlockId;
        return own == next.BlockId ? null : new DeepFork(parent, own, next.BlockId);
    }

    private DropReason Refuse(BranchPeer peer, BlockHeader header, string problem)
    {
        Blame(peer, problem);
        return WorkRules.HasWork(header) ? DropReason.WrongBlock : DropReason.NoWork;
    }

    /// <summary>A node that is behind on its own branch catches up first, because that may be the heavier one.</summary>
    private void OpenConflictIfOutweighed()
    {
        if (head != tree.Best || peers.All.Any(peer => peer.Best?.Outweighs(tree.Best) is true)) return;
        var heaviest = peers.All.Select(peer => peer.Scan).OfType<HeaderScan>().Where(scan => scan.Fork is not null)
            .MaxBy(scan => scan.Reached.TotalWork);
        if (heaviest is not (var rival, { } fork) || rival.TotalWork <= tree.Best.Checkpoint.TotalWork) return;

        var conflict = new FinalityConflict(fork.Common, fork.OwnFirst, fork.RivalFirst, tree.Best.Checkpoint, rival);
        Save(choices with { Stage = ConflictStage.Open, Conflict = conflict });
    }
}
