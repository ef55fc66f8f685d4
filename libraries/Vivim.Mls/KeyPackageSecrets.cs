namespace Vivim.Mls;

/// <summary>What a client presents in its leaf, and the key with which it signs.</summary>
/// <param name="Identity">The identity of the basic credential.</param>
/// <param name="SignatureSeed">The Ed25519 seed, of 32 bytes.</param>
public sealed record LeafIdentity(byte[] Identity, byte[] SignatureSeed);

/// <summary>
/// A key package with its private keys. Joining does not consume it, so it can serve several groups as a last resort
/// (RFC 9420 §16.8). Until it is deleted, it can open every Welcome that was addressed to it.
/// </summary>
public sealed class KeyPackageSecrets
{
    private const ushort FormatVersion = 1;

    private readonly byte[] initPrivateKey;

    internal KeyPackageSecrets(KeyPackage package, byte[] initPrivateKey, byte[] leafPrivateKey, byte[] signatureSeed)
    {
        KeyPackage = package;
        this.initPrivateKey = initPrivateKey;
        LeafKeys = new HpkeKeyPair(leafPrivateKey, package.Leaf.EncryptionKey);
        SignatureSeed = signatureSeed;
    }

    /// <summary>The public half, to be published.</summary>
    public KeyPackage KeyPackage { get; }

    /// <summary>The X25519 private key that belongs to the package's init key.</summary>
    public byte[] InitPrivateKey => [.. initPrivateKey];

    internal HpkeKeyPair LeafKeys { get; }

    internal byte[] SignatureSeed { get; }

    /// <summary>Creates a key package with fresh init and encryption keys.</summary>
    /// <exception cref="MlsException">The seed has the wrong size, or the lifetime ends before it begins.</exception>
    public static KeyPackageSecrets Create(LeafIdentity identity, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        if (notAfter < notBefore) throw new MlsException("the lifetime ends before it begins");
        using var signer = new Signer(identity.SignatureSeed);
        var initKeys = DhKem.GenerateKeyPair();
        var leafKeys = DhKem.GenerateKeyPair();
        var leaf =
            LeafNode.Create(leafKeys.PublicKey, identity.Identity, Lifetime.Between(notBefore, notAfter), signer);
        var package = KeyPackage.Create(initKeys.PublicKey, leaf, extensions: [], signer);
        return new KeyPackageSecrets(package, initKeys.PrivateKey, leafKeys.PrivateKey, [.. identity.SignatureSeed]);
    }

    /// <summary>Restores what <see cref="Serialize"/> returned.</summary>
    /// <exception cref="MlsException">The bytes are malformed, or of another format version.</exception>
    public static KeyPackageSecrets Deserialize(ReadOnlySpan<byte> serialized) => TlsReader.Decode(serialized, Read);

    /// <summary>Encodes the package, its private keys and the signature seed, all unencrypted.</summary>
    public byte[] Serialize() => TlsWriter.Encode(writer =>
    {
        writer.WriteUInt16(FormatVersion);
        KeyPackage.Write(writer);
        writer.WriteBytes(initPrivateKey);
        writer.WriteBytes(LeafKeys.PrivateKey);
        writer.WriteBytes(SignatureSeed);
    });

    private static KeyPackageSecrets Read(ref TlsReader reader)
    {
        var version = reader.ReadUInt16();
        if (version != FormatVersion)
            throw MlsException.Unsupported($"key package secrets of format version {version}");
        return new KeyPackageSecrets(
            KeyPackage.Read(ref reader),
            initPrivateKey: reader.ReadBytes(DhKem.KeySize),
            leafPrivateKey: reader.ReadBytes(DhKem.KeySize),
            signatureSeed: reader.ReadBytes(Signer.SeedSize));
    }
}
