using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender requests, accepts, declines or ends a friendship with <paramref name="Person"/>.</summary>
public sealed record ChangeFriendshipAction(Did Person, V1.FriendshipStep Step) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Friend;

    internal static Refusal? Decode(V1.ChangeFriendship message, out TransactionAction? action) => Fields.Read(
        () => new ChangeFriendshipAction(Fields.Person(message.Person, "the person"), Fields.Choice(message.Step, "the step")),
        out action);
}
