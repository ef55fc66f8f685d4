namespace Vivim.Mls;

/// <summary>The public state of an epoch, signed by the member who welcomes others to it (RFC 9420 §12.4.3).</summary>
internal sealed record GroupInfo(
    GroupContext Context, Extension[] Extensions, byte[] ConfirmationTag, int SignerIndex, byte[] Signature)
{
    private static ReadOnlySpan<byte> SignatureLabel => "GroupInfoTBS"u8;

    public static GroupInfo Read(ref TlsReader reader) => new(
        GroupContext.Read(ref reader),
        Extension.ReadList(ref reader),
        ConfirmationTag: reader.ReadOpaque(),
        SignerIndex: reader.ReadIndex(),
        Signature: reader.ReadOpaque());

    public void Write(TlsWriter writer)
    {
        WriteToBeSigned(writer);
        writer.WriteOpaque(Signature);
    }

    public GroupInfo Sign(Signer signer) =>
        this with { Signature = signer.Sign(SignatureLabel, TlsWriter.Encode(WriteToBeSigned)) };

    public void VerifySignature(byte[] signatureKey)
    {
        if (!Signer.Verify(signatureKey, SignatureLabel, TlsWriter.Encode(WriteToBeSigned), Signature))
            throw new MlsException("the GroupInfo's signature is invalid");
    }

    public RatchetTree DecodeTree()
    {
        var extension = Array.Find(Extensions, extension => extension.Type == ExtensionType.RatchetTree)
            ?? throw MlsException.Unsupported("a Welcome without the ratchet_tree extension");
        return TlsReader.Decode(extension.Data, RatchetTree.Read);
    }

    private void WriteToBeSigned(TlsWriter writer)
    {
        Context.Write(writer);
        Extension.WriteList(writer, Extensions);
        writer.WriteOpaque(ConfirmationTag);
        writer.WriteIndex(SignerIndex);
    }
}
