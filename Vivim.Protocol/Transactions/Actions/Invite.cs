using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender spends an invitation on <paramref name="Key"/>.</summary>
public sealed record Invite(PublicKey Key) : TransactionAction
{
    internal static Refusal? Decode(V1.Invite message, out TransactionAction? action)
    {
        action = Did.TryParse(message.Key, out var invited) && invited.Method == DidMethod.Key ? new Invite(invited.Key) : null;
        return action is null ? Refusal.Malformed("the invited key is not a did:key") : null;
    }
}
