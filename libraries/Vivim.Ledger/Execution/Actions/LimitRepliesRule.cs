using Vivim.Protocol;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An author changes who may reply in a thread.</summary>
internal sealed class LimitRepliesRule : ActionRule<LimitRepliesAction>
{
    /// <summary>Stores the limit of the sender's thread.</summary>
    public static void Apply(Hash256 post, V1.ReplyLimit limit, Transaction transaction, BlockEffects block)
    {
        block.State.Set(SocialKey.ReplyLimit(post), limit == V1.ReplyLimit.None ? null : [(byte)limit]);
        var author = transaction.Sender;
        block.Emit(LedgerEventType.RepliesLimited, author, author, transaction.Id, new(post, (ulong)limit, 0));
    }

    protected override ReceiptCode Execute(LimitRepliesAction action, Transaction transaction, BlockEffects block)
    {
        var post = block.State.Post(action.Post);
        if (post is not { IsDeleted: false }) return SocialState.WhyGone(post);
        if (post.Author != transaction.Sender) return ReceiptCode.NotTheAuthor;
        if (post.ReplyTo is not null) return ReceiptCode.NotFirstPost;
        if (block.Rules.HasReposts && post.IsRepost) return ReceiptCode.PostIsRepost;
        Apply(action.Post, action.Limit, transaction, block);
        return ReceiptCode.Ok;
    }
}
