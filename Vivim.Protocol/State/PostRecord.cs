using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Protocol.State;

/// <summary>One revision of a post, or a profile.</summary>
/// <param name="Nonce">The nonce of the transaction that made the revision.</param>
public sealed record Revision(PostFiles Files, ulong Nonce, ulong Height)
{
    /// <summary>Reads this revision's document, and checks that the bytes belong to it.</summary>
    /// <exception cref="MalformedException">The bytes have another CID, are no document, or were made for another revision.</exception>
    public Document Open(ReadOnlySpan<byte> bytes, in Did author, DocumentKind kind = DocumentKind.Post)
    {
        if (Cid.Of(CidCodec.Raw, bytes) != Files.Document) throw new MalformedException($"the bytes are not those of {Files.Document}");
        var document = Document.FromBytes(bytes, kind);
        if (document.Author != author || document.Nonce != Nonce)
        {
            throw new MalformedException($"the document was made for another post: {document.Author} with the nonce {document.Nonce}");
        }

        return document.Captions.Count == Files.Attachments.Count
            ? document
            : throw new MalformedException($"the document describes {document.Captions.Count} files, not {Files.Attachments.Count}");
    }

    /// <summary>The state value of a profile or a replaced revision. A post's value contains it too.</summary>
    public byte[] ToBytes() => Files.Encode(new CanonicalWriter()).U64(Nonce).U64(Height).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a revision.</exception>
    public static Revision FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        return SocialCoding.Whole(Decode(ref reader), ref reader);
    }

    internal static Revision Decode(ref CanonicalReader reader) => new(PostFiles.Decode(ref reader), reader.U64(), reader.U64());
}

/// <summary>Another post, with its author.</summary>
public sealed record PostLink(Hash256 Id, Did Author);

/// <summary>A post. The record stays after a deletion, as its marker.</summary>
/// <param name="Created">The cursor of its event POSTED, which orders all feeds.</param>
/// <param name="TimeMs">Block time of its creation, in milliseconds since 1970 (UTC).</param>
/// <param name="Thread">The first post of its thread. Null if this post is the first.</param>
public sealed record PostRecord(
    Did Author, EventCursor Created, long TimeMs, Revision Latest, IReadOnlyList<Did> Mentions, PostLink? ReplyTo, Hash256? Thread,
    PostLink? Quote)
{
    /// <summary>The most revisions of a post. One proof file holds them all.</summary>
    public const int MaxRevisions = 100;

    /// <summary>How often the post was edited. This is also the number of its latest revision.</summary>
    public uint Edits { get; init; }

    /// <summary>The height of its deletion, or 0.</summary>
    public ulong DeletionHeight { get; init; }

    /// <summary>Whether the author has deleted the post. Its record stays in the state.</summary>
    public bool IsDeleted => DeletionHeight > 0;

    /// <summary>Whether the action Repost has made it. It then has no document.</summary>
    public bool IsRepost => IsRepostWith(document: null);

    /// <summary>Whether it only passes its quote on. Before rules-version 5, an empty document says so.</summary>
    public bool IsRepostWith(Document? document) =>
        this is { Quote: not null, ReplyTo: null, Edits: 0 } && (document?.IsEmpty ?? Latest.Files.IsNone);

    /// <summary>Whether a person may reply in the thread that this post begins.</summary>
    /// <param name="isFollowed">Whether the author follows that person.</param>
    public bool AcceptsReplyOf(in Did person, V1.ReplyLimit limit, bool isFollowed) => person == Author || limit switch
    {
        V1.ReplyLimit.None => true,
        V1.ReplyLimit.Followed => isFollowed || Mentions.Contains(person),
        V1.ReplyLimit.Mentioned => Mentions.Contains(person),
        _ => false,
    };

    /// <summary>The state value under <see cref="SocialKey.Post"/>.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().Person(Author).Cursor(Created).I64(TimeMs).Raw(Latest.ToBytes()).U32((uint)Mentions.Count);
        foreach (var mention in Mentions) writer.Person(mention);
        writer.Flag(ReplyTo is not null);
        if (ReplyTo is not null) writer.Hash(ReplyTo.Id).Person(ReplyTo.Author).Hash(Thread.GetValueOrDefault());
        writer.Flag(Quote is not null);
        if (Quote is not null) writer.Hash(Quote.Id).Person(Quote.Author);
        return writer.U32(Edits).U64(DeletionHeight).ToArray();
    }

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a post.</exception>
    public static PostRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (author, created, timeMs, latest) = (reader.Person(), reader.Cursor(), reader.I64(), Revision.Decode(ref reader));
        var mentions = new Did[reader.Count(PostAction.MaxMentions, Hash256.Size)];
        for (var i = 0; i < mentions.Length; i++) mentions[i] = reader.Person();
        var replyTo = reader.Flag() ? new PostLink(reader.Hash(), reader.Person()) : null;
        var thread = replyTo is null ? (Hash256?)null : reader.Hash();
        var quote = reader.Flag() ? new PostLink(reader.Hash(), reader.Person()) : null;
        var post = new PostRecord(author, created, timeMs, latest, mentions, replyTo, thread, quote)
        {
            Edits = reader.U32(),
            DeletionHeight = reader.U64(),
        };
        return post.Edits < MaxRevisions ? SocialCoding.Whole(post, ref reader) : throw new MalformedException($"{post.Edits} edits");
    }
}
