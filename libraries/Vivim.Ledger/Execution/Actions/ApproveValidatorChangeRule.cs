using Vivim.Ledger.Execution.Slots;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An authority approves another one's proposal.</summary>
internal sealed class ApproveValidatorChangeRule : ActionRule<ApproveValidatorChangeAction>
{
    protected override ReceiptCode Execute(ApproveValidatorChangeAction action, Transaction transaction, BlockEffects block)
    {
        var authority = transaction.Sender.Key;
        if (block.State.Get(StateKey.Proposal(action.Proposer)) is not { } bytes) return ReceiptCode.ProposalUnknown;
        var proposal = ValidatorProposal.FromBytes(bytes);
        var lastSlot = Pace.RecallSlot(block.State, proposal.ProposalHeight) + ValidatorProposal.LifetimeSlots;
        if (proposal.Id != action.ProposalId || block.Slot > lastSlot) return ReceiptCode.ProposalUnknown;
        if (proposal.Approvals.Contains(authority)) return ReceiptCode.AlreadyApproved;
        if (block.Change(proposal.Validator, proposal.Power) is not { } changed) return ReceiptCode.ChangeImpossible;
        var detail = new EventDetail(proposal.Id, proposal.Power, 0);
        block.Emit(LedgerEventType.ValidatorChangeApproved, transaction.Sender, Did.OfKey(proposal.Validator), transaction.Id, detail);

        // Those who are no authorities any more do not count, and need no place.
        PublicKey[] approvals = [.. proposal.Approvals.Where(key => block.Authorities.IndexOf(key) >= 0).Append(authority).Order()];
        return ProposeValidatorChangeRule.Settle(proposal with { Approvals = approvals }, action.Proposer, changed, transaction, block);
    }
}
