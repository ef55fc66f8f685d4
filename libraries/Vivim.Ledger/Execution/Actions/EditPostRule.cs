using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>An author replaces the files of a post, and perhaps its mentions. The replaced revision stays provable.</summary>
internal sealed class EditPostRule : ActionRule<EditPostAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        var action = (EditPostAction)transaction.Action;
        return action.Mentions is not null && !terms.Rules.EditsMentions
            ? new Refusal(RefusalReason.Malformed, $"an edit of mentions needs rules-version 5; {terms.Rules.ActivationHint}")
            : SocialState.CheckFiles(action.Files, terms) ?? base.Check(transaction, sender, terms);
    }

    protected override ReceiptCode Execute(EditPostAction action, Transaction transaction, BlockEffects block)
    {
        var post = block.State.Post(action.Post);
        if (post is not { IsDeleted: false }) return SocialState.WhyGone(post);
        if (post.Author != transaction.Sender) return ReceiptCode.NotTheAuthor;
        if (post.Edits + 1 == PostRecord.MaxRevisions) return ReceiptCode.TooManyEdits;
        if (block.Rules.HasReposts && post.IsRepost) return ReceiptCode.PostIsRepost;
        if (post.Quote is { } quoted && block.State.Blocks(quoted.Author, post.Author)) return ReceiptCode.Blocked;
        var added = action.Mentions?.Except(post.Mentions).ToList() ?? [];
        if (block.State.CheckMentions(added, post.Author) is not ReceiptCode.Ok and var code) return code;

        var edited = post with
        {
            Latest = new Revision(action.Files, transaction.Nonce, block.Height),
            Edits = post.Edits + 1,
            Mentions = action.Mentions ?? post.Mentions,
        };
        block.State.Set(SocialKey.Revision(action.Post, post.Edits), post.Latest.ToBytes());
        block.State.Set(SocialKey.Post(action.Post), edited.ToBytes());
        block.Emit(LedgerEventType.PostEdited, post.Author, post.Author, transaction.Id, new(action.Post, edited.Edits, 0));
        foreach (var mention in added) block.Emit(LedgerEventType.Mentioned, post.Author, mention, transaction.Id, new(action.Post, 0, 0));
        return ReceiptCode.Ok;
    }
}
