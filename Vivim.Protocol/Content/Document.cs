using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Content;

/// <summary>Describes an attachment.</summary>
/// <param name="MediaType">The author's claim. A node serves a file by the type of its bytes.</param>
/// <param name="Alt">Describes the file for people who cannot see it.</param>
public sealed record Caption(string MediaType, string Alt);

/// <summary>The text of one revision of a post or a profile. It travels beside the chain (docs/spec/social.md).</summary>
/// <param name="Nonce">
/// The nonce of the author's transaction that names the document. So a document serves one revision, and its storage quota pays for it.
/// </param>
/// <param name="Salt">Random, so that nobody can guess a deleted text from its CID.</param>
/// <param name="Language">A BCP 47 tag, or empty.</param>
public sealed record Document(Did Author, ulong Nonce, Hash256 Salt, string Text, string Language, IReadOnlyList<Caption> Captions)
{
    /// <summary>No document has more bytes.</summary>
    public const int MaxSize = 16 << 10;

    /// <summary>The longest text, in bytes of UTF-8.</summary>
    public const int MaxTextBytes = 8_000;

    private const int MaxAltBytes = 1_500, MaxLanguageLength = 35, MaxMediaTypeBytes = 100;

    /// <summary>Whether it has neither a text nor an attachment, as a repost's.</summary>
    public bool IsEmpty => Text.Length == 0 && Captions.Count == 0;

    private static ReadOnlySpan<byte> Magic => "VIVIMDOC\u0001"u8;

    /// <summary>The bytes that the author uploads, and that the post names by their CID (docs/spec/social.md).</summary>
    /// <exception cref="MalformedException">A field breaks its limit. The message says which.</exception>
    public byte[] ToBytes()
    {
        Check();
        var writer = new CanonicalWriter().Raw(Magic).Hash(Author.Identifier).U64(Nonce).Hash(Salt).Text(Text).Text(Language);
        writer.U32((uint)Captions.Count);
        foreach (var caption in Captions) writer.Text(caption.MediaType).Text(caption.Alt);
        return writer.ToArray();
    }

    /// <summary>Reads a document. <see cref="State.Revision.Open"/> also checks that it belongs to a revision.</summary>
    /// <exception cref="MalformedException">The input is not a document.</exception>
    public static Document FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        if (!reader.Raw(Magic.Length).SequenceEqual(Magic)) throw new MalformedException("not a VIVIM document");
        var (author, nonce, salt) = (new Did(DidMethod.Vivim, reader.Hash()), reader.U64(), reader.Hash());
        var (text, language) = (reader.Text(MaxTextBytes), reader.Text(MaxLanguageLength));
        var captions = new Caption[reader.Count(PostFiles.MaxAttachments, minimumSize: 4)];
        for (var i = 0; i < captions.Length; i++) captions[i] = new Caption(reader.Text(MaxMediaTypeBytes), reader.Text(MaxAltBytes));
        reader.End();
        var document = new Document(author, nonce, salt, text, language, captions);
        document.Check();
        return document;
    }

    /// <summary>Checks the limits of docs/spec/social.md.</summary>
    /// <exception cref="MalformedException">A field breaks its limit. The message says which.</exception>
    public void Check()
    {
        Require(Text, MaxTextBytes, "a text");
        if (Language.Length > 0 && !ChosenName.IsValid(Language, MaxLanguageLength))
            throw new MalformedException("a language is a tag such as en or pt-BR");
        if (Captions.Count > PostFiles.MaxAttachments)
            throw new MalformedException($"there are at most {PostFiles.MaxAttachments} attachments");
        foreach (var caption in Captions)
        {
            Require(caption.MediaType, MaxMediaTypeBytes, "a media type");
            Require(caption.Alt, MaxAltBytes, "an alt text");
        }
    }

    private static void Require(string text, int maxBytes, string what)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) > maxBytes) throw new MalformedException($"{what} has at most {maxBytes} bytes");
        if (text.Any(static c => char.IsControl(c) && c is not ('\n' or '\t')))
            throw new MalformedException($"{what} has no control characters, except line feeds and tabs");
    }
}
