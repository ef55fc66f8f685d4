using System.Security.Cryptography;
using SimpleBase;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>
/// The secret that a person keeps apart from their devices (docs/spec/recovery.md). It yields the identity's strongest rotation key.
/// It also holds the start of the DID, so the code alone finds its identity.
/// </summary>
public sealed class RecoveryCode
{
    /// <summary>The size of the secret, in bytes.</summary>
    public const int SecretSize = 16;

    /// <summary>How many bytes of the DID's identifier the code holds.</summary>
    public const int DidPrefixSize = 10;

    private const int ChecksumSize = 4;
    private const int Length = (SecretSize + DidPrefixSize + ChecksumSize) * 8 / 5;
    private const int GroupLength = 4;
    private const string Domain = "vivim/recovery/v1";
    private const string Alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

    private readonly byte[] payload;

    private RecoveryCode(byte[] payload) => this.payload = payload;

    /// <summary>The start of the identifier of the code's did:vivim. It is no secret.</summary>
    public ReadOnlySpan<byte> DidPrefix => payload.AsSpan(SecretSize);

    /// <summary>Makes a code.</summary>
    /// <param name="secret"><see cref="SecretSize"/> random bytes.</param>
    /// <param name="identityOf">Gives the did:vivim for the code's rotation key. A new identity's DID depends on that key.</param>
    /// <exception cref="ArgumentOutOfRangeException">The secret has another size.</exception>
    public static RecoveryCode Of(byte[] secret, Func<PublicKey, Did> identityOf)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(secret.Length, SecretSize);
        using var key = new RecoveryCode(secret).RotationKey();
        return new RecoveryCode([.. secret, .. identityOf(key.PublicKey).Identifier.Bytes[..DidPrefixSize]]);
    }

    /// <summary>
    /// Reads a code as a person copies it: in either case, with any hyphens and spaces, and with O for 0 and I or L for 1.
    /// </summary>
    /// <exception cref="FormatException">The text is no code, or has a typing error. The message does not quote the text.</exception>
    public static RecoveryCode Parse(string text)
    {
        var letters = PastedText.CleanCrockford(text);
        if (letters.Length != Length || !letters.All(Alphabet.Contains))
            throw new FormatException($"a recovery code has {Length} letters and digits, and no U");
        var bytes = Base32.Crockford.Decode(letters);
        var code = new RecoveryCode(bytes[..^ChecksumSize]);
        return bytes.AsSpan().EndsWith(code.Checksum())
            ? code
            : throw new FormatException("the recovery code has a typing error: compare it with your copy");
    }

    /// <summary>Derives 32 bytes for one purpose (RFC 5869). They reveal nothing about the bytes of another purpose.</summary>
    public byte[] Derive(string purpose) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256,
        payload[..SecretSize],
        SigningKey.SeedSize,
        System.Text.Encoding.UTF8.GetBytes(Domain),
        System.Text.Encoding.UTF8.GetBytes(purpose));

    /// <summary>The identity's strongest rotation key. The caller disposes it.</summary>
    public SigningKey RotationKey() => new(Derive("rotation"));

    /// <summary>Whether the code was made for this did:vivim.</summary>
    public bool IsFor(Did identity) => identity.Identifier.Bytes.StartsWith(DidPrefix);

    /// <summary>The code as a person writes it down. This is not <c>ToString</c>, so that no log shows it by accident.</summary>
    public string ToText() =>
        string.Join('-', Base32.Crockford.Encode([.. payload, .. Checksum()]).Chunk(GroupLength).Select(group => new string(group)));

    private byte[] Checksum() => Hash256.Of(new CanonicalWriter().Text(Domain).Raw(payload).Written).ToArray()[..ChecksumSize];
}
