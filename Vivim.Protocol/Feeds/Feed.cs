using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Feeds;

/// <summary>Which posts a reader asks for.</summary>
/// <param name="Subject">The reader for the home feed, the author for a profile, or the first post of a thread.</param>
/// <param name="Match">For a search, an FTS5 query. It is empty if the search has only tags or an author.</param>
public sealed record Feed(FeedKind Kind, Hash256 Subject = default, string Match = "")
{
    /// <summary>For a search or a tag's feed, the keys of the tags that each post has, with spaces between them.</summary>
    public string Tags { get; init; } = "";

    /// <summary>For a search, whose posts it finds. Null for everybody's.</summary>
    public Did? Author { get; init; }

    /// <summary>Whether a profile's feed leaves out the reposts.</summary>
    public bool OmitsReposts { get; init; }
}

/// <summary>A part of a feed between two cursors.</summary>
/// <param name="From">Inclusive.</param>
/// <param name="Before">Exclusive.</param>
public sealed record FeedRange(EventCursor From, EventCursor Before, bool IsOldestFirst, int Limit);

/// <summary>What one reader does not want to see at one node.</summary>
/// <param name="Muted">Includes the blocked persons.</param>
/// <param name="Labelers">The labelers that the operator follows.</param>
/// <param name="Passed">The label values that hide nothing from this reader.</param>
public sealed record FeedFilter(
    IReadOnlyCollection<Did> Muted, IReadOnlyCollection<Did> Blocked, IReadOnlyCollection<Did> Labelers,
    IReadOnlyCollection<string> Passed)
{
    /// <summary>Who reads, or null for a visitor without a token.</summary>
    public Did? Reader { get; init; }

    /// <summary>Whether a document has a word that the reader has muted. Null if there is no such word.</summary>
    public Func<Document, bool>? HasMutedWord { get; init; }

    /// <summary>The keys of the tags that the reader follows.</summary>
    public IReadOnlyCollection<string> FollowedTags { get; init; } = [];
}

/// <summary>A label on a post or on its author.</summary>
public sealed record FoundLabel(Did Labeler, bool IsOnAuthor, LabelRecord Record);

/// <summary>A post as one reader sees it.</summary>
/// <param name="Document">Null if the post is deleted or has none, or the node lacks the document.</param>
/// <param name="Problem">Why the node lacks the document. Null if the node expects it soon.</param>
public sealed record PostView(Hash256 Id, PostRecord Record, Document? Document, string? Problem)
{
    /// <summary>Whether the document is about to come.</summary>
    public bool IsPending => Document is null && Problem is null && Record is { IsDeleted: false, IsRepost: false };

    /// <summary>The document's bytes, if a client needs them (<see cref="PostDocuments.NeedsBytes"/>). Otherwise empty.</summary>
    public ReadOnlyMemory<byte> DocumentBytes { get; init; }

    /// <summary>The number of replies that the reader sees.</summary>
    public int Replies { get; init; }

    /// <summary>The number of quotes that the reader sees, without reposts.</summary>
    public int Quotes { get; init; }

    /// <summary>How many persons whom the reader sees have reposted it.</summary>
    public int Reposts { get; init; }

    /// <summary>The reader's repost of this post, or null.</summary>
    public Hash256? OwnRepost { get; init; }

    /// <summary>Whether the post only passes another on.</summary>
    public bool IsRepost { get; init; }

    /// <summary>The post that a repost passes on. Null for any other post, and for a deleted repost.</summary>
    public PostView? Original { get; init; }

    /// <summary>The author of its thread's first post. Null only while the node lacks that post.</summary>
    public Did? ThreadAuthor { get; init; }

    /// <summary>Who may reply in its thread.</summary>
    public ReplyLimit ReplyLimit { get; init; }

    /// <summary>Whether <see cref="ReplyLimit"/> keeps the reader from replying.</summary>
    public bool IsReplyRefused { get; init; }

    /// <summary>Whether its thread's author has hidden it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>The most frequent first.</summary>
    public IReadOnlyList<(string Emoji, int Count)> Reactions { get; init; } = [];

    /// <summary>The emoji with which the reader has reacted, or null.</summary>
    public string? OwnReaction { get; init; }

    /// <summary>The name of the agent's device that has signed the post for its author, or null.</summary>
    public string? Through { get; init; }

    /// <summary>The labels of the labelers that the operator follows.</summary>
    public IReadOnlyList<FoundLabel> Labels { get; init; } = [];
}

/// <summary>Something that concerns a person.</summary>
/// <param name="Post">The actor's post, or for a reaction the recipient's.</param>
public sealed record NotificationView(EventCursor Cursor, NotificationKind Kind, Did Actor, Hash256? Post)
{
    /// <summary>The block time of its cause, in milliseconds since 1970 (UTC). It is 0 if the node lacks the block.</summary>
    public long TimeMs { get; init; }

    /// <summary>The emoji of a reaction, or null.</summary>
    public string? Emoji { get; init; }

    /// <summary>The recipient's post, if the actor's is a repost of it.</summary>
    public Hash256? Reposted { get; init; }
}
