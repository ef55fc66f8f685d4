using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>The author of a thread shows a hidden reply again.</summary>
internal sealed class UnhideReplyRule : ActionRule<UnhideReplyAction>
{
    protected override ReceiptCode Execute(UnhideReplyAction action, Transaction transaction, BlockEffects block)
    {
        if (block.State.Post(action.Reply) is not { } reply) return ReceiptCode.PostUnknown;
        if (!block.State.IsReplyToThreadOf(reply, transaction.Sender)) return ReceiptCode.NotInOwnThread;
        var key = SocialKey.HiddenReply(action.Reply);
        if (block.State.Get(key) is null) return ReceiptCode.NotHidden;
        block.State.Set(key, null);
        block.Emit(LedgerEventType.ReplyUnhidden, transaction.Sender, reply.Author, transaction.Id, new(action.Reply, 0, 0));
        return ReceiptCode.Ok;
    }
}
