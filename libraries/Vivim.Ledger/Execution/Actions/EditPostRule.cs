using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An author replaces the files of a post. The replaced revision stays provable.</summary>
internal sealed class EditPostRule : ActionRule<EditPostAction>
{
    protected override ReceiptCode Execute(EditPostAction action, Transaction transaction, BlockEffects block)
    {
        var post = block.State.Post(action.Post);
        if (post is not { IsDeleted: false }) return SocialState.WhyGone(post);
        if (post.Author != transaction.Sender) return ReceiptCode.NotTheAuthor;
        if (post.Edits + 1 == PostRecord.MaxRevisions) return ReceiptCode.TooManyEdits;
        var edited = post with { Latest = new Revision(action.Files, transaction.Nonce, block.Height), Edits = post.Edits + 1 };
        block.State.Set(SocialKey.Revision(action.Post, post.Edits), post.Latest.ToBytes());
        block.State.Set(SocialKey.Post(action.Post), edited.ToBytes());
        block.Emit(LedgerEventType.PostEdited, post.Author, post.Author, transaction.Id, new(action.Post, edited.Edits, 0));
        return ReceiptCode.Ok;
    }
}
