using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Content;

/// <summary>Describes an attachment.</summary>
/// <param name="MediaType">The author's claim. A node serves a file by the type of its bytes.</param>
/// <param name="Alt">Describes the file for people who cannot see it.</param>
public sealed record Caption(string MediaType, string Alt)
{
    /// <summary>The width in pixels of a picture or a video as it is shown, or 0.</summary>
    public uint Width { get; init; }

    /// <summary>The height in pixels, or 0.</summary>
    public uint Height { get; init; }
}

/// <summary>What a document belongs to. Format 1 gives its first line a meaning for each.</summary>
public enum DocumentKind
{
    /// <summary>A revision of a post.</summary>
    Post,

    /// <summary>A profile.</summary>
    Profile,
}

/// <summary>What one revision of a post or a profile says. It travels beside the chain (docs/spec/social.md).</summary>
/// <param name="Nonce">
/// The nonce of the author's transaction that names the document. So a document serves one revision, and its storage quota pays for it.
/// </param>
/// <param name="Salt">Random, so that nobody can guess a deleted text from its CID.</param>
/// <param name="Text">A post's text, or what a profile says about its person.</param>
/// <param name="Language">A BCP 47 tag, or empty.</param>
public sealed record Document(Did Author, ulong Nonce, Hash256 Salt, string Text, string Language, IReadOnlyList<Caption> Captions)
{
    /// <summary>No document has more bytes.</summary>
    public const int MaxSize = 16 << 10;

    /// <summary>The longest text, in bytes of UTF-8.</summary>
    public const int MaxTextBytes = 8_000;

    /// <summary>The most characters of a profile's name.</summary>
    public const int MaxNameLength = 64;

    internal const int MaxAltBytes = 1_500, MaxLanguageLength = 35, MaxMediaTypeBytes = 100, MaxMentions = 16;

    /// <summary>A content warning, behind which clients fold the rest, or empty.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The hashtags, without "#".</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Whom this revision mentions. Only the list in its transaction notifies.</summary>
    public IReadOnlyList<Did> Mentions { get; init; } = [];

    /// <summary>The card of a link, or null.</summary>
    public LinkCard? Card { get; init; }

    /// <summary>A profile's name, or empty.</summary>
    public string Name { get; init; } = "";

    /// <summary>Whether a profile says that it is an AI agent's.</summary>
    public bool IsAgent { get; init; }

    /// <summary>Whether it says nothing, as the document of a repost before rules-version 5.</summary>
    public bool IsEmpty => this is { Text: "", Warning: "", Card: null, Tags.Count: 0, Captions.Count: 0 };

    /// <summary>Reads a document of either format. <see cref="State.Revision.Open"/> also checks that it belongs to a revision.</summary>
    /// <exception cref="MalformedException">The input is not a document.</exception>
    public static Document FromBytes(ReadOnlySpan<byte> bytes, DocumentKind kind = DocumentKind.Post) =>
        DocumentCodec.Decode(bytes, kind);

    /// <summary>The bytes that the author uploads, and that the post names by their CID. They are of the newest format.</summary>
    /// <exception cref="MalformedException">A field breaks its limit. The message says which.</exception>
    public byte[] ToBytes()
    {
        CheckFields();
        var bytes = DocumentCodec.Encode(this);
        return bytes.Length <= MaxSize
            ? bytes
            : throw new MalformedException($"the text, alt texts, tags and card have at most {MaxSize} bytes together");
    }

    /// <summary>Checks the limits of docs/spec/social.md.</summary>
    /// <exception cref="MalformedException">A field breaks its limit. The message says which.</exception>
    public void Check() => ToBytes();

    /// <summary>
    /// Lists all that a reader can see, apart from the alt texts. Whoever judges or matches a post must read all of it,
    /// since the author can write anything into any field.
    /// </summary>
    public IEnumerable<string> ListTexts()
    {
        var extras = Tags.Select(tag => $"#{tag}").Append(Card?.Url ?? "")
            .Where(extra => !Text.Contains(extra, StringComparison.Ordinal) && !Warning.Contains(extra, StringComparison.Ordinal));
        string[] texts = [Name, Warning, Text, .. extras, Card?.Title ?? "", Card?.Description ?? ""];
        return texts.Where(text => text.Length > 0);
    }

    /// <summary>As <see cref="ListTexts"/>, followed by the alt texts.</summary>
    public IEnumerable<string> ListTextsWithAlts() =>
        ListTexts().Concat(Captions.Select(caption => caption.Alt).Where(alt => alt.Length > 0));

    internal void CheckFields()
    {
        RequireText(Text, MaxTextBytes, "a text");
        RequireLine(Warning, ContentWarning.MaxLength, "a content warning");
        RequireLine(Name, MaxNameLength, "a name");
        Card?.Check();
        if (Language.Length > 0 && !ChosenName.IsValid(Language, MaxLanguageLength))
            throw new MalformedException("a language is a tag such as en or pt-BR");
        if (Tags.Count > Hashtags.MaxCount || !Tags.All(Hashtags.Fits))
            throw new MalformedException($"there are at most {Hashtags.MaxCount} tags, each one word of at most {Hashtags.MaxBytes} bytes");
        if (Mentions.Count > MaxMentions)
            throw new MalformedException($"a post has at most {MaxMentions} mentions");
        if (Captions.Count > PostFiles.MaxAttachments)
            throw new MalformedException($"there are at most {PostFiles.MaxAttachments} attachments");
        foreach (var caption in Captions)
        {
            RequireText(caption.MediaType, MaxMediaTypeBytes, "a media type");
            RequireText(caption.Alt, MaxAltBytes, "an alt text");
        }
    }

    private static void RequireText(string text, int maxBytes, string what)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) > maxBytes) throw new MalformedException($"{what} has at most {maxBytes} bytes");
        if (text.Any(static c => char.IsControl(c) && c is not ('\n' or '\t')))
            throw new MalformedException($"{what} has no control characters, except line feeds and tabs");
    }

    private static void RequireLine(string text, int maxLength, string what)
    {
        if (text.Length > 0 && (text.EnumerateRunes().Count() > maxLength || text.Any(char.IsControl)))
            throw new MalformedException($"{what} is one line of at most {maxLength} characters");
    }
}
