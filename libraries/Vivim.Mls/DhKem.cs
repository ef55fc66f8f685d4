using System.Security.Cryptography;
using NSec.Cryptography;

namespace Vivim.Mls;

/// <summary>An X25519 key pair as raw bytes.</summary>
internal sealed record HpkeKeyPair(byte[] PrivateKey, byte[] PublicKey)
{
    public static HpkeKeyPair Read(ref TlsReader reader) =>
        new(reader.ReadBytes(DhKem.KeySize), reader.ReadBytes(DhKem.KeySize));

    public void Write(TlsWriter writer)
    {
        writer.WriteBytes(PrivateKey);
        writer.WriteBytes(PublicKey);
    }
}

/// <summary>DHKEM(X25519, HKDF-SHA256) of RFC 9180 §4.1.</summary>
internal static class DhKem
{
    public const int KeySize = 32;

    private static readonly KeyAgreementAlgorithm X25519 = KeyAgreementAlgorithm.X25519;
    private static readonly LabeledKdf Kdf = new([.. "KEM"u8, 0x00, 0x20]);

    /// <summary>The u-coordinates of small order: 0, 1, the two of order 8, p - 1, and p and p + 1 for 0 and 1.</summary>
    private static readonly HashSet<byte[]> SmallOrderPoints = new(BytesComparer.Instance)
    {
        Convert.FromHexString("0000000000000000000000000000000000000000000000000000000000000000"),
        Convert.FromHexString("0100000000000000000000000000000000000000000000000000000000000000"),
        Convert.FromHexString("e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800"),
        Convert.FromHexString("5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157"),
        Convert.FromHexString("ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
        Convert.FromHexString("edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
        Convert.FromHexString("eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
    };

    public static HpkeKeyPair GenerateKeyPair() => DeriveKeyPair(RandomNumberGenerator.GetBytes(KeySize));

    /// <summary>DeriveKeyPair of §7.1.3.</summary>
    public static HpkeKeyPair DeriveKeyPair(ReadOnlySpan<byte> ikm)
    {
        var privateKey = Kdf.Expand(Kdf.Extract([], "dkp_prk"u8, ikm), "sk"u8, [], KeySize);
        using var key = ImportPrivateKey(privateKey);
        return new HpkeKeyPair(privateKey, ExportPublicKey(key));
    }

    public static Key ImportPrivateKey(ReadOnlySpan<byte> privateKey) =>
        Key.TryImport(X25519, privateKey, KeyBlobFormat.RawPrivateKey, out var key) && key is not null
            ? key
            : throw new MlsException($"an X25519 private key must have {KeySize} bytes");

    /// <summary>
    /// Refuses a key to which nobody can encrypt (§7.1.4). One such key in a ratchet tree would make the other
    /// members' commits fail.
    /// </summary>
    public static void ValidatePublicKey(ReadOnlySpan<byte> publicKey)
    {
        if (publicKey.Length != KeySize) throw new MlsException($"an X25519 public key must have {KeySize} bytes");

        // X25519 ignores the top bit (RFC 7748 §5).
        var point = publicKey.ToArray();
        point[^1] &= 0x7F;
        if (SmallOrderPoints.Contains(point)) throw new MlsException("an X25519 public key has small order");
    }

    public static (byte[] SharedSecret, byte[] KemOutput) Encapsulate(ReadOnlySpan<byte> publicKey, Key ephemeralKey)
    {
        var kemOutput = ExportPublicKey(ephemeralKey);
        return (ExtractAndExpand(Agree(ephemeralKey, publicKey), [.. kemOutput, .. publicKey]), kemOutput);
    }

    public static byte[] Decapsulate(ReadOnlySpan<byte> kemOutput, ReadOnlySpan<byte> privateKey)
    {
        using var key = ImportPrivateKey(privateKey);
        return ExtractAndExpand(Agree(key, kemOutput), [.. kemOutput, .. ExportPublicKey(key)]);
    }

    private static byte[] ExportPublicKey(Key key) => key.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    private static byte[] Agree(Key key, ReadOnlySpan<byte> publicKey)
    {
        ValidatePublicKey(publicKey);
        var other = PublicKey.Import(X25519, publicKey, KeyBlobFormat.RawPublicKey);
        var parameters = new SharedSecretCreationParameters { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };
        using var secret = X25519.Agree(key, other, parameters) ?? throw new MlsException("X25519 gave the zero point");
        return secret.Export(SharedSecretBlobFormat.RawSharedSecret);
    }

    private static byte[] ExtractAndExpand(ReadOnlySpan<byte> dh, ReadOnlySpan<byte> kemContext) =>
        Kdf.Expand(Kdf.Extract([], "eae_prk"u8, dh), "shared_secret"u8, kemContext, SHA256.HashSizeInBytes);
}
