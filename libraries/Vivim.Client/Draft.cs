using System.Security.Cryptography;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Media;

namespace Vivim.Client;

/// <summary>A file that is stored already, with its caption.</summary>
public sealed record Attachment(Cid Cid, Caption Caption)
{
    /// <summary>What the upload has done with the file's metadata.</summary>
    public MetadataState Metadata { get; init; }
}

/// <summary>How to upload a file for a post or a profile.</summary>
public sealed record AttachOptions
{
    /// <summary>Describes the file for people who cannot see it.</summary>
    public string Alt { get; init; } = "";

    /// <summary>A profile's file stays pinned until its owner unpins it.</summary>
    public bool IsForProfile { get; init; }

    /// <summary>Whether to upload the file unchanged, with where and when it was taken. Then no file is refused.</summary>
    public bool KeepMetadata { get; init; }
}

/// <summary>What a post, an edit or a profile is to say. <see cref="Document"/> has the limits.</summary>
/// <param name="Language">A BCP 47 tag, or empty.</param>
public sealed record Draft(string Text, string Language = "")
{
    /// <summary>At most 4. <see cref="Person.AttachAsync(Stream, AttachOptions, CancellationToken)"/> makes them.</summary>
    public IReadOnlyList<Attachment> Attachments { get; init; } = [];

    /// <summary>Who may reply, if the draft begins a thread. It needs rules-version 4. Edits and profiles ignore it.</summary>
    public Protocol.V1.ReplyLimit ReplyLimit { get; init; }

    /// <summary>A content warning, behind which readers open the post, or empty.</summary>
    public string Warning { get; init; } = "";

    /// <summary>Hashtags beside those in the text, without "#".</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>
    /// Whom to mention beside those that the text names as "@" and a DID. If it is null, an edit keeps those of the post.
    /// </summary>
    public IReadOnlyList<Did>? Mentions { get; init; }

    /// <summary>The card of a link. If it is null, the node is asked for that of the text's first link.</summary>
    public LinkCard? Card { get; init; }

    /// <summary>Whether to ask the node for no card.</summary>
    public bool OmitsCard { get; init; }

    /// <summary>A profile's name. If it is null, the first line of the text is the name.</summary>
    public string? Name { get; init; }

    /// <summary>Whether a profile says that it is an AI agent's.</summary>
    public bool IsAgent { get; init; }

    /// <summary>Whether the draft has neither a visible character nor a file.</summary>
    public bool IsEmpty => Attachments.Count == 0 && PastedText.IsBlank(Text) && PastedText.IsBlank(Warning);

    /// <summary>The draft that says what a revision says.</summary>
    /// <param name="files">The revision's files, which the document describes.</param>
    public static Draft Of(Document document, PostFiles files) => new(document.Text, document.Language)
    {
        Attachments = [.. files.Attachments.Zip(document.Captions, (cid, caption) => new Attachment(cid, caption))],
        Warning = document.Warning,
        Tags = [.. document.Tags.Except(Hashtags.Find($"{document.Warning}\n{document.Text}"))],
        Card = document.Card,
        Name = document.Name.Length > 0 ? document.Name : null,
        IsAgent = document.IsAgent,
    };

    /// <summary>
    /// The document of this draft for one transaction, with a fresh salt. Every line break becomes a line feed.
    /// </summary>
    public Document ToDocument(Did author, ulong nonce)
    {
        var salt = new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size));
        var captions = Attachments.Select(one => one.Caption with { Alt = PastedText.NormalizeLines(one.Caption.Alt) });
        var document = new Document(author, nonce, salt, PastedText.NormalizeLines(Text), Language, [.. captions]);
        if (Name is not null) return document with { Name = Name.Trim(), IsAgent = IsAgent };

        return document with
        {
            Warning = Warning.Trim(),
            Tags = [.. Tags.Union(Hashtags.Find($"{Warning}\n{Text}")).Take(Math.Max(Tags.Count, Hashtags.MaxCount))],
            Mentions = [.. (Mentions ?? []).Union(Protocol.Content.Mentions.Find(Text))],
            Card = Card,
        };
    }
}
