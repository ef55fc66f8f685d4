using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>Two persons become friends when one accepts the request of the other. Either can end it.</summary>
internal sealed class ChangeFriendshipRule : ActionRule<ChangeFriendshipAction>
{
    protected override ReceiptCode Execute(ChangeFriendshipAction action, Transaction transaction, BlockEffects block)
    {
        var (person, other) = (transaction.Sender, action.Person);
        if (other == person || !block.State.IsRegistered(other)) return ReceiptCode.PersonUnknown;
        if (action.Step is V1.FriendshipStep.Request or V1.FriendshipStep.Accept && block.State.IsDeleted(other))
        {
            return ReceiptCode.PersonDeleted;
        }

        var key = SocialKey.Friendship(person, other);
        var present = block.State.Get(key) is { } bytes ? FriendshipRecord.FromBytes(bytes) : null;
        var isAsked = present is { IsAccepted: false } && present.Requester == other;
        var (failure, type) = action.Step switch
        {
            V1.FriendshipStep.Request => (present is null ? ReceiptCode.Ok : ReceiptCode.AlreadyRequested, LedgerEventType.FriendRequested),
            V1.FriendshipStep.Accept => (isAsked ? ReceiptCode.Ok : ReceiptCode.NoRequest, LedgerEventType.FriendAccepted),
            V1.FriendshipStep.Decline => (isAsked ? ReceiptCode.Ok : ReceiptCode.NoRequest, LedgerEventType.FriendDeclined),
            _ => (present is null || isAsked ? ReceiptCode.NotFriends : ReceiptCode.Ok, LedgerEventType.Unfriended),
        };
        if (failure != ReceiptCode.Ok) return failure;
        var since = block.Emit(type, person, other, transaction.Id).Cursor;
        block.State.Set(key, action.Step switch
        {
            V1.FriendshipStep.Request => new FriendshipRecord(person, IsAccepted: false, since).ToBytes(),
            V1.FriendshipStep.Accept => new FriendshipRecord(other, IsAccepted: true, since).ToBytes(),
            _ => null,
        });
        return ReceiptCode.Ok;
    }
}
