using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Content;

/// <summary>Writes documents in format 2, and reads both formats (docs/spec/social.md#documents).</summary>
internal static class DocumentCodec
{
    private const byte Format = 2;
    private const int MaxBytesPerCharacter = 4;

    private static ReadOnlySpan<byte> Magic => "VIVIMDOC"u8;

    /// <summary>Whether bytes begin as those that <see cref="Encode"/> writes.</summary>
    public static bool IsOfNewestFormat(ReadOnlySpan<byte> bytes) => bytes.Length > Magic.Length && bytes[Magic.Length] == Format;

    public static byte[] Encode(Document document)
    {
        var writer = new CanonicalWriter().Raw(Magic).U8(Format).Person(document.Author).U64(document.Nonce).Hash(document.Salt);
        writer.Text(document.Text).Text(document.Language).Text(document.Warning);
        writer.U32((uint)document.Tags.Count);
        foreach (var tag in document.Tags) writer.Text(tag);
        writer.U32((uint)document.Mentions.Count);
        foreach (var mention in document.Mentions) writer.Person(mention);
        writer.Flag(document.Card is not null);
        if (document.Card is { } card) writer.Text(card.Url).Text(card.Title).Text(card.Description);
        writer.U32((uint)document.Captions.Count);
        foreach (var caption in document.Captions) writer.Text(caption.MediaType).Text(caption.Alt).U32(caption.Width).U32(caption.Height);
        return writer.Text(document.Name).Flag(document.IsAgent).ToArray();
    }

    /// <exception cref="MalformedException">The input is not a document.</exception>
    public static Document Decode(ReadOnlySpan<byte> bytes, DocumentKind kind)
    {
        if (!bytes.StartsWith(Magic)) throw new MalformedException("not a VIVIM document");
        if (bytes.Length > Document.MaxSize) throw new MalformedException($"a document has at most {Document.MaxSize} bytes");
        var reader = new CanonicalReader(bytes);
        reader.Raw(Magic.Length);
        var format = reader.U8();
        if (format is not (1 or Format)) throw new MalformedException($"the document has the format {format}: upgrade this program");

        var start = new Document(
            reader.Person(), reader.U64(), reader.Hash(), reader.Text(Document.MaxTextBytes), reader.Text(Document.MaxLanguageLength), []);
        var document = format == Format
            ? ReadFields(start, ref reader)
            : start with { Captions = ReadCaptions(ref reader, hasSizes: false) };
        reader.End();
        document.CheckFields();
        if (format == Format) return document;
        return kind == DocumentKind.Profile ? DeriveProfile(document) : DerivePost(document);
    }

    private static Document ReadFields(Document start, ref CanonicalReader reader)
    {
        var warning = reader.Text(MaxBytesPerCharacter * ContentWarning.MaxLength);
        var tags = new string[reader.Count(Hashtags.MaxCount, minimumSize: 2)];
        for (var i = 0; i < tags.Length; i++) tags[i] = reader.Text(Hashtags.MaxBytes);
        var mentions = new Did[reader.Count(Document.MaxMentions, Hash256.Size)];
        for (var i = 0; i < mentions.Length; i++) mentions[i] = reader.Person();
        return start with
        {
            Warning = warning,
            Tags = tags,
            Mentions = mentions,
            Card = reader.Flag() ? ReadCard(ref reader) : null,
            Captions = ReadCaptions(ref reader, hasSizes: true),
            Name = reader.Text(MaxBytesPerCharacter * Document.MaxNameLength),
            IsAgent = reader.Flag(),
        };
    }

    private static LinkCard ReadCard(ref CanonicalReader reader) =>
        new(reader.Text(LinkCard.MaxUrlBytes), reader.Text(LinkCard.MaxTitleBytes), reader.Text(LinkCard.MaxDescriptionBytes));

    private static Caption[] ReadCaptions(ref CanonicalReader reader, bool hasSizes)
    {
        var captions = new Caption[reader.Count(PostFiles.MaxAttachments, minimumSize: 4)];
        for (var i = 0; i < captions.Length; i++)
        {
            captions[i] = new Caption(reader.Text(Document.MaxMediaTypeBytes), reader.Text(Document.MaxAltBytes))
            {
                Width = hasSizes ? reader.U32() : 0,
                Height = hasSizes ? reader.U32() : 0,
            };
        }

        return captions;
    }

    private static Document DerivePost(Document stored)
    {
        var (warning, body) = ContentWarning.Parse(stored.Text);
        return stored with { Warning = warning, Text = body, Tags = Hashtags.Find($"{warning}\n{body}") };
    }

    private static Document DeriveProfile(Document stored)
    {
        var (name, about, isAgent) = ProfileText.Parse(stored.Text);
        return stored with { Name = name, Text = about, IsAgent = isAgent };
    }
}
