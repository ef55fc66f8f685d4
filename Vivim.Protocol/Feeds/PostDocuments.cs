using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Feeds;

/// <summary>Gets a post's document back from a feed. A download could tell the author's operator who is reading.</summary>
public static class PostDocuments
{
    /// <summary>Whether <see cref="Rebuild"/> needs the bytes of a document beside its fields.</summary>
    public static bool NeedsBytes(ReadOnlySpan<byte> bytes, Document document, PostRecord post) =>
        !DocumentCodec.IsOfNewestFormat(bytes) || document is not { Name: "", IsAgent: false }
        || !document.Mentions.SequenceEqual(post.Mentions);

    /// <summary>Returns the bytes of a post's latest document, or null if the feed has shown anything else.</summary>
    /// <param name="post">What the chain proves of the post.</param>
    public static byte[]? Rebuild(FeedPost shown, PostRecord post)
    {
        try
        {
            var bytes = shown.Document.IsEmpty ? Collect(shown, post).ToBytes() : shown.Document.ToByteArray();
            return Cid.Of(CidCodec.Raw, bytes) == post.Latest.Files.Document ? bytes : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    private static Document Collect(FeedPost shown, PostRecord post)
    {
        var salt = shown.Salt.Length == Hash256.Size ? new Hash256(shown.Salt.Span) : default;
        var captions = shown.Attachments.Select(file => new Caption(file.MediaType, file.Alt) { Width = file.Width, Height = file.Height });
        return new Document(post.Author, post.Latest.Nonce, salt, shown.Text, shown.Language, [.. captions])
        {
            Warning = shown.ContentWarning,
            Tags = shown.Tags,
            Mentions = post.Mentions,
            Card = shown.Card is { } card ? LinkCard.FromMessage(card) : null,
        };
    }
}
