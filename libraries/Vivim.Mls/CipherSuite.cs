using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>
/// MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519 with the labeled operations of RFC 9420 §5 and §8.
/// <see cref="Signer"/> has its signatures.
/// </summary>
internal static class CipherSuite
{
    public const ushort Id = 0x0001;

    /// <summary>KDF.Nh: the size of hashes and of secrets.</summary>
    public const int HashSize = SHA256.HashSizeInBytes;

    public static void ReadId(ref TlsReader reader)
    {
        var id = reader.ReadUInt16();
        if (id != Id) throw MlsException.Unsupported($"cipher suite 0x{id:X4}");
    }

    public static byte[] CreateSecret() => RandomNumberGenerator.GetBytes(HashSize);

    /// <summary>Reads a secret that is encoded as a vector.</summary>
    public static byte[] ReadSecret(ref TlsReader reader) => RequireSecret(reader.ReadOpaque());

    public static byte[] RequireSecret(byte[] secret) =>
        secret.Length == HashSize ? secret : throw new MlsException($"a secret must have {HashSize} bytes");

    public static byte[] Hash(ReadOnlySpan<byte> data) => SHA256.HashData(data);

    public static byte[] Mac(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) => HMACSHA256.HashData(key, data);

    public static byte[] Extract(byte[] salt, byte[] ikm) => HKDF.Extract(HashAlgorithmName.SHA256, ikm, salt);

    /// <summary>RefHash of §5.2, whose label gets no prefix.</summary>
    public static byte[] RefHash(ReadOnlySpan<byte> label, ReadOnlySpan<byte> value)
    {
        var input = new TlsWriter();
        input.WriteOpaque(label);
        input.WriteOpaque(value);
        return Hash(input.Written);
    }

    public static byte[] ExpandWithLabel(byte[] secret, ReadOnlySpan<byte> label, ReadOnlySpan<byte> context, int length)
    {
        byte[] kdfLabel = [(byte)(length >> 8), (byte)length, .. AddLabel(label, context)];
        return HKDF.Expand(HashAlgorithmName.SHA256, secret, length, kdfLabel);
    }

    public static byte[] DeriveSecret(byte[] secret, ReadOnlySpan<byte> label) =>
        ExpandWithLabel(secret, label, [], HashSize);

    /// <summary>DeriveTreeSecret of §9.1.</summary>
    public static byte[] DeriveTreeSecret(byte[] secret, ReadOnlySpan<byte> label, uint generation, int length)
    {
        Span<byte> context = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(context, generation);
        return ExpandWithLabel(secret, label, context, length);
    }

    /// <summary>Derives the key and the nonce for sender data (§6.3.2) or for a GroupInfo (§12.4.3.1).</summary>
    public static AeadKey DeriveAeadKey(byte[] secret, ReadOnlySpan<byte> context) => new(
        ExpandWithLabel(secret, "key"u8, context, AeadKey.KeySize),
        ExpandWithLabel(secret, "nonce"u8, context, AeadKey.NonceSize));

    /// <summary>Sets up EncryptWithLabel and DecryptWithLabel (§5.1.3), both of which use an empty AAD.</summary>
    public static HpkeSchedule SetUpHpke(ReadOnlySpan<byte> label, ReadOnlySpan<byte> context) =>
        new(AddLabel(label, context));

    /// <summary>Encodes a SignContent or an EncryptContext, which is also the tail of a KDFLabel.</summary>
    public static ReadOnlySpan<byte> AddLabel(ReadOnlySpan<byte> label, ReadOnlySpan<byte> content)
    {
        var writer = new TlsWriter();
        writer.WriteOpaque([.. "MLS 1.0 "u8, .. label]);
        writer.WriteOpaque(content);
        return writer.Written;
    }
}
