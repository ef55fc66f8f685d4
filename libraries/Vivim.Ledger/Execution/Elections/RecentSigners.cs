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
    private const ulong WindowSlots = 10;

    /// <summary>Adds the signers of a block's parent. Windows are aligned so that an election sees a whole one.</summary>
    /// <returns>The scheduled validators that have signed in this window.</returns>
    public static HashSet<PublicKey> Record(BlockEffects block)
    {
        var parameters = block.AllParameters.Governance;
        var slotsLeft = parameters.GetLastSlot(block.Epoch) - block.Slot + 1;
        var opensWindow = block.ClosesSlot && slotsLeft % Math.Min(WindowSlots, parameters.EpochHeights) == 0;

        var before = block.State.ReadKeys(StakeKey.RecentSigners);
        var signers = block.ParentSigners.Select(validator => validator.Key).ToHashSet();
        if (!opensWindow) signers.UnionWith(before);
        signers.IntersectWith(block.Scheduled.List().Select(validator => validator.Key));

        if (!signers.SetEquals(before)) block.State.WriteKeys(StakeKey.RecentSigners, [.. signers.Order()]);
        return signers;
    }

    /// <summary>Whether no other scheduled validator has signed lately. No cap could help a set of absent keys.</summary>
    public static bool IsLast(PublicKey key, BlockEffects block) =>
        block is { Rules.CapsAbsentKeys: true, Miner: null, Height: > 1, Policy: not Protocol.V1.VotingPower.Authority }
        && !block.ParentSigners.Select(validator => validator.Key)
            .Concat(block.State.ReadKeys(StakeKey.RecentSigners))
            .Any(signer => signer != key && block.Scheduled.IndexOf(signer) >= 0);

    /// <summary>Deletes the record, which would be stale by the time of another switch.</summary>
    public static void Forget(BlockEffects block)
    {
        if (block.State.Get(StakeKey.RecentSigners) is not null) block.State.Set(StakeKey.RecentSigners, null);
    }
}
