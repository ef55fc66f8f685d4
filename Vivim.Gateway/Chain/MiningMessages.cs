using System.Globalization;
using Vivim.Chain.Branches;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Mining;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>A mined chain's own types as API messages.</summary>
internal static class MiningMessages
{
    public static V1.MinedBlock ToMessage(this Checkpoint block) => new()
    {
        Height = block.Height,
        BlockId = block.BlockId.ToString(),
        TimeMs = block.TimeMs,
        TotalWork = block.TotalWork.ToString(CultureInfo.InvariantCulture),
    };

    public static V1.WatchHeadsResponse ToMessage(this HeadMove move) => new()
    {
        Head = move.Head.ToMessage(),
        FinalHeight = move.FinalHeight,
        Reorganisation = move.Reorg is { } reorg
            ? new() { From = reorg.From.ToMessage(), Common = reorg.Common.ToMessage() }
            : null,
    };

    /// <returns>Null if there has been no conflict.</returns>
    public static V1.BranchConflict? ToMessage(this BranchChoices choices) => choices.Conflict is not { } conflict ? null : new()
    {
        Stage = UpperSnakeCase.Of($"{choices.Stage}"),
        Common = conflict.Common.ToMessage(),
        Own = conflict.Own.ToMessage(),
        Rival = conflict.Rival.ToMessage(),
    };

    public static V1.MiningStatus ToMessage(this BranchView view)
    {
        var rules = view.Mined.Rules;
        return new V1.MiningStatus
        {
            Head = view.Head.ToMessage(),
            FinalityDepth = rules.Parameters.FinalityDepth,
            NextWork = WorkTarget.GetWork(rules.GetTarget(view.Head)).ToString(CultureInfo.InvariantCulture),
            IntervalMs = rules.Parameters.IntervalMs,
            // The ledger executes a block after every new head, which is no news.
            Pause = view.Pause is null or MiningPause.Executing ? "" : UpperSnakeCase.Of($"{view.Pause}"),
            Conflict = view.Choices.ToMessage(),
        };
    }

    /// <returns>Null if no block of the branch has the transaction.</returns>
    public static V1.Inclusion? FindInclusion(this BranchView view, Hash256 id) => view.FindBlockOf(id) is not { } block ? null : new()
    {
        Block = block.Checkpoint.ToMessage(),
        Depth = (uint)(view.Head.Height - block.Checkpoint.Height),
        FinalityDepth = view.Mined.Rules.Parameters.FinalityDepth,
    };
}
