namespace Vivim.Mls;

/// <summary>The signed public keys with which others add a client to a group in its absence (RFC 9420 §10).</summary>
public sealed class KeyPackage
{
    private readonly byte[] initKey;
    private readonly Extension[] extensions;
    private readonly byte[] signature;

    private KeyPackage(byte[] initKey, LeafNode leaf, Extension[] extensions, byte[] signature)
    {
        this.initKey = initKey;
        Leaf = leaf;
        this.extensions = extensions;
        this.signature = signature;
    }

    /// <summary>The basic credential's identity. The caller must check that it owns <see cref="SignatureKey"/>.</summary>
    public byte[] Identity => [.. Leaf.Identity];

    /// <summary>The client's Ed25519 public key.</summary>
    public byte[] SignatureKey => [.. Leaf.SignatureKey];

    /// <summary>The X25519 public key to which a Welcome is encrypted.</summary>
    public byte[] InitKey => [.. initKey];

    internal LeafNode Leaf { get; }

    /// <summary>The KeyPackageRef by which a Welcome addresses this package (§5.2).</summary>
    internal byte[] Reference =>
        field ??= CipherSuite.RefHash("MLS 1.0 KeyPackage Reference"u8, TlsWriter.Encode(Write));

    private static ReadOnlySpan<byte> SignatureLabel => "KeyPackageTBS"u8;

    /// <summary>Decodes an MLSMessage that holds a key package. It does not <see cref="Validate"/> the package.</summary>
    /// <exception cref="MlsException">The message is malformed, or uses a feature that is not supported.</exception>
    public static KeyPackage Decode(ReadOnlySpan<byte> mlsMessage) =>
        MlsMessage.Decode(mlsMessage, WireFormat.KeyPackage, Read);

    /// <summary>Encodes the package as an MLSMessage.</summary>
    public byte[] Encode() => MlsMessage.Encode(WireFormat.KeyPackage, Write);

    /// <summary>Checks the package's signatures, keys, capabilities and lifetime (§10.1).</summary>
    /// <exception cref="MlsException">The package is not valid at this time, or lasts over 367 days.</exception>
    public void Validate(DateTimeOffset now)
    {
        ValidateExceptLifetime();
        Leaf.Lifetime.Validate(now);
    }

    internal static KeyPackage Create(byte[] initKey, LeafNode leaf, Extension[] extensions, Signer signer)
    {
        var toBeSigned = TlsWriter.Encode(new KeyPackage(initKey, leaf, extensions, signature: []).WriteToBeSigned);
        return new KeyPackage(initKey, leaf, extensions, signer.Sign(SignatureLabel, toBeSigned));
    }

    internal static KeyPackage Read(ref TlsReader reader)
    {
        MlsMessage.ReadVersion(ref reader);
        CipherSuite.ReadId(ref reader);
        return new KeyPackage(
            reader.ReadOpaque(), LeafNode.Read(ref reader), Extension.ReadList(ref reader), reader.ReadOpaque());
    }

    internal void Write(TlsWriter writer)
    {
        WriteToBeSigned(writer);
        writer.WriteOpaque(signature);
    }

    /// <summary>Leaves out the clock, so that members who process a commit at different times agree on it.</summary>
    internal void ValidateExceptLifetime()
    {
        Leaf.Validate(LeafNodeSource.KeyPackage, position: null);
        DhKem.ValidatePublicKey(initKey);
        if (initKey.SequenceEqual(Leaf.EncryptionKey))
            throw new MlsException("a key package's init key equals its leaf's encryption key");
        if (!Signer.Verify(Leaf.SignatureKey, SignatureLabel, TlsWriter.Encode(WriteToBeSigned), signature))
            throw new MlsException("a key package's signature is invalid");
    }

    private void WriteToBeSigned(TlsWriter writer)
    {
        writer.WriteUInt16(MlsMessage.Version);
        writer.WriteUInt16(CipherSuite.Id);
        writer.WriteOpaque(initKey);
        Leaf.Write(writer);
        Extension.WriteList(writer, extensions);
    }
}
