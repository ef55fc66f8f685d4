using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>The author of a thread hides another person's reply in it.</summary>
internal sealed class HideReplyRule : ActionRule<HideReplyAction>
{
    protected override ReceiptCode Execute(HideReplyAction action, Transaction transaction, BlockEffects block)
    {
        var reply = block.State.Post(action.Reply);
        if (reply is not { IsDeleted: false }) return SocialState.WhyGone(reply);
        if (!block.State.IsReplyToThreadOf(reply, transaction.Sender)) return ReceiptCode.NotInOwnThread;
        var key = SocialKey.HiddenReply(action.Reply);
        if (block.State.Get(key) is not null) return ReceiptCode.AlreadyHidden;
        block.State.Set(key, new CanonicalWriter().U64(block.Height).ToArray());
        block.Emit(LedgerEventType.ReplyHidden, transaction.Sender, reply.Author, transaction.Id, new(action.Reply, 0, 0));
        return ReceiptCode.Ok;
    }
}
