using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person follows another one.</summary>
internal sealed class FollowRule : ActionRule<FollowAction>
{
    protected override ReceiptCode Execute(FollowAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var (follower, followee) = (transaction.Sender, action.Followee);
        if (followee == follower) return ReceiptCode.SelfFollow;
        if (!state.IsRegistered(followee)) return ReceiptCode.FolloweeUnknown;
        if (state.IsDeleted(followee)) return ReceiptCode.PersonDeleted;
        if (state.Blocks(followee, follower)) return ReceiptCode.Blocked;
        var edge = StateKey.Edge(follower, followee);
        if (state.Get(edge) is not null) return ReceiptCode.AlreadyFollowing;
        var happened = block.Emit(LedgerEventType.Followed, follower, followee, transaction.Id);
        state.Set(edge, new EdgeRecord(happened.Cursor).ToBytes());
        block.ChangeAccount(follower, static account => account with { Following = checked(account.Following + 1) });
        block.ChangeAccount(followee, static account => account with { Followers = checked(account.Followers + 1) });
        return ReceiptCode.Ok;
    }
}
