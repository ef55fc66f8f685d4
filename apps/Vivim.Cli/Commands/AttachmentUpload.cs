using System.CommandLine;
using Vivim.Cli.Commands.Syncing;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>Uploads the files of one post or profile, keeps copies, and tells the user what became of their metadata.</summary>
internal sealed class AttachmentUpload(CommandContext context, Person person)
{
    public static readonly Option<bool> KeepMetadata = new("--keep-metadata")
    {
        Description = "Send the files unchanged, with where and when they were taken, also those that cannot be cleaned",
    };

    private readonly List<string> warnings = [];
    private readonly Dictionary<Cid, byte[]> copies = [];

    /// <summary>Uploads a file without its metadata, unless the user keeps that.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public async Task<Attachment> UploadAsync(FileInfo file, AttachOptions options, CancellationToken cancellationToken)
    {
        await using var bytes = RegularFile.Open(file.FullName);
        var sent = AttachmentCleaning.Clean(context, file, bytes).Bytes;
        options = options with { KeepMetadata = context.Arguments.GetValue(KeepMetadata) };
        var attachment = await person.AttachAsync(bytes, options, cancellationToken);
        if (bytes.Length <= PublishedFolder.MaxFileBytes)
        {
            sent.Position = 0;
            copies[attachment.Cid] = new byte[sent.Length];
            await sent.ReadExactlyAsync(copies[attachment.Cid], cancellationToken);
        }

        AttachmentCleaning.Report(context, file, attachment.Metadata, Warn);
        return attachment;
    }

    /// <summary>Publishes a revision, and keeps its text and files in the <see cref="PublishedFolder"/>.</summary>
    /// <param name="postOf">Names the revision's post, or gives null for the profile.</param>
    public async Task<V1.TransactionReceipt> PublishAsync(
        Func<Task<V1.TransactionReceipt>> publish, Func<V1.TransactionReceipt, Hash256?> postOf)
    {
        person.OnPublished = document => copies[Cid.Of(CidCodec.Raw, document)] = document;
        var receipt = await publish();
        try
        {
            var folder = new PublishedFolder(context.Keys, person.Did);
            var post = postOf(receipt);
            // The chain keeps no earlier profiles.
            if (post is null) folder.Remove(post);
            foreach (var (cid, bytes) in copies) folder.Add(post, cid, bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            Warn($"it is published, but this machine keeps no copy for a move: {e.Message.TrimEnd('.')}");
        }

        return receipt;
    }

    /// <summary>Tells the user now, or with <c>--json</c> beside the receipt.</summary>
    public void Warn(string warning)
    {
        warnings.Add(warning);
        context.Terminal.Remark($"Warning: {warning}.");
    }

    /// <summary>Shows the receipt. With <c>--json</c> it carries the warnings, since nothing else is printed.</summary>
    public void ShowReceipt(V1.TransactionReceipt receipt, string name = "transaction")
    {
        if (warnings.Count == 0 || !context.Terminal.IsJson) context.Terminal.ShowReceipt(receipt, name);
        else context.Terminal.Show(new { receipt.TransactionId, receipt.Height, warnings });
    }
}
