using Google.Protobuf;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>Creates <paramref name="Identity"/>, which <paramref name="SigningKey"/> signs for.</summary>
public record RegisterIdentityAction(Did Identity, PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys) : TransactionAction
{
    internal static Refusal? Decode(V1.RegisterIdentity message, Did sender, out TransactionAction? action)
    {
        action = null;
        if (!IdentityKeys.TryParse(message.SigningKey, message.RotationKeys, out var keys, out var problem))
            return Refusal.Malformed(problem);
        if (sender != Did.OfKey(keys.SigningKey)) return Refusal.Malformed("a registration is sent by the did:key of its signing key");
        action = new RegisterIdentityAction(Did.OfRegistration(message.ToByteArray()), keys.SigningKey, keys.RotationKeys);
        return null;
    }
}
