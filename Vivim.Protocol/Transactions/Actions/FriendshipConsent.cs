using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>
/// A friend request: the requester's signed word that the addressee may make the two friends (docs/spec/friends.md).
/// It reaches the chain only inside the addressee's acceptance.
/// </summary>
/// <param name="Key">The requester's signing key, or one of their devices.</param>
/// <param name="Height">The chain's height at the signing.</param>
/// <param name="ExpiresMs">The last block time at which it counts, in milliseconds since 1970.</param>
public sealed record FriendshipConsent(Did Requester, Did Addressee, PublicKey Key, ulong Height, long ExpiresMs)
{
    /// <summary>The first rules-version whose friend requests are private.</summary>
    public const uint RulesVersion = 5;

    /// <summary>How long a request waits for its answer.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);

    /// <summary>The signature by <see cref="Key"/>.</summary>
    public Signature Signature { get; private init; }

    /// <summary>Makes a request that is valid for <see cref="Lifetime"/>.</summary>
    public static FriendshipConsent Sign(SigningKey key, Did requester, Did addressee, ulong height, DateTimeOffset now, string chainId)
    {
        var consent = new FriendshipConsent(requester, addressee, key.PublicKey, height, (now + Lifetime).ToUnixTimeMilliseconds());
        return consent with { Signature = key.Sign(consent.Frame(chainId)) };
    }

    /// <summary>Reads the protobuf form, without verifying it.</summary>
    /// <exception cref="MalformedException">A field has no valid form.</exception>
    public static FriendshipConsent FromMessage(V1.FriendConsent message) => new(
        Fields.Person(message.Requester, "the requester"),
        Fields.Person(message.Addressee, "the addressee"),
        Fields.Key(message.Key, "the consent's key"),
        message.Height,
        message.ExpiresMs)
    {
        Signature = Fields.Signature(message.Signature, "the consent's signature"),
    };

    /// <summary>Whether <see cref="Key"/> has signed this for a chain. The state says whether that key may.</summary>
    public bool IsSigned(string chainId) => Key.Verifies(Frame(chainId), Signature);

    /// <summary>The protobuf form.</summary>
    public V1.FriendConsent ToMessage() => new()
    {
        Requester = $"{Requester}",
        Addressee = $"{Addressee}",
        Key = $"{Did.OfKey(Key)}",
        Height = Height,
        ExpiresMs = ExpiresMs,
        Signature = ByteString.CopyFrom(Signature.Bytes),
    };

    private byte[] Frame(string chainId) => SigningDomain.FriendConsent.Frame(
        chainId, new CanonicalWriter().Hash(Requester.Identifier).Hash(Addressee.Identifier).U64(Height).I64(ExpiresMs).ToArray());
}
