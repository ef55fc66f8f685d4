using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Tables;

/// <summary>A post with the document of its latest revision.</summary>
/// <param name="Document">Null if the document is invalid or has not arrived.</param>
/// <param name="IsAwaitingDocument">Whether the node still looks for the document.</param>
public sealed record IndexedPost(Hash256 Id, PostRecord Record, Document? Document, bool IsAwaitingDocument);

/// <summary>
/// Reads the posts that are neither deleted nor taken down, without any reader's filter. A deleted account's count until it is
/// erased, or deleting and restoring it would slip posts past moderation.
/// </summary>
internal static class IndexedPosts
{
    private static readonly string Select = $"""
        SELECT name.hash, post.record, document.bytes, missing.due_at_ms
        FROM post CROSS JOIN name ON name.id = post.id LEFT JOIN document USING (cursor) LEFT JOIN missing USING (cursor)
        WHERE NOT is_deleted AND {TakedownSql.Allows("post.id")} AND {TakedownSql.Allows("post.author")}
          AND {TakedownSql.AllowsText("post.cursor")} AND post.author NOT IN (SELECT person FROM deletion WHERE is_erased)
        """;

    public static List<IndexedPost> Find(FeedConnection feeds, Hash256 id) =>
        feeds.Query($"{Select} AND post.id = $0", Read, feeds.Find(id));

    public static List<IndexedPost> List(FeedConnection feeds, EventCursor first, EventCursor last, int limit) => feeds.Query(
        $"{Select} AND post.cursor BETWEEN $0 AND $1 ORDER BY post.cursor LIMIT $2",
        Read,
        FeedConnection.NumberOf(first),
        FeedConnection.NumberOf(last),
        limit);

    public static List<IndexedPost> ListBefore(FeedConnection feeds, EventCursor end, int limit) => feeds.Query(
        $"{Select} AND post.cursor < $0 ORDER BY post.cursor DESC LIMIT $1", Read, FeedConnection.NumberOf(end), limit);

    public static List<IndexedPost> FindReply(FeedConnection feeds, Hash256 parent, Did author) => feeds.Query(
        $"{Select} AND post.parent > 0 AND post.parent = $0 AND +post.author = $1 LIMIT 1",
        Read,
        feeds.Find(parent),
        feeds.Find(author.Identifier));

    private static IndexedPost Read(SqliteDataReader row) => new(
        new Hash256((byte[])row["hash"]),
        PostRecord.FromBytes((byte[])row["record"]),
        row["bytes"] is byte[] document ? Document.FromBytes(document) : null,
        // An invalid document is never due again.
        IsAwaitingDocument: row["due_at_ms"] is long and not long.MaxValue);
}
