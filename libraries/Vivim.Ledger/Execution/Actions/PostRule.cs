using Vivim.Protocol;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person publishes a post. The rules cannot see its files, which travel beside the chain.</summary>
internal sealed class PostRule : ActionRule<PostAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        var action = (PostAction)transaction.Action;
        return action.ReplyLimit != V1.ReplyLimit.None && !terms.Rules.HasReplyLimits
            ? new Refusal(RefusalReason.Malformed, $"a limit of replies needs rules-version 4; {terms.Rules.ActivationHint}")
            : SocialState.CheckFiles(action.Files, terms) ?? base.Check(transaction, sender, terms);
    }

    protected override ReceiptCode Execute(PostAction action, Transaction transaction, BlockEffects block)
    {
        var (state, author, id) = (block.State, transaction.Sender, transaction.Id);
        Hash256? parentId = action.ReplyTo is { } replyTo ? block.Resolve(replyTo) : null;
        Hash256? quotedId = action.Quote is { } quote ? block.Resolve(quote) : null;
        var parent = parentId is null ? null : state.Post(parentId.Value);
        var quoted = quotedId is null ? null : state.Post(quotedId.Value);
        if (parentId is not null && parent is not { IsDeleted: false }) return SocialState.WhyGone(parent);
        if (quotedId is not null && quoted is not { IsDeleted: false }) return SocialState.WhyGone(quoted);

        var thread = parent?.Thread ?? parentId;
        var code = state.CheckMentions(action.Mentions, author);
        if (code == ReceiptCode.Ok && parent is not null) code = state.CheckResponse(parent, author);
        if (code == ReceiptCode.Ok && quoted is not null) code = state.CheckResponse(quoted, author);
        if (code == ReceiptCode.Ok && thread is not null) code = state.CheckReply(author, thread.Value);
        if (code != ReceiptCode.Ok) return code;

        var post = new PostRecord(
            author,
            block.Emit(LedgerEventType.Posted, author, author, id, new(id, 0, 0)).Cursor,
            block.TimeMs,
            new Revision(action.Files, transaction.Nonce, block.Height),
            action.Mentions,
            parent is null ? null : new PostLink(parentId.GetValueOrDefault(), parent.Author),
            thread,
            quoted is null ? null : new PostLink(quotedId.GetValueOrDefault(), quoted.Author));
        state.Set(SocialKey.Post(id), post.ToBytes());
        if (post.ReplyTo is { } above) block.Emit(LedgerEventType.Replied, author, above.Author, id, new(above.Id, 0, 0));
        if (post.Quote is { } inside) block.Emit(LedgerEventType.Quoted, author, inside.Author, id, new(inside.Id, 0, 0));
        foreach (var mention in action.Mentions) block.Emit(LedgerEventType.Mentioned, author, mention, id, new(id, 0, 0));
        if (action.ReplyLimit != V1.ReplyLimit.None) LimitRepliesRule.Apply(id, action.ReplyLimit, transaction, block);
        return ReceiptCode.Ok;
    }
}
