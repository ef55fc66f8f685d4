using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.State;
using Vivim.Protocol.Governance;
using ProposalStage = Vivim.Protocol.V1.ProposalStage;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>That the chain is heading for its next rules-version. No rule reads this; it is for warnings.</summary>
/// <param name="ProposalId">0 if the authorities activate the version directly.</param>
/// <param name="Height">The earliest height under the new rules, or 0 until the proposal is executed.</param>
public sealed record ComingRules(ulong ProposalId, ulong Height)
{
    /// <summary>Returns the earliest decision, or else a proposal that is passing, or null.</summary>
    internal static ComingRules? Read(IStateReader state, uint nextVersion)
    {
        var direct = ExecutionRules.NextActivation(state) is { } activation ? new ComingRules(0, activation) : null;
        if (UpgradePlan.Read(state) is { } plan)
        {
            var pace = Pace.Read(state);
            var height = plan.Slot + Math.Max(pace.Height - pace.Slot, 1) - 1;
            if (direct is null || height < direct.Height) return new ComingRules(plan.ProposalId, height);
        }

        return direct ?? ProposalIndex.Read(state).Open
            .Select(open => ProposalRecord.Require(state, open.Id))
            .Where(proposal => proposal.Tally.NeedsSupermajority && proposal.Outlook == ProposalStage.Queued)
            .Where(proposal => proposal.ReadAction(state) is GovernanceAction.Upgrade upgrade && upgrade.Version == nextVersion)
            .Select(proposal => new ComingRules(proposal.Id, 0))
            .FirstOrDefault();
    }
}
