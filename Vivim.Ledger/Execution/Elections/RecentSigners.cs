using Vivim.Ledger.Execution.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>
/// The keys in the certificates of the current window, those of empty blocks included. The state holds a set and no counts,
/// so an idle chain's state rests while the same keys sign.
/// </summary>
internal static class RecentSigners
{
    private const ulong WindowHeights = 10;

    /// <summary>Adds the signers of a block's parent. Windows are aligned so that an election sees a whole one.</summary>
    /// <returns>The scheduled validators that have signed in this window.</returns>
    public static HashSet<PublicKey> Record(BlockEffects block)
    {
        var parameters = block.AllParameters.Governance;
        var heightsLeft = parameters.GetLastHeight(block.Epoch) - block.Height + 1;
        var opensWindow = heightsLeft % Math.Min(WindowHeights, parameters.EpochHeights) == 0;

        var before = block.State.ReadKeys(StakeKey.RecentSigners);
        var signers = block.ParentSigners.Select(validator => validator.Key).ToHashSet();
        if (!opensWindow) signers.UnionWith(before);
        signers.IntersectWith(block.Scheduled.List().Select(validator => validator.Key));

        if (!signers.SetEquals(before)) block.State.WriteKeys(StakeKey.RecentSigners, [.. signers.Order()]);
        return signers;
    }

    /// <summary>Deletes the record, which would be stale by the time of another switch.</summary>
    public static void Forget(BlockEffects block)
    {
        if (block.State.Get(StakeKey.RecentSigners) is not null) block.State.Set(StakeKey.RecentSigners, null);
    }
}
