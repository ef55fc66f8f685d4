using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>A registration that pays by <paramref name="Work"/>, or by an invitation if that is null.</summary>
public sealed record PaidRegistrationAction(
    Did Identity, PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys, RegistrationWork? Work)
    : RegisterIdentityAction(Identity, SigningKey, RotationKeys)
{
    internal static Refusal? Decode(V1.PaidRegistration message, Did sender, out TransactionAction? action)
    {
        var refusal = Decode(message.Registration ?? new(), sender, out action);
        if (action is not RegisterIdentityAction registration) return refusal;
        if (message is not ({ Anchor.Length: Hash256.Size } or { Anchor.Length: 0, Counter: 0 }))
            return Refusal.Malformed($"work has an anchor of {Hash256.Size} bytes; an invited key sends neither anchor nor counter");
        var work = message.Anchor.IsEmpty ? null : new RegistrationWork(new Hash256(message.Anchor.Span), message.Counter);
        action = new PaidRegistrationAction(registration.Identity, registration.SigningKey, registration.RotationKeys, work);
        return null;
    }
}
