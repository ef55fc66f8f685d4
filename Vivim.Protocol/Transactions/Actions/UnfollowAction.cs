using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender no longer follows <paramref name="Followee"/>.</summary>
public sealed record UnfollowAction(Did Followee) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Follow;

    internal static Refusal? Decode(V1.Unfollow message, out TransactionAction? action)
    {
        action = Did.TryParse(message.Followee, out var followee) && followee.Method == DidMethod.Vivim
            ? new UnfollowAction(followee)
            : null;
        return action is null ? Refusal.Malformed("the followee is not a did:vivim") : null;
    }
}
