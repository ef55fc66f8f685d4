using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>A message whose content and sender are encrypted (RFC 9420 §6.3).</summary>
internal sealed record PrivateMessage(
    byte[] GroupId,
    ulong Epoch,
    ContentType ContentType,
    byte[] AuthenticatedData,
    byte[] EncryptedSenderData,
    byte[] Ciphertext)
{
    /// <summary>The plaintext is padded to a multiple of this size, to hide the content's exact length (§15.1).</summary>
    private const int PaddingBlockSize = 64;

    public static PrivateMessage Protect(AuthenticatedContent signed, MessageKey key, byte[] senderDataSecret)
    {
        var plaintext = new TlsWriter();
        signed.Content.Body.Write(plaintext);
        signed.WriteAuthData(plaintext);
        plaintext.WriteBytes(new byte[(PaddingBlockSize - (plaintext.Length % PaddingBlockSize)) % PaddingBlockSize]);
        return Encrypt(signed.Content, plaintext.Written, key, senderDataSecret);
    }

    /// <summary>Encrypts an encoded PrivateMessageContent under the header of the given content.</summary>
    public static PrivateMessage Encrypt(
        FramedContent content, ReadOnlySpan<byte> plaintext, MessageKey key, byte[] senderDataSecret)
    {
        var header = new PrivateMessage(
            content.GroupId, content.Epoch, content.Body.ContentType, content.AuthenticatedData, [], []);
        var reuseGuard = RandomNumberGenerator.GetBytes(SenderData.ReuseGuardSize);
        var senderData = new SenderData(content.Sender, key.Generation, reuseGuard);
        var ciphertext = senderData.Guard(key.Key).Seal(TlsWriter.Encode(header.WriteContentAad), plaintext);
        var encryptedSenderData = SenderData.DeriveKey(senderDataSecret, ciphertext)
            .Seal(TlsWriter.Encode(header.WriteSenderDataAad), TlsWriter.Encode(senderData.Write));
        return header with { EncryptedSenderData = encryptedSenderData, Ciphertext = ciphertext };
    }

    public static PrivateMessage Decode(ReadOnlySpan<byte> message) =>
        MlsMessage.Decode(message, WireFormat.PrivateMessage, Read);

    public byte[] Encode() => MlsMessage.Encode(WireFormat.PrivateMessage, writer =>
    {
        WriteContentAad(writer);
        writer.WriteOpaque(EncryptedSenderData);
        writer.WriteOpaque(Ciphertext);
    });

    /// <summary>Checks the group and the epoch, and decrypts the sender data.</summary>
    public SenderData DecryptSenderData(GroupContext context, byte[] senderDataSecret)
    {
        context.ValidateMessage(GroupId, Epoch);
        var key = SenderData.DeriveKey(senderDataSecret, Ciphertext);
        return TlsReader.Decode(key.Open(TlsWriter.Encode(WriteSenderDataAad), EncryptedSenderData), SenderData.Read);
    }

    /// <summary>
    /// Decrypts the content with the key that the sender data names. The caller verifies the signature.
    /// </summary>
    public AuthenticatedContent DecryptContent(SenderData senderData, AeadKey key)
    {
        var reader = new TlsReader(senderData.Guard(key).Open(TlsWriter.Encode(WriteContentAad), Ciphertext));
        var body = MessageBody.Read(ref reader, ContentType);
        var content = new FramedContent(GroupId, Epoch, senderData.Sender, AuthenticatedData, body);
        var signed = AuthenticatedContent.ReadAuthData(ref reader, WireFormat.PrivateMessage, content);
        if (reader.Remaining.ContainsAnyExcept((byte)0)) throw new MlsException("the message's padding is not zero");
        return signed;
    }

    private static PrivateMessage Read(ref TlsReader reader) => new(
        GroupId: reader.ReadOpaque(),
        Epoch: reader.ReadUInt64(),
        ContentType: (ContentType)reader.ReadByte(),
        AuthenticatedData: reader.ReadOpaque(),
        EncryptedSenderData: reader.ReadOpaque(),
        Ciphertext: reader.ReadOpaque());

    private void WriteSenderDataAad(TlsWriter writer)
    {
        writer.WriteOpaque(GroupId);
        writer.WriteUInt64(Epoch);
        writer.WriteByte((byte)ContentType);
    }

    private void WriteContentAad(TlsWriter writer)
    {
        WriteSenderDataAad(writer);
        writer.WriteOpaque(AuthenticatedData);
    }
}
