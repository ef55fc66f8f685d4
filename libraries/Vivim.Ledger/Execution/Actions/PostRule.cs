using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person publishes a post. The rules cannot see its files, which travel beside the chain.</summary>
internal sealed class PostRule : ActionRule<PostAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        transaction.Action is PostAction { ReplyLimit: not V1.ReplyLimit.None } && !terms.Rules.HasReplyLimits
            ? new Refusal(RefusalReason.Malformed, $"a limit of replies needs rules-version 4; {terms.Rules.ActivationHint}")
            : base.Check(transaction, sender, terms);

    protected override ReceiptCode Execute(PostAction action, Transaction transaction, BlockEffects block)
    {
        var (state, author, id) = (block.State, transaction.Sender, transaction.Id);
        var parent = action.ReplyTo is { } replyTo ? state.Post(replyTo) : null;
        var quoted = action.Quote is { } quote ? state.Post(quote) : null;
        if (action.ReplyTo is not null && parent is not { IsDeleted: false }) return SocialState.WhyGone(parent);
        if (action.Quote is not null && quoted is not { IsDeleted: false }) return SocialState.WhyGone(quoted);
        if (!action.Mentions.All(mention => state.IsRegistered(mention))) return ReceiptCode.PersonUnknown;
        if (parent is not null && state.IsDeleted(parent.Author)) return ReceiptCode.PersonDeleted;
        if (quoted is not null && state.IsDeleted(quoted.Author)) return ReceiptCode.PersonDeleted;
        if ((parent?.Thread ?? action.ReplyTo) is { } thread && !state.MayReply(author, thread)) return ReceiptCode.RepliesLimited;

        var post = new PostRecord(
            author,
            block.Emit(LedgerEventType.Posted, author, author, id, new(id, 0, 0)).Cursor,
            block.TimeMs,
            new Revision(action.Files, transaction.Nonce, block.Height),
            action.Mentions,
            parent is null ? null : new PostLink(action.ReplyTo.GetValueOrDefault(), parent.Author),
            parent?.Thread ?? action.ReplyTo,
            quoted is null ? null : new PostLink(action.Quote.GetValueOrDefault(), quoted.Author));
        state.Set(SocialKey.Post(id), post.ToBytes());
        if (post.ReplyTo is { } above) block.Emit(LedgerEventType.Replied, author, above.Author, id, new(above.Id, 0, 0));
        if (post.Quote is { } inside) block.Emit(LedgerEventType.Quoted, author, inside.Author, id, new(inside.Id, 0, 0));
        foreach (var mention in action.Mentions) block.Emit(LedgerEventType.Mentioned, author, mention, id, new(id, 0, 0));
        if (action.ReplyLimit != V1.ReplyLimit.None) LimitRepliesRule.Apply(id, action.ReplyLimit, transaction, block);
        return ReceiptCode.Ok;
    }
}
