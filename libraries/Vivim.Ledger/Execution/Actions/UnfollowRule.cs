using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person ends a follow.</summary>
internal sealed class UnfollowRule : ActionRule<UnfollowAction>
{
    protected override ReceiptCode Execute(UnfollowAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var edge = StateKey.Edge(transaction.Sender, action.Followee);
        if (state.Get(edge) is null) return ReceiptCode.NotFollowing;
        state.Set(edge, null);
        block.ChangeAccount(transaction.Sender, static account => account with { Following = checked(account.Following - 1) });
        block.ChangeAccount(action.Followee, static account => account with { Followers = checked(account.Followers - 1) });
        block.Emit(LedgerEventType.Unfollowed, transaction.Sender, action.Followee, transaction.Id);
        return ReceiptCode.Ok;
    }
}
