using System.Diagnostics.CodeAnalysis;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>The keys that a registration or a key operation sets.</summary>
/// <param name="SigningKey">Signs the identity's transactions.</param>
/// <param name="RotationKeys">May replace all keys. The strongest comes first.</param>
public sealed record IdentityKeys(PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys)
{
    /// <summary>An identity has at least one and at most this many rotation keys.</summary>
    public const int MaxRotationKeys = 5;

    /// <summary>SHA-256 of the encoding. A key operation names the keys that it replaces by this hash.</summary>
    public Hash256 Hash => Hash256.Of(Encode(new CanonicalWriter()).Written);

    /// <summary>The position of a rotation key, where 0 is the strongest. Null for any other key.</summary>
    public int? RankOf(PublicKey key) => RotationKeys.Contains(key) ? RotationKeys.TakeWhile(other => other != key).Count() : null;

    /// <summary>Parses did:keys.</summary>
    /// <param name="problem">Says what is wrong with them.</param>
    public static bool TryParse(
        string signingKey,
        IReadOnlyList<string> rotationKeys,
        [NotNullWhen(true)] out IdentityKeys? keys,
        [NotNullWhen(false)] out string? problem)
    {
        var rotation = new List<PublicKey>(MaxRotationKeys);
        problem = Did.TryParseKey(signingKey, out var signing) ? ParseInto(rotation, rotationKeys) : "the signing key is not a did:key";
        keys = problem is null ? new IdentityKeys(signing, rotation) : null;
        return keys is not null;
    }

    /// <summary>Writes the signing key, a count byte and the rotation keys, and returns the writer.</summary>
    public CanonicalWriter Encode(CanonicalWriter writer)
    {
        writer.Raw(SigningKey.Bytes).U8((byte)RotationKeys.Count);
        foreach (var key in RotationKeys) writer.Raw(key.Bytes);
        return writer;
    }

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is truncated, or has too few or too many rotation keys.</exception>
    public static IdentityKeys Decode(ref CanonicalReader reader) =>
        new(new PublicKey(reader.Raw(PublicKey.Size)), DecodeRotationKeys(ref reader));

    internal static PublicKey[] DecodeRotationKeys(ref CanonicalReader reader)
    {
        var count = reader.U8();
        if (count is 0 or > MaxRotationKeys) throw new MalformedException($"{count} rotation keys");
        var keys = new PublicKey[count];
        for (var i = 0; i < count; i++) keys[i] = new PublicKey(reader.Raw(PublicKey.Size));
        return keys;
    }

    private static string? ParseInto(List<PublicKey> keys, IReadOnlyList<string> texts)
    {
        if (texts.Count is 0 or > MaxRotationKeys) return $"an identity has 1 to {MaxRotationKeys} rotation keys";
        foreach (var text in texts)
        {
            if (!Did.TryParseKey(text, out var key)) return "a rotation key is not a did:key";
            if (keys.Contains(key)) return "a rotation key is named twice";
            keys.Add(key);
        }

        return null;
    }
}
