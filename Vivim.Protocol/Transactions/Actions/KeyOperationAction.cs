using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>
/// Gives <paramref name="Identity"/> new <paramref name="Keys"/>.
/// A rotation key sends it as a did:key, with a nonce and a quota of its own.
/// So a thief who holds the signing key cannot use up what the undo needs.
/// </summary>
/// <param name="Previous">The number of the operation that this one follows. The registration is 0.</param>
/// <param name="PreviousKeys">The hash of that operation's keys. It keeps a lying node from slipping a key into a rotation.</param>
public sealed record KeyOperationAction(
    Did Identity, uint Previous, Hash256 PreviousKeys, IdentityKeys Keys, Signature Consent) : TransactionAction
{
    internal static Refusal? Decode(V1.KeyOperation message, Did sender, out TransactionAction? action)
    {
        action = null;
        if (sender.Method != DidMethod.Key) return Refusal.Malformed("a key operation is sent by the did:key of a rotation key");
        if (!Did.TryParse(message.Identity, out var identity) || identity.Method != DidMethod.Vivim)
            return Refusal.Malformed("the identity is not a did:vivim");
        if (message.PreviousKeys.Length != Hash256.Size) return Refusal.Malformed($"the previous keys are a hash of {Hash256.Size} bytes");
        if (!IdentityKeys.TryParse(message.SigningKey, message.RotationKeys, out var keys, out var problem))
            return Refusal.Malformed(problem);
        if (message.Consent.Length != Signature.Size) return Refusal.Malformed($"a consent has {Signature.Size} bytes");
        action = new KeyOperationAction(
            identity, message.Previous, new Hash256(message.PreviousKeys.Span), keys, new Signature(message.Consent.Span));
        return null;
    }
}
