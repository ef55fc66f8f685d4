using System.Collections.Immutable;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;

namespace Vivim.Ledger.Execution;

/// <summary>What a mined chain adds to its last final block.</summary>
/// <param name="Roots">The roots after the last heights, oldest first. The blocks above the tip must carry them.</param>
public sealed record MinedTip(WorkRules Rules, Checkpoint Checkpoint, ImmutableList<ExecutedRoots> Roots)
{
    /// <summary>
    /// The headers that made the block final. They are not stored, so a node that has just started has none.
    /// </summary>
    public IReadOnlyList<BlockHeader> Successors { get; init; } = [];

    /// <summary>
    /// The roots that a header above the tip must carry, or null until the ledger has executed their height.
    /// </summary>
    public ExecutedRoots? FindRoots(ulong headerHeight)
    {
        var height = Rules.GetRootHeight(headerHeight);
        return height > Checkpoint.Height ? null : Roots[^(int)(Checkpoint.Height - height + 1)];
    }
}
