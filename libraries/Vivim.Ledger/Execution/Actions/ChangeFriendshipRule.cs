using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>
/// Either friend can end a friendship. Before rules-version 5, requests and their answers are steps on the chain too.
/// </summary>
internal sealed class ChangeFriendshipRule : ActionRule<ChangeFriendshipAction>
{
    /// <summary>A step that merely failed would still be in a block, for everybody to read.</summary>
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        terms.Rules.HasPrivateRequests && transaction.Action is not ChangeFriendshipAction { Step: V1.FriendshipStep.End }
            ? new Refusal(
                RefusalReason.Malformed,
                "since rules-version 5, friend requests stay off the chain: upgrade this program to 0.3.0 or later")
            : base.Check(transaction, sender, terms);

    public static ReceiptCode Change(Did other, V1.FriendshipStep step, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        if (other == person || !block.State.IsRegistered(other)) return ReceiptCode.PersonUnknown;
        if (step is V1.FriendshipStep.Request or V1.FriendshipStep.Accept && block.State.IsDeleted(other))
        {
            return ReceiptCode.PersonDeleted;
        }

        var key = SocialKey.Friendship(person, other);
        var present = block.State.Get(key) is { } bytes ? FriendshipRecord.FromBytes(bytes) : null;
        var isAsked = present is { IsAccepted: false } && present.Requester == other;
        var mayEnd = present is not null && (!isAsked || block.Rules.HasPrivateRequests);
        var (failure, type) = step switch
        {
            V1.FriendshipStep.Request => (present is null ? ReceiptCode.Ok : ReceiptCode.AlreadyRequested, LedgerEventType.FriendRequested),
            V1.FriendshipStep.Accept => (isAsked ? ReceiptCode.Ok : ReceiptCode.NoRequest, LedgerEventType.FriendAccepted),
            V1.FriendshipStep.Decline => (isAsked ? ReceiptCode.Ok : ReceiptCode.NoRequest, LedgerEventType.FriendDeclined),
            _ => (mayEnd ? ReceiptCode.Ok : ReceiptCode.NotFriends, LedgerEventType.Unfriended),
        };
        if (failure != ReceiptCode.Ok) return failure;
        var since = block.Emit(type, person, other, transaction.Id).Cursor;
        block.State.Set(key, step switch
        {
            V1.FriendshipStep.Request => new FriendshipRecord(person, IsAccepted: false, since).ToBytes(),
            V1.FriendshipStep.Accept => new FriendshipRecord(other, IsAccepted: true, since).ToBytes(),
            _ => null,
        });
        if (step == V1.FriendshipStep.End && block.Rules.HasPrivateRequests)
        {
            block.State.Set(SocialKey.FriendshipEnd(person, other), new CanonicalWriter().U64(block.Height).ToArray());
        }

        return ReceiptCode.Ok;
    }

    protected override ReceiptCode Execute(ChangeFriendshipAction action, Transaction transaction, BlockEffects block) =>
        Change(action.Person, action.Step, transaction, block);
}
