using SimpleBase;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Tokens;

/// <summary>
/// The fingerprint by which an operator admits a browser's key (docs/spec/tokens.md#admissions).
/// It is short enough to type, and no secret: only the key's holder can use the rights.
/// </summary>
public static class AdmissionCode
{
    private const string Domain = "vivim/admission/v1";
    private const string Alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    private const int FingerprintSize = 13;
    private const int ChecksumSize = 2;
    private const int Length = (FingerprintSize + ChecksumSize) * 8 / 5;
    private const int GroupLength = 4;

    /// <summary>The code of a did:key.</summary>
    public static string Of(Did key)
    {
        var hash = Hash256.Of(new CanonicalWriter().Text(Domain).Raw(key.Identifier.Bytes).Written);
        return Group(Encode(hash.Bytes[..FingerprintSize]));
    }

    /// <summary>Gives a typed code its one spelling. Ignores case, hyphens and spaces; reads O as 0, I and L as 1.</summary>
    /// <exception cref="FormatException">The text is no code, or has a typing error.</exception>
    public static string Normalize(string text)
    {
        var letters = PastedText.CleanCrockford(text);
        if (letters.Length != Length || !letters.All(Alphabet.Contains))
            throw new FormatException($"a code has {Length} letters and digits: copy it from the page /operate");
        if (Encode(Base32.Crockford.Decode(letters).AsSpan(0, FingerprintSize)) != letters)
            throw new FormatException("the code has a typing error: compare it with the page /operate");
        return Group(letters);
    }

    private static string Encode(ReadOnlySpan<byte> fingerprint) =>
        Base32.Crockford.Encode([.. fingerprint, .. Hash256.Of(fingerprint).Bytes[..ChecksumSize]]);

    private static string Group(string letters) =>
        string.Join('-', letters.Chunk(GroupLength).Select(group => new string(group)));
}
