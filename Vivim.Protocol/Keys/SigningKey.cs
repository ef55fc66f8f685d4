using System.Security.Cryptography;
using NSec.Cryptography;
using Vivim.Protocol.Input;

namespace Vivim.Protocol.Keys;

/// <summary>An Ed25519 private key, made from its 32-byte seed (RFC 8032 §5.1.5).</summary>
public sealed class SigningKey : IConsensusKey, IDisposable
{
    /// <summary>Length of the seed in bytes.</summary>
    public const int SeedSize = 32;

    private readonly Key key;

    /// <summary>Derives the key from a seed. One seed always gives the same key.</summary>
    /// <exception cref="ArgumentException">Not 32 bytes.</exception>
    public SigningKey(ReadOnlySpan<byte> seed)
    {
        if (seed.Length != SeedSize) throw new ArgumentException($"a seed has {SeedSize} bytes, not {seed.Length}", nameof(seed));
        key = Key.Import(
            SignatureAlgorithm.Ed25519,
            seed,
            KeyBlobFormat.RawPrivateKey,
            new KeyCreationParameters { ExportPolicy = KeyExportPolicies.AllowPlaintextExport });
        PublicKey = new PublicKey(key.PublicKey.Export(KeyBlobFormat.RawPublicKey));
    }

    /// <summary>The key that verifies this key's signatures. <see cref="Did.OfKey"/> gives its did:key.</summary>
    public PublicKey PublicKey { get; }

    /// <summary>A new key from the operating system's random source.</summary>
    public static SigningKey Generate() => new(RandomNumberGenerator.GetBytes(SeedSize));

    /// <summary>Reads what <see cref="WriteTo"/> wrote. The second line may be missing.</summary>
    /// <exception cref="InvalidDataException">
    /// The file does not hold 64 hexadecimal digits, or its did:key does not match the seed.
    /// </exception>
    /// <exception cref="IOException">
    /// The file cannot be read, or other users can read it too. See <see cref="RegularFile.ReadSecret"/>.
    /// </exception>
    public static SigningKey ReadFrom(string path)
    {
        var lines = PastedText.Trim(PastedText.NormalizeLines(RegularFile.ReadSecret(path))).Split('\n', 2);
        var seed = PastedText.CleanCode(lines[0]);
        if (seed.Length != SeedSize * 2 || !seed.All(char.IsAsciiHexDigit))
            throw new InvalidDataException($"{path} is not a key file: it must hold {SeedSize * 2} hexadecimal digits");
        var read = new SigningKey(Convert.FromHexString(seed));
        if (lines.Length == 1 || PastedText.CleanCode(lines[1]) == Did.OfKey(read.PublicKey).ToString()) return read;
        read.Dispose();
        throw new InvalidDataException(
            $"{path} is damaged: its digits are not those of the key that its second line names; put back a copy");
    }

    /// <summary>
    /// Writes the seed to a new file that only its owner can read, and syncs the file.
    /// A second line holds the did:key, which identifies the key and reveals a flipped bit.
    /// </summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public void WriteTo(string path)
    {
        var text = System.Text.Encoding.ASCII.GetBytes(
            $"{Convert.ToHexStringLower(key.Export(KeyBlobFormat.RawPrivateKey))}\n{Did.OfKey(PublicKey)}\n");
        DurableFile.Create(path, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <inheritdoc/>
    public Signature Sign(ReadOnlySpan<byte> signed)
    {
        Span<byte> signature = stackalloc byte[Signature.Size];
        SignatureAlgorithm.Ed25519.Sign(key, signed, signature);
        return new Signature(signature);
    }

    /// <summary>
    /// Derives the X25519 private key with the same scalar (RFC 8032 §5.1.5), which opens what was sealed to this key.
    /// </summary>
    public byte[] DeriveAgreementKey() => SHA512.HashData(key.Export(KeyBlobFormat.RawPrivateKey))[..SeedSize];

    /// <summary>Derives the seed of another key by HKDF-SHA256. That seed reveals nothing of this key.</summary>
    internal byte[] DeriveSeed(byte[] purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key.Export(KeyBlobFormat.RawPrivateKey), SeedSize, salt: [], purpose);

    /// <summary>Erases the private key from memory. The key cannot sign afterwards.</summary>
    public void Dispose() => key.Dispose();
}
