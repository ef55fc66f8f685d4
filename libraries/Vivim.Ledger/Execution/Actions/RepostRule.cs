using Vivim.Protocol.Content;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person passes a post on, once. The repost is a post of its own, so it has a place in feeds and can be deleted.</summary>
internal sealed class RepostRule : ActionRule<RepostAction>
{
    protected override ReceiptCode Execute(RepostAction action, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        var originalId = block.Resolve(action.Post);
        var original = block.State.Post(originalId);
        if (original is not { IsDeleted: false }) return SocialState.WhyGone(original);
        if (block.State.CheckResponse(original, person) is not ReceiptCode.Ok and var code) return code;
        var key = SocialKey.Repost(originalId, person);
        if (block.State.Get(key) is not null) return ReceiptCode.AlreadyReposted;

        var id = transaction.Id;
        var repost = new PostRecord(
            person,
            block.Emit(LedgerEventType.Posted, person, person, id, new(id, 0, 0)).Cursor,
            block.TimeMs,
            new Revision(PostFiles.None, transaction.Nonce, block.Height),
            Mentions: [],
            ReplyTo: null,
            Thread: null,
            new PostLink(originalId, original.Author));
        block.State.Set(SocialKey.Post(id), repost.ToBytes());
        block.State.Set(key, id.ToArray());
        block.Emit(LedgerEventType.Reposted, person, original.Author, id, new(originalId, 0, 0));
        return ReceiptCode.Ok;
    }
}
