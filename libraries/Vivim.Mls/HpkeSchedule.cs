using NSec.Cryptography;

namespace Vivim.Mls;

/// <summary>
/// The base-mode key schedule of RFC 9180 §5.1 for one <c>info</c>, which it hashes once for any number of recipients.
/// That matters for a Welcome, whose <c>info</c> holds the whole ratchet tree.
/// </summary>
internal sealed class HpkeSchedule(ReadOnlySpan<byte> info)
{
    private const byte BaseMode = 0;

    private static readonly LabeledKdf Kdf = new([.. "HPKE"u8, 0x00, 0x20, 0x00, 0x01, 0x00, 0x01]);
    private static readonly byte[] PskIdHash = Kdf.Extract([], "psk_id_hash"u8, []);

    private readonly byte[] context = [BaseMode, .. PskIdHash, .. Kdf.Extract([], "info_hash"u8, info)];

    public HpkeCiphertext Seal(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> aad, ReadOnlySpan<byte> plaintext)
    {
        using var ephemeralKey = Key.Create(KeyAgreementAlgorithm.X25519);
        var (sharedSecret, kemOutput) = DhKem.Encapsulate(publicKey, ephemeralKey);
        return new HpkeCiphertext(kemOutput, DeriveKey(sharedSecret).Seal(aad, plaintext));
    }

    public byte[] Open(ReadOnlySpan<byte> privateKey, HpkeCiphertext sealedData, ReadOnlySpan<byte> aad) =>
        DeriveKey(DhKem.Decapsulate(sealedData.KemOutput, privateKey)).Open(aad, sealedData.Ciphertext);

    /// <summary>Derives the key and the base nonce, which is the nonce of a context's first message.</summary>
    public AeadKey DeriveKey(ReadOnlySpan<byte> sharedSecret)
    {
        var secret = Kdf.Extract(sharedSecret, "secret"u8, []);
        return new AeadKey(
            Kdf.Expand(secret, "key"u8, context, AeadKey.KeySize),
            Kdf.Expand(secret, "base_nonce"u8, context, AeadKey.NonceSize));
    }
}
