using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender accepts the friend request of <paramref name="Requester"/>.</summary>
/// <param name="Consent">Null for a request that is on the chain, from before rules-version 5.</param>
public sealed record BefriendAction(Did Requester, FriendshipConsent? Consent) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Friend;

    internal static Refusal? Decode(V1.Befriend message, out TransactionAction? action) => Fields.Read(
        () =>
        {
            var consent = message.Consent is { } sent ? FriendshipConsent.FromMessage(sent) : null;
            return new BefriendAction(consent?.Requester ?? Fields.Person(message.Person, "the person"), consent);
        },
        out action);
}
