using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person ends a follow.</summary>
internal sealed class UnfollowRule : ActionRule<UnfollowAction>
{
    /// <summary>Ends a follow.</summary>
    /// <returns>False if there is none.</returns>
    public static bool TryEnd(Did follower, Did followee, Transaction transaction, BlockEffects block)
    {
        var edge = StateKey.Edge(follower, followee);
        if (block.State.Get(edge) is null) return false;
        block.State.Set(edge, null);
        block.ChangeAccount(follower, static account => account with { Following = checked(account.Following - 1) });
        block.ChangeAccount(followee, static account => account with { Followers = checked(account.Followers - 1) });
        block.Emit(LedgerEventType.Unfollowed, follower, followee, transaction.Id);
        return true;
    }

    protected override ReceiptCode Execute(UnfollowAction action, Transaction transaction, BlockEffects block) =>
        TryEnd(transaction.Sender, action.Followee, transaction, block) ? ReceiptCode.Ok : ReceiptCode.NotFollowing;
}
