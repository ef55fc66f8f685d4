using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An author marks a post as deleted. The events name the reply, quote or repost that this takes away.</summary>
internal sealed class DeletePostRule : ActionRule<DeletePostAction>
{
    protected override ReceiptCode Execute(DeletePostAction action, Transaction transaction, BlockEffects block)
    {
        var post = block.State.Post(action.Post);
        if (post is not { IsDeleted: false }) return SocialState.WhyGone(post);
        if (post.Author != transaction.Sender) return ReceiptCode.NotTheAuthor;
        block.State.Set(SocialKey.Post(action.Post), (post with { DeletionHeight = block.Height }).ToBytes());
        var (author, id) = (post.Author, transaction.Id);
        block.Emit(LedgerEventType.PostDeleted, author, author, id, new(action.Post, 0, 0));
        if (post.ReplyTo is { } above) block.Emit(LedgerEventType.ReplyDeleted, author, above.Author, id, new(above.Id, 0, 0));
        if (post.Quote is not { } inside) return ReceiptCode.Ok;

        var repostKey = SocialKey.Repost(inside.Id, author);
        var isRepost = block.State.Get(repostKey).AsSpan().SequenceEqual(action.Post.Bytes);
        if (isRepost) block.State.Set(repostKey, null);
        var type = isRepost ? LedgerEventType.RepostDeleted : LedgerEventType.QuoteDeleted;
        block.Emit(type, author, inside.Author, id, new(inside.Id, 0, 0));
        return ReceiptCode.Ok;
    }
}
