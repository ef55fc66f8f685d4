using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An authority proposes another power for a validator, and so approves it. A change takes effect two heights later.</summary>
internal sealed class ProposeValidatorChangeRule : ActionRule<ProposeValidatorChangeAction>
{
    protected override ReceiptCode Execute(ProposeValidatorChangeAction action, Transaction transaction, BlockEffects block)
    {
        if (block.Change(action.Validator, action.Power) is not { } changed) return ReceiptCode.ChangeImpossible;
        var authority = transaction.Sender.Key;
        var detail = new EventDetail(transaction.Id, action.Power, 0);
        block.Emit(LedgerEventType.ValidatorChangeProposed, transaction.Sender, Did.OfKey(action.Validator), transaction.Id, detail);
        var proposal = new ValidatorProposal(transaction.Id, action.Validator, action.Power, block.Height, [authority]);
        block.RememberSlot();
        return Settle(proposal, authority, changed, transaction, block);
    }

    /// <summary>Makes the change where enough have approved, else keeps the proposal.</summary>
    internal static ReceiptCode Settle(
        ValidatorProposal proposal, PublicKey proposer, ValidatorSet changed, Transaction transaction, BlockEffects block)
    {
        if (block.Policy == VotingPower.Stake) return ReceiptCode.ElectedByStake;
        var key = StateKey.Proposal(proposer);
        ulong power = 0;
        foreach (var approval in proposal.Approvals) power += block.Authorities[block.Authorities.IndexOf(approval)].Power;
        if (!block.Authorities.IsQuorum(power))
        {
            block.State.Set(key, proposal.ToBytes());
            return ReceiptCode.Ok;
        }

        if (!block.HasRoomForSet) return ReceiptCode.ChangeImpossible;
        if (block.State.Get(key) is not null) block.State.Set(key, null);
        if (proposal.Power > 0 && block.State.Get(StateKey.Jail(proposal.Validator)) is not null)
            block.State.Set(StateKey.Jail(proposal.Validator), null);
        block.Schedule(changed);
        var detail = new EventDetail(proposal.Id, proposal.Power, block.Height + 2);
        block.Emit(LedgerEventType.ValidatorSetChanged, transaction.Sender, Did.OfKey(proposal.Validator), transaction.Id, detail);
        return ReceiptCode.Ok;
    }
}
