using Vivim.Ledger.Execution.Actions;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>The authorities of a chain without tokens decide once who gets them.</summary>
internal sealed class ApproveAllocationRule : ActionRule<ApproveAllocationAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        if (base.Check(transaction, sender, terms) is { } refusal) return refusal;
        var problem = ParameterRegistry.Validate(((ApproveAllocationAction)transaction.Action).Allocation);
        return problem is null ? null : new Refusal(RefusalReason.ParameterInvalid, problem);
    }

    protected override ReceiptCode Execute(ApproveAllocationAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var allocation = action.Allocation;
        if (TreasuryRecord.Read(state) is not null) return ReceiptCode.AlreadyAllocated;
        if (!allocation.Payments.All(payment => state.CanReceive(payment.Recipient))) return ReceiptCode.PersonUnknown;

        var sender = transaction.Sender;
        var detail = new EventDetail(allocation.Hash, (ulong)allocation.Supply, 0);
        var hash = detail.Target.ToArray();
        state.Set(GovernanceKey.AllocationApproval(sender.Key), hash);
        block.Emit(LedgerEventType.AllocationApproved, sender, sender, transaction.Id, detail);

        var power = block.Authorities.SumPower(
            key => state.Get(GovernanceKey.AllocationApproval(key)).AsSpan().SequenceEqual(hash));
        if (!block.Authorities.IsQuorum(power)) return ReceiptCode.Ok;
        state.Allocate(allocation);
        block.Emit(LedgerEventType.TokensAllocated, sender, sender, transaction.Id, detail);
        return ReceiptCode.Ok;
    }
}
