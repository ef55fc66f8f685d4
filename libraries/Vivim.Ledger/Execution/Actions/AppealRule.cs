using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person contests a label on themselves, or on their post. The label stays until its labeler negates it.</summary>
internal sealed class AppealRule : ActionRule<AppealAction>
{
    protected override ReceiptCode Execute(AppealAction action, Transaction transaction, BlockEffects block)
    {
        if (block.State.OwnerOf(action.Target) is not { } owner) return ReceiptCode.TargetUnknown;
        if (owner != transaction.Sender) return ReceiptCode.NotTheAuthor;
        var slot = SocialKey.SlotOf(action.Value);
        var key = SocialKey.Label(action.Target, action.Labeler, slot);
        if (block.State.Get(key) is not { } bytes) return ReceiptCode.LabelUnknown;
        var label = LabelRecord.FromBytes(bytes);
        if (label.Appeal.Length > 0) return ReceiptCode.AlreadyAppealed;
        block.State.Set(key, (label with { Appeal = action.Reason }).ToBytes());
        block.Emit(LedgerEventType.Appealed, owner, action.Labeler, transaction.Id, new(action.Target, slot, 0));
        return ReceiptCode.Ok;
    }
}
