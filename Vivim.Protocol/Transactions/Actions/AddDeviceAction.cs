using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender lets <paramref name="Device"/> act for it.</summary>
public sealed record AddDeviceAction(Device Device, Signature Consent) : TransactionAction
{
    internal static Refusal? Decode(V1.AddDevice message, out TransactionAction? action)
    {
        action = null;
        if (message.Device is not { } sent || !Did.TryParseKey(sent.Key, out var key))
            return Refusal.Malformed("the device's key is not a did:key");
        var device = new Device(key, sent.Name, sent.Purpose, [.. sent.Permissions.Select(one => (Permission)one)], sent.LastHeight)
        {
            EndMs = sent.EndMs,
        };
        if (device.Problem is { } problem) return Refusal.Malformed(problem);
        if (message.Consent.Length != Signature.Size) return Refusal.Malformed($"a consent has {Signature.Size} bytes");
        action = new AddDeviceAction(device, new Signature(message.Consent.Span));
        return null;
    }
}
