using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A labeler negates its own label.</summary>
internal sealed class UnlabelRule : ActionRule<UnlabelAction>
{
    protected override ReceiptCode Execute(UnlabelAction action, Transaction transaction, BlockEffects block)
    {
        if (block.State.OwnerOf(action.Target) is not { } owner) return ReceiptCode.TargetUnknown;
        var slot = SocialKey.SlotOf(action.Value);
        var key = SocialKey.Label(action.Target, transaction.Sender, slot);
        if (block.State.Get(key) is null) return ReceiptCode.LabelUnknown;
        block.State.Set(key, null);
        block.Emit(LedgerEventType.Unlabeled, transaction.Sender, owner, transaction.Id, new(action.Target, slot, 0));
        return ReceiptCode.Ok;
    }
}
