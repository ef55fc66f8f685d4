namespace Vivim.Mls;

/// <summary>A message encrypted to a public key.</summary>
/// <param name="KemOutput">The encapsulated key: the sender's ephemeral X25519 public key.</param>
/// <param name="Ciphertext">The encrypted message, followed by its tag of 16 bytes.</param>
public sealed record HpkeCiphertext(byte[] KemOutput, byte[] Ciphertext)
{
    internal static HpkeCiphertext Read(ref TlsReader reader) => new(reader.ReadOpaque(), reader.ReadOpaque());

    internal void Write(TlsWriter writer)
    {
        writer.WriteOpaque(KemOutput);
        writer.WriteOpaque(Ciphertext);
    }
}

/// <summary>
/// Single-shot HPKE (RFC 9180 §6.1) in base mode, with DHKEM(X25519, HKDF-SHA256), HKDF-SHA256 and AES-128-GCM.
/// Base mode does not authenticate the sender.
/// </summary>
public static class Hpke
{
    /// <summary>Encrypts a message to an X25519 public key.</summary>
    /// <exception cref="MlsException">The key does not have 32 bytes, or has small order.</exception>
    public static HpkeCiphertext Seal(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> info, ReadOnlySpan<byte> aad, ReadOnlySpan<byte> plaintext) =>
        new HpkeSchedule(info).Seal(publicKey, aad, plaintext);

    /// <summary>Decrypts a message with an X25519 private key, which need not be clamped.</summary>
    /// <exception cref="MlsException">The message was altered, or sealed with another key, info or AAD.</exception>
    public static byte[] Open(
        ReadOnlySpan<byte> privateKey, HpkeCiphertext sealedData, ReadOnlySpan<byte> info, ReadOnlySpan<byte> aad) =>
        new HpkeSchedule(info).Open(privateKey, sealedData, aad);
}
