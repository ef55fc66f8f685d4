using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>A proposal or a commit that is signed, but not encrypted (RFC 9420 §6.2).</summary>
internal sealed record PublicMessage(AuthenticatedContent Signed, byte[] MembershipTag)
{
    public static PublicMessage Protect(AuthenticatedContent signed, GroupContext context, byte[] membershipKey) =>
        new(signed, signed.ComputeMembershipTag(membershipKey, context));

    public static PublicMessage Decode(ReadOnlySpan<byte> message) =>
        MlsMessage.Decode(message, WireFormat.PublicMessage, Read);

    public byte[] Encode() => MlsMessage.Encode(WireFormat.PublicMessage, writer =>
    {
        Signed.Content.Write(writer);
        Signed.WriteAuthData(writer);
        writer.WriteOpaque(MembershipTag);
    });

    /// <summary>Checks the group, the epoch and the membership tag. The caller verifies the signature.</summary>
    public AuthenticatedContent Unprotect(GroupContext context, byte[] membershipKey)
    {
        context.ValidateMessage(Signed.Content.GroupId, Signed.Content.Epoch);
        if (Signed.Content.Body is ApplicationData)
            throw new MlsException("application data must be in a PrivateMessage");
        if (!CryptographicOperations.FixedTimeEquals(MembershipTag, Signed.ComputeMembershipTag(membershipKey, context)))
            throw new MlsException("the message's membership tag is invalid");
        return Signed;
    }

    private static PublicMessage Read(ref TlsReader reader)
    {
        var content = FramedContent.Read(ref reader);
        var signed = AuthenticatedContent.ReadAuthData(ref reader, WireFormat.PublicMessage, content);
        return new PublicMessage(signed, reader.ReadOpaque());
    }
}
