namespace Vivim.Mls;

internal enum LeafNodeSource : byte
{
    KeyPackage = 1,
    Update = 2,
    Commit = 3,
}

/// <summary>The period in which a key package is valid, in Unix seconds, including both ends.</summary>
internal readonly record struct Lifetime(ulong NotBefore, ulong NotAfter)
{
    /// <summary>RFC 9420 §7.2 asks for a maximum. A device's own packages last 366 days.</summary>
    private const ulong MaxDays = 367;

    public static Lifetime Between(DateTimeOffset notBefore, DateTimeOffset notAfter) =>
        new(ToSeconds(notBefore), ToSeconds(notAfter));

    public static Lifetime Read(ref TlsReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    public void Write(TlsWriter writer)
    {
        writer.WriteUInt64(NotBefore);
        writer.WriteUInt64(NotAfter);
    }

    public void Validate(DateTimeOffset now)
    {
        if (ToSeconds(now) < NotBefore) throw new MlsException("the key package's lifetime has not begun");
        if (ToSeconds(now) > NotAfter) throw new MlsException("the key package's lifetime has expired");
        if (NotAfter - NotBefore > MaxDays * TimeSpan.SecondsPerDay)
            throw new MlsException($"the key package's lifetime is longer than {MaxDays} days");
    }

    private static ulong ToSeconds(DateTimeOffset time) => (ulong)Math.Max(0, time.ToUnixTimeSeconds());
}

/// <summary>The place in a group to which the signature of an updated leaf binds it.</summary>
internal sealed record LeafPosition(byte[] GroupId, int LeafIndex);

/// <summary>A member's keys, credential and capabilities, signed by that member (RFC 9420 §7.2).</summary>
/// <param name="Lifetime">Encoded only if the source is a key package.</param>
/// <param name="ParentHash">Encoded only if the source is a commit.</param>
internal sealed record LeafNode(
    byte[] EncryptionKey,
    byte[] SignatureKey,
    byte[] Identity,
    Capabilities Capabilities,
    LeafNodeSource Source,
    Lifetime Lifetime,
    byte[] ParentHash,
    Extension[] Extensions,
    byte[] Signature) : Node(EncryptionKey, ParentHash)
{
    public override NodeType Type => NodeType.Leaf;

    private static ReadOnlySpan<byte> SignatureLabel => "LeafNodeTBS"u8;

    /// <summary>Creates the leaf of a key package or of a group's creator.</summary>
    public static LeafNode Create(byte[] encryptionKey, byte[] identity, Lifetime lifetime, Signer signer)
    {
        var leaf = new LeafNode(
            encryptionKey,
            signer.SignatureKey,
            [.. identity],
            Capabilities.Own,
            LeafNodeSource.KeyPackage,
            lifetime,
            ParentHash: [],
            Extensions: [],
            Signature: []);
        return leaf.Sign(signer, position: null);
    }

    public static LeafNode Read(ref TlsReader reader)
    {
        var encryptionKey = reader.ReadOpaque();
        var signatureKey = reader.ReadOpaque();
        var identity = BasicCredential.Read(ref reader);
        var capabilities = Capabilities.Read(ref reader);
        var source = (LeafNodeSource)reader.ReadByte();
        if (!Enum.IsDefined(source)) throw new MlsException($"unknown leaf node source {source}");
        var lifetime = source == LeafNodeSource.KeyPackage ? Lifetime.Read(ref reader) : default;
        var parentHash = source == LeafNodeSource.Commit ? reader.ReadOpaque() : [];
        var extensions = Extension.ReadList(ref reader);
        var signature = reader.ReadOpaque();
        return new LeafNode(
            encryptionKey, signatureKey, identity, capabilities, source, lifetime, parentHash, extensions, signature);
    }

    public override void Write(TlsWriter writer)
    {
        WriteContent(writer);
        writer.WriteOpaque(Signature);
    }

    /// <summary>Returns the unsigned successor of this leaf for an Update or an UpdatePath.</summary>
    public LeafNode Renew(byte[] encryptionKey, LeafNodeSource source, byte[] parentHash) =>
        this with { EncryptionKey = encryptionKey, Source = source, Lifetime = default, ParentHash = parentHash };

    /// <summary>Returns this leaf with a new signature. The position is null for the leaf of a key package.</summary>
    public LeafNode Sign(Signer signer, LeafPosition? position) =>
        this with { Signature = signer.Sign(SignatureLabel, EncodeToBeSigned(position)) };

    /// <summary>Makes the checks of §7.3 that need neither the other leaves nor the time.</summary>
    public void Validate(LeafNodeSource expectedSource, LeafPosition? position)
    {
        if (Source != expectedSource) throw new MlsException($"a leaf has source {Source} instead of {expectedSource}");
        DhKem.ValidatePublicKey(EncryptionKey);
        Capabilities.Validate(Extensions);
        if (!Signer.Verify(SignatureKey, SignatureLabel, EncodeToBeSigned(position), Signature))
            throw new MlsException("a leaf's signature is invalid");
    }

    /// <summary>
    /// Checks that this leaf may replace another. §5.3.3 leaves that policy to the application. Here a leaf keeps the
    /// identity and the signature key that the application accepted when the member was added.
    /// </summary>
    public void ValidateSuccessorOf(LeafNode previous)
    {
        if (!Identity.SequenceEqual(previous.Identity) || !SignatureKey.SequenceEqual(previous.SignatureKey))
            throw MlsException.Unsupported("changing a member's identity or signature key");
    }

    private ReadOnlySpan<byte> EncodeToBeSigned(LeafPosition? position)
    {
        var writer = new TlsWriter();
        WriteContent(writer);
        if (Source != LeafNodeSource.KeyPackage)
        {
            ArgumentNullException.ThrowIfNull(position);
            writer.WriteOpaque(position.GroupId);
            writer.WriteIndex(position.LeafIndex);
        }

        return writer.Written;
    }

    private void WriteContent(TlsWriter writer)
    {
        writer.WriteOpaque(EncryptionKey);
        writer.WriteOpaque(SignatureKey);
        BasicCredential.Write(writer, Identity);
        Capabilities.Write(writer);
        writer.WriteByte((byte)Source);
        if (Source == LeafNodeSource.KeyPackage) Lifetime.Write(writer);
        if (Source == LeafNodeSource.Commit) writer.WriteOpaque(ParentHash);
        Extension.WriteList(writer, Extensions);
    }
}
