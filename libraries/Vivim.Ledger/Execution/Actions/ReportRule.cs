using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person reports a post or a person. A report is only an event, which labelers subscribe to.</summary>
internal sealed class ReportRule : ActionRule<ReportAction>
{
    protected override ReceiptCode Execute(ReportAction action, Transaction transaction, BlockEffects block)
    {
        if (block.State.OwnerOf(action.Target) is not { } owner) return ReceiptCode.TargetUnknown;
        block.Emit(LedgerEventType.Reported, transaction.Sender, owner, transaction.Id, new(action.Target, (ulong)action.Reason, 0));
        return ReceiptCode.Ok;
    }
}
