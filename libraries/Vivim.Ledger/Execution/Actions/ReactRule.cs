using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person reacts to a post.</summary>
internal sealed class ReactRule : ActionRule<ReactAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        var bytes = System.Text.Encoding.UTF8.GetByteCount(((ReactAction)transaction.Action).Emoji);
        if (bytes <= ReactAction.MaxBytesOfVersion2 || terms.Rules.HasLongReactions)
        {
            return base.Check(transaction, sender, terms);
        }

        return new Refusal(
            RefusalReason.Malformed,
            $"a reaction of more than {ReactAction.MaxBytesOfVersion2} bytes needs rules-version 3; "
            + "to activate it, each validator runs: vivim validators activate-rules 3 --height N");
    }

    protected override ReceiptCode Execute(ReactAction action, Transaction transaction, BlockEffects block)
    {
        var id = block.Resolve(action.Post);
        var post = block.State.Post(id);
        var key = SocialKey.Reaction(id, transaction.Sender);
        if (post is not { IsDeleted: false }) return SocialState.WhyGone(post);
        if (block.State.CheckResponse(post, transaction.Sender) is not ReceiptCode.Ok and var code) return code;
        if (block.State.Get(key) is not null) return ReceiptCode.AlreadyReacted;
        var happened = block.Emit(LedgerEventType.Reacted, transaction.Sender, post.Author, transaction.Id, new(id, 0, 0));
        block.State.Set(key, new ReactionRecord(post.Author, action.Emoji, happened.Cursor).ToBytes());
        return ReceiptCode.Ok;
    }
}
