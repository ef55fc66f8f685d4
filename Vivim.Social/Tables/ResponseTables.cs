using Vivim.Protocol.Content;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>What a person has done with a post. The tables store these numbers.</summary>
internal enum ResponseKind
{
    Reply = 1,
    Quote = 2,
    Repost = 3,
    Reaction = 4,
}

/// <summary>The replies, quotes, reposts and reactions that each post has, and their counters.</summary>
internal static class ResponseTables
{
    /// <summary>
    /// A response's source is the post that makes it, or 0 for a reaction. Where that post both replies and quotes, the other
    /// is the author of the second post that it addresses, since a block may hide it on their account. Triggers keep the tally.
    /// </summary>
    internal const string Schema = """
        ALTER TABLE post ADD COLUMN is_repost INTEGER NOT NULL DEFAULT 0;
        CREATE INDEX label_by_labeler ON label (labeler);
        CREATE TABLE response (
          post INTEGER, person INTEGER, kind INTEGER, source INTEGER, emoji TEXT NOT NULL DEFAULT '', other INTEGER NOT NULL DEFAULT 0,
          PRIMARY KEY (post, person, kind, source)) WITHOUT ROWID;
        CREATE INDEX response_by_source ON response (source) WHERE source > 0;
        CREATE INDEX response_with_other ON response (post, other) WHERE other > 0;
        CREATE TABLE tally (post INTEGER, kind INTEGER, emoji TEXT, total INTEGER NOT NULL, PRIMARY KEY (post, kind, emoji)) WITHOUT ROWID;
        CREATE TRIGGER response_added AFTER INSERT ON response BEGIN
          INSERT INTO tally (post, kind, emoji, total) VALUES (new.post, new.kind, new.emoji, 1)
          ON CONFLICT DO UPDATE SET total = total + 1;
        END;
        CREATE TRIGGER response_removed AFTER DELETE ON response BEGIN
          UPDATE tally SET total = total - 1 WHERE post = old.post AND kind = old.kind AND emoji = old.emoji;
          DELETE FROM tally WHERE post = old.post AND kind = old.kind AND emoji = old.emoji AND total = 0;
        END;
        INSERT INTO response (post, person, kind, source, emoji) SELECT post, person, 4, 0, emoji FROM reaction;
        DROP TABLE reaction;
        REPLACE INTO backfill (name) VALUES ('responses');
        """;

    private const string Insert = "INSERT INTO response (post, person, kind, source, other)";

    private static readonly string InsertOwnReplyAndQuote = InsertRepliesAndQuotes("cursor = $0");

    private static readonly string InsertOwnRepost =
        InsertReposts("(author, quote) = (SELECT author, quote FROM post WHERE cursor = $0)");

    public static void Clear(FeedConnection feeds)
    {
        feeds.Execute("DELETE FROM tally");
        feeds.Execute("DELETE FROM response");
    }

    /// <summary>Sets a person's reaction to a post.</summary>
    /// <param name="emoji">Null to remove it.</param>
    public static void PutReaction(FeedConnection feeds, long post, long person, string? emoji)
    {
        feeds.Changes.MarkPost(post);
        feeds.Execute("DELETE FROM response WHERE post = $0 AND person = $1 AND kind = $2", post, person, (int)ResponseKind.Reaction);
        if (emoji is null) return;
        feeds.Execute(
            "INSERT INTO response (post, person, kind, source, emoji) VALUES ($0, $1, $2, 0, $3)",
            post, person, (int)ResponseKind.Reaction, emoji);
    }

    /// <summary>Makes the responses of a post that replies or quotes agree with its row.</summary>
    public static void Refresh(FeedConnection feeds, long cursor)
    {
        feeds.Execute("DELETE FROM response WHERE source > 0 AND source = (SELECT id FROM post WHERE cursor = $0)", cursor);
        feeds.Execute(
            "DELETE FROM response WHERE (post, person) = (SELECT quote, author FROM post WHERE cursor = $0) AND kind = $1",
            cursor,
            (int)ResponseKind.Repost);
        feeds.Execute(InsertOwnReplyAndQuote, cursor);
        feeds.Execute(InsertOwnRepost, cursor);
    }

    /// <summary>Marks a post as a repost, if its document makes it one.</summary>
    public static void NoteDocument(FeedConnection feeds, long cursor, byte[] record, Document document)
    {
        if (!document.IsEmpty || !PostRecord.FromBytes(record).IsRepostWith(document)) return;
        feeds.Execute("UPDATE post SET is_repost = 1 WHERE cursor = $0", cursor);
        Refresh(feeds, cursor);
    }

    /// <summary>Fills the tables in a database of 0.2.0, which has counted at each read.</summary>
    /// <returns>Whether it was one.</returns>
    public static bool Backfill(FeedConnection feeds)
    {
        if (feeds.Execute("DELETE FROM backfill WHERE name = 'responses'") == 0) return false;
        feeds.Connection.CreateFunction(
            "is_repost", (byte[] record, byte[] bytes) => PostRecord.FromBytes(record).IsRepostWith(Document.FromBytes(bytes)));
        feeds.Execute("""
            UPDATE post SET is_repost = 1 WHERE quote > 0 AND parent = 0
              AND (SELECT is_repost(record, bytes) FROM document WHERE document.cursor = post.cursor)
            """);
        feeds.Execute(InsertRepliesAndQuotes("1"));
        feeds.Execute(InsertReposts("1"));
        return true;
    }

    private static string InsertRepliesAndQuotes(string condition) => $"""
        {Insert}
        SELECT parent, author, {(int)ResponseKind.Reply}, id, quote_author FROM post WHERE {condition} AND parent > 0 AND NOT is_deleted
        UNION ALL SELECT quote, author, {(int)ResponseKind.Quote}, id, parent_author FROM post
        WHERE {condition} AND quote > 0 AND NOT is_repost AND NOT is_deleted
        """;

    /// <summary>Empty quotes let a person repost twice, so only the first repost counts.</summary>
    private static string InsertReposts(string condition) => $"""
        {Insert}
        SELECT quote, author, {(int)ResponseKind.Repost}, id, 0 FROM (
          SELECT quote, author, id, min(cursor) FROM post INDEXED BY post_by_quoter
          WHERE {condition} AND quote > 0 AND is_repost AND NOT is_deleted GROUP BY author, quote)
        """;
}
