using Google.Protobuf;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>Creates <paramref name="Identity"/>, which <paramref name="SigningKey"/> signs for.</summary>
public record RegisterIdentity(Did Identity, PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys) : TransactionAction
{
    /// <summary>An identity has at least one and at most this many rotation keys.</summary>
    public const int MaxRotationKeys = 5;

    internal static Refusal? Decode(V1.RegisterIdentity message, Did sender, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.SigningKey, out var signing) || signing.Method != DidMethod.Key)
            return Refusal.Malformed("the signing key is not a did:key");
        if (sender != signing) return Refusal.Malformed("a registration is sent by the did:key of its signing key");
        if (message.RotationKeys.Count is 0 or > MaxRotationKeys)
            return Refusal.Malformed($"an identity has 1 to {MaxRotationKeys} rotation keys");
        var rotation = new List<PublicKey>(message.RotationKeys.Count);
        foreach (var text in message.RotationKeys)
        {
            if (!Did.TryParse(text, out var did) || did.Method != DidMethod.Key)
                return Refusal.Malformed("a rotation key is not a did:key");
            if (rotation.Contains(did.Key)) return Refusal.Malformed("a rotation key is named twice");
            rotation.Add(did.Key);
        }

        action = new RegisterIdentity(Did.OfRegistration(message.ToByteArray()), signing.Key, rotation);
        return null;
    }
}
