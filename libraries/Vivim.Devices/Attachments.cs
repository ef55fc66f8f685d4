using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>
/// Stores and fetches the files of messages. Nodes get only ciphertext, under the sender's storage quota.
/// </summary>
internal sealed class Attachments
{
    private const string PinReason = "message";

    private readonly ContentClient content;
    private readonly string folder;

    internal Attachments(ContentClient content, string folder)
    {
        this.content = content;
        this.folder = folder;
    }

    /// <summary>Encrypts and uploads a file as it is. The stream must be seekable.</summary>
    public async Task<MessageAttachment> UploadAsync(Stream file, string name, CancellationToken cancellation)
    {
        var header = new byte[MediaType.HeaderBytes];
        file.Position = 0;
        var length = await file.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, cancellation);
        file.Position = 0;
        var mediaType = MediaType.Of(header.AsSpan(0, length));
        var hash = MessageRules.Classify(mediaType) == MessageType.Image ? await SHA256.HashDataAsync(file, cancellation) : [];
        file.Position = 0;

        var key = Aead.GenerateKey();
        await using var ciphertext = CreateScratchFile();
        var size = FileCipher.Encrypt(key.Span, file, ciphertext);
        ciphertext.Position = 0;
        var uploaded = await content.PutAsync(ciphertext, reason: PinReason, cancellationToken: cancellation);
        return new MessageAttachment
        {
            Cid = uploaded.File.Cid.ToString(),
            Key = key,
            Size = (ulong)size,
            MediaType = mediaType,
            Hash = ByteString.CopyFrom(hash),
            Name = name,
        };
    }

    /// <summary>Fetches and decrypts a file.</summary>
    /// <exception cref="Protocol.Encoding.MalformedException">
    /// The file does not match its key. Discard the target.
    /// </exception>
    public async Task DownloadAsync(MessageAttachment attachment, Stream target, CancellationToken cancellation)
    {
        await using var ciphertext = CreateScratchFile();
        await content.GetAsync(Cid.Parse(attachment.Cid), ciphertext, cancellationToken: cancellation);
        ciphertext.Position = 0;
        FileCipher.Decrypt(attachment.Key.Span, ciphertext, target);
    }

    /// <summary>Unpins this person's files, so that the nodes free them.</summary>
    public async Task ReleaseAsync(IEnumerable<MessageAttachment> attachments, CancellationToken cancellation)
    {
        foreach (var attachment in attachments)
        {
            await content.UnpinAsync(Cid.Parse(attachment.Cid), cancellationToken: cancellation);
        }
    }

    private FileStream CreateScratchFile() => new(
        Path.Combine(folder, $"{Path.GetRandomFileName()}.part"),
        new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose,
        });
}
