using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Content;

/// <summary>The files of one revision of a post, or of a profile.</summary>
/// <param name="Document">Names a <see cref="Content.Document"/>.</param>
public sealed record PostFiles(Cid Document, IReadOnlyList<Cid> Attachments)
{
    /// <summary>The most attachments of a post.</summary>
    public const int MaxAttachments = 4;

    /// <summary>The reason of a pin that a client makes for a post. The node removes such a pin once its owner no longer publishes the file.</summary>
    public const string PinReason = "post";

    /// <summary>As <see cref="PinReason"/>, for a profile.</summary>
    public const string ProfilePinReason = "profile";

    /// <summary>What a repost names: the CID of no bytes.</summary>
    public static PostFiles None { get; } = new(Cid.Of(CidCodec.Raw, []), []);

    /// <summary>Whether these are <see cref="None"/>.</summary>
    public bool IsNone => Document == None.Document && Attachments.Count == 0;

    /// <summary>Lists the document and the attachments. A repost has neither.</summary>
    public IEnumerable<Cid> List() => IsNone ? [] : Attachments.Prepend(Document);

    /// <summary>Whether a pin with a reason ends once its owner no longer publishes the file.</summary>
    public static bool IsPublishing(string? reason) => reason is PinReason or ProfilePinReason;

    /// <summary>Reads the CIDs of a transaction from their texts.</summary>
    /// <exception cref="MalformedException">The message breaks the limits of transaction.proto.</exception>
    public static PostFiles FromMessage(V1.PostCids? message)
    {
        if (!Cid.TryParse(message?.Document ?? "", out var document) || document.Codec != CidCodec.Raw)
            throw new MalformedException("the document is not the CID of a single leaf");
        return message!.Attachments is { Count: <= MaxAttachments } texts && texts.Distinct().Count() == texts.Count
            ? new PostFiles(document, [.. texts.Select(Cid.Parse)])
            : throw new MalformedException($"there are at most {MaxAttachments} attachments, and none twice");
    }

    /// <summary>The protobuf form, with the CIDs as text.</summary>
    public V1.PostCids ToMessage() => new() { Document = $"{Document}", Attachments = { Attachments.Select(cid => $"{cid}") } };

    /// <summary>Writes the document's CID and the list of attachments, and returns the writer.</summary>
    public CanonicalWriter Encode(CanonicalWriter writer)
    {
        writer.Raw(Document.ToBytes()).U32((uint)Attachments.Count);
        foreach (var attachment in Attachments) writer.Raw(attachment.ToBytes());
        return writer;
    }

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is truncated, or holds no CIDs.</exception>
    public static PostFiles Decode(ref CanonicalReader reader)
    {
        var document = Cid.FromBytes(reader.Raw(Cid.Size));
        var attachments = new Cid[reader.Count(MaxAttachments, Cid.Size)];
        for (var i = 0; i < attachments.Length; i++) attachments[i] = Cid.FromBytes(reader.Raw(Cid.Size));
        return new PostFiles(document, attachments);
    }
}
