using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>Anybody may label. Each operator chooses whose labels count.</summary>
internal sealed class LabelRule : ActionRule<LabelAction>
{
    protected override ReceiptCode Execute(LabelAction action, Transaction transaction, BlockEffects block)
    {
        if (block.State.OwnerOf(action.Target) is not { } owner) return ReceiptCode.TargetUnknown;
        var slot = SocialKey.SlotOf(action.Value);
        var key = SocialKey.Label(action.Target, transaction.Sender, slot);
        if (block.State.Get(key) is not null) return ReceiptCode.AlreadyLabeled;
        block.State.Set(key, new LabelRecord(action.Value, action.Reason, action.Evidence, action.PolicyVersion, Appeal: "").ToBytes());
        block.Emit(LedgerEventType.Labeled, transaction.Sender, owner, transaction.Id, new(action.Target, slot, action.PolicyVersion));
        return ReceiptCode.Ok;
    }
}
