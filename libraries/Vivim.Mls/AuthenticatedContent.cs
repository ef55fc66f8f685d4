namespace Vivim.Mls;

/// <summary>Content with its sender's signature (RFC 9420 §6.1).</summary>
/// <param name="ConfirmationTag">Encoded only for a commit. It depends on the signature, so it is set afterwards.</param>
internal sealed record AuthenticatedContent(
    WireFormat WireFormat, FramedContent Content, byte[] Signature, byte[] ConfirmationTag)
{
    private static ReadOnlySpan<byte> SignatureLabel => "FramedContentTBS"u8;

    public static AuthenticatedContent Sign(WireFormat format, FramedContent content, GroupContext context, Signer signer)
    {
        var unsigned = new AuthenticatedContent(format, content, Signature: [], ConfirmationTag: []);
        return unsigned with { Signature = signer.Sign(SignatureLabel, unsigned.EncodeToBeSigned(context).Written) };
    }

    /// <summary>Reads the FramedContentAuthData that follows some content.</summary>
    public static AuthenticatedContent ReadAuthData(ref TlsReader reader, WireFormat format, FramedContent content) =>
        new(format, content, reader.ReadOpaque(), content.Body is Commit ? reader.ReadOpaque() : []);

    public void WriteAuthData(TlsWriter writer)
    {
        writer.WriteOpaque(Signature);
        if (Content.Body is Commit) writer.WriteOpaque(ConfirmationTag);
    }

    public void VerifySignature(byte[] signatureKey, GroupContext context)
    {
        if (!Signer.Verify(signatureKey, SignatureLabel, EncodeToBeSigned(context).Written, Signature))
            throw new MlsException("the message's signature is invalid");
    }

    /// <summary>Computes the MAC that shows that a PublicMessage comes from a member of the epoch (§6.2).</summary>
    public byte[] ComputeMembershipTag(byte[] membershipKey, GroupContext context)
    {
        var input = EncodeToBeSigned(context);
        WriteAuthData(input);
        return CipherSuite.Mac(membershipKey, input.Written);
    }

    /// <summary>Computes the ProposalRef by which a commit refers to this message (§5.2).</summary>
    public byte[] ComputeProposalReference()
    {
        var input = new TlsWriter();
        input.WriteUInt16((ushort)WireFormat);
        Content.Write(input);
        WriteAuthData(input);
        return CipherSuite.RefHash("MLS 1.0 Proposal Reference"u8, input.Written);
    }

    private TlsWriter EncodeToBeSigned(GroupContext context)
    {
        var writer = new TlsWriter();
        writer.WriteUInt16(MlsMessage.Version);
        writer.WriteUInt16((ushort)WireFormat);
        Content.Write(writer);
        context.Write(writer);
        return writer;
    }
}
