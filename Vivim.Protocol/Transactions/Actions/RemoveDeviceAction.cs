using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The device with <paramref name="Key"/> no longer acts for the sender.</summary>
public sealed record RemoveDeviceAction(PublicKey Key) : TransactionAction
{
    internal static Refusal? Decode(V1.RemoveDevice message, out TransactionAction? action)
    {
        action = Did.TryParseKey(message.Key, out var key) ? new RemoveDeviceAction(key) : null;
        return action is null ? Refusal.Malformed("the device's key is not a did:key") : null;
    }
}
