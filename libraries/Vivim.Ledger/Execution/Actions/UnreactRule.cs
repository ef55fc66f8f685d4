using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person takes a reaction back, also from a deleted post.</summary>
internal sealed class UnreactRule : ActionRule<UnreactAction>
{
    protected override ReceiptCode Execute(UnreactAction action, Transaction transaction, BlockEffects block)
    {
        var id = block.Resolve(action.Post);
        var key = SocialKey.Reaction(id, transaction.Sender);
        if (block.State.Get(key) is not { } bytes) return ReceiptCode.NotReacted;
        block.State.Set(key, null);
        var author = ReactionRecord.FromBytes(bytes).Author;
        block.Emit(LedgerEventType.Unreacted, transaction.Sender, author, transaction.Id, new(id, 0, 0));
        return ReceiptCode.Ok;
    }
}
