using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>An upgrade that has passed. It waits for its slot, and for the validators' signals.</summary>
/// <param name="Slot">The first slot under the new rules.</param>
/// <param name="Postponements">How often that slot has moved by an epoch.</param>
public sealed record UpgradePlan(ulong ProposalId, uint Version, ulong Slot, uint Postponements = 0)
{
    private const uint MaxPostponements = 8;

    /// <summary>Returns null if no upgrade is planned.</summary>
    public static UpgradePlan? Read(IStateReader state)
    {
        var reader = new CanonicalReader(state.Get(GovernanceKey.Upgrade));
        return reader.Remaining == 0 ? null : new UpgradePlan(reader.U64(), reader.U32(), reader.U64(), reader.U32());
    }

    /// <summary>Three quarters of the power, so that a quorum goes on even if all other validators stop.</summary>
    public static ulong GetNeededPower(ValidatorSet validators) => ((3 * validators.TotalPower) + 3) / 4;

    /// <summary>Whether a validator has said that it has this version.</summary>
    public bool IsSignalledBy(IStateReader state, in PublicKey validator) =>
        state.Get(GovernanceKey.Signal(validator)) is { } bytes && new CanonicalReader(bytes).U32() == Version;

    /// <summary>
    /// Decides at the end of the last block before the planned slot. That block runs under the old rules, so a
    /// program without the new ones executes it alike.
    /// </summary>
    internal static void Finish(BlockEffects block)
    {
        if (Read(block.State) is not { } plan) return;
        if (plan.Version <= block.Rules.Version)
        {
            // The authorities have activated the version directly.
            block.State.Set(GovernanceKey.Upgrade, null);
        }
        else if (block.ClosesSlot && plan.Slot == block.NextSlot)
        {
            var power = block.NextAuthorities.SumPower(key => plan.IsSignalledBy(block.State, key));
            if (power >= GetNeededPower(block.NextAuthorities)) plan.Activate(block);
            else plan.Postpone(block);
        }
    }

    internal void Write(WriteSet state) => state.Set(
        GovernanceKey.Upgrade, new CanonicalWriter(24).U64(ProposalId).U32(Version).U64(Slot).U32(Postponements).ToArray());

    private void Activate(BlockEffects block)
    {
        block.State.Set(StateKey.RulesVersion, new CanonicalWriter(4).U32(Version).ToArray());
        block.State.Set(GovernanceKey.Upgrade, null);

        // The authorities' own height for this version would otherwise activate the version after it.
        block.State.Set(StateKey.Activation, null);
        block.Emit(LedgerEventType.Upgraded, ProposalRecord.Require(block.State, ProposalId), Version, block.Height + 1);
    }

    private void Postpone(BlockEffects block)
    {
        var isDropped = Postponements == MaxPostponements;
        var slot = Slot + block.AllParameters.Governance.EpochHeights;
        var height = isDropped ? 0 : block.GetEarliestHeight(slot);
        if (isDropped) block.State.Set(GovernanceKey.Upgrade, null);
        else (this with { Slot = slot, Postponements = Postponements + 1 }).Write(block.State);
        block.Emit(LedgerEventType.UpgradePostponed, ProposalRecord.Require(block.State, ProposalId), Version, height);
    }
}
