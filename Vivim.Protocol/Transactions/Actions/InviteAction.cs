using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender spends an invitation on <paramref name="Key"/>.</summary>
public sealed record InviteAction(PublicKey Key) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Invite;

    internal static Refusal? Decode(V1.Invite message, out TransactionAction? action)
    {
        action = Did.TryParseKey(message.Key, out var invited) ? new InviteAction(invited) : null;
        return action is null ? Refusal.Malformed("the invited key is not a did:key") : null;
    }
}
