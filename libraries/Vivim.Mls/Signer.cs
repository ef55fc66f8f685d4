using NSec.Cryptography;

namespace Vivim.Mls;

/// <summary>
/// SignWithLabel and VerifyWithLabel (RFC 9420 §5.1.2) with Ed25519. Importing a seed costs more than signing, so an
/// operation makes all its signatures with one signer.
/// </summary>
internal sealed class Signer : IDisposable
{
    public const int SeedSize = 32;

    private static readonly SignatureAlgorithm Ed25519 = SignatureAlgorithm.Ed25519;

    private readonly Key key;

    public Signer(ReadOnlySpan<byte> seed)
    {
        if (seed.Length != SeedSize) throw new MlsException($"an Ed25519 seed must have {SeedSize} bytes");
        key = Key.Import(Ed25519, seed, KeyBlobFormat.RawPrivateKey);
    }

    public byte[] SignatureKey => key.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    public static bool Verify(
        ReadOnlySpan<byte> signatureKey, ReadOnlySpan<byte> label, ReadOnlySpan<byte> content, byte[] signature) =>
        PublicKey.TryImport(Ed25519, signatureKey, KeyBlobFormat.RawPublicKey, out var publicKey)
        && publicKey is not null
        && Ed25519.Verify(publicKey, CipherSuite.AddLabel(label, content), signature);

    public byte[] Sign(ReadOnlySpan<byte> label, ReadOnlySpan<byte> content) =>
        Ed25519.Sign(key, CipherSuite.AddLabel(label, content));

    public void Dispose() => key.Dispose();
}
