using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender follows <paramref name="Followee"/> from now on.</summary>
public sealed record FollowAction(Did Followee) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Follow;

    internal static Refusal? Decode(V1.Follow message, out TransactionAction? action)
    {
        action = Did.TryParse(message.Followee, out var followee) && followee.Method == DidMethod.Vivim ? new FollowAction(followee) : null;
        return action is null ? Refusal.Malformed("the followee is not a did:vivim") : null;
    }
}
