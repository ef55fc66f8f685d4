using System.Data;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Takedowns;
using Vivim.Storage.Sqlite;

namespace Vivim.Social.Tables;

/// <summary>A post or a profile whose document this node does not have yet.</summary>
/// <param name="Key">The row of the text. For a post, it is the number of its cursor.</param>
/// <param name="Record">The state value that names the document.</param>
/// <param name="Attempts">How often the node has looked for it.</param>
internal sealed record MissingText(long Key, Did Author, Revision Revision, byte[] Record, int Attempts)
{
    /// <summary>Whether the text is a profile's.</summary>
    public bool IsProfile => Key >= TextTables.FirstProfileKey;

    /// <summary>The id of the post, or null for a profile.</summary>
    public Hash256? Post { get; init; }

    public bool IsTakenDown(TakedownFilter takedowns) =>
        takedowns.Current.FindReason(Post, Author, Revision.Files.Document) is not null;
}

/// <summary>The documents of posts and profiles, their full-text indexes, and the queue of documents to fetch.</summary>
internal static class TextTables
{
    /// <summary>Above the number of every cursor. So profiles count as newest, and a rebuild fetches names first.</summary>
    internal const long FirstProfileKey = 3L << 61;

    /// <summary>Marks count as letters, or Thai and Hindi words would fall apart.</summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS document (cursor INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
        CREATE TABLE IF NOT EXISTS missing (
          cursor INTEGER PRIMARY KEY, due_at_ms INTEGER NOT NULL DEFAULT 0, attempts INTEGER NOT NULL DEFAULT 0, problem TEXT);
        CREATE INDEX IF NOT EXISTS missing_by_due ON missing (due_at_ms);
        CREATE VIRTUAL TABLE IF NOT EXISTS search USING fts5(words, columnsize = 0, tokenize = "unicode61 categories 'L* N* M*'");
        INSERT INTO search (search, rank) VALUES ('secure-delete', 1);
        CREATE VIRTUAL TABLE IF NOT EXISTS name_search USING fts5(
          words, tokenize = "unicode61 remove_diacritics 2 categories 'L* N* M*'");
        INSERT INTO name_search (name_search, rank) VALUES ('secure-delete', 1);
        """;

    /// <summary>
    /// Empties the indexes, whose tokens an earlier release has written.
    /// The documents stay, since only this file may have them.
    /// </summary>
    internal const string ResetIndexes = $"""
        DROP TABLE search;
        DROP TABLE IF EXISTS name_search;
        {Schema}
        CREATE TABLE IF NOT EXISTS unindexed (cursor INTEGER PRIMARY KEY);
        REPLACE INTO unindexed (cursor) SELECT cursor FROM document;
        """;

    /// <summary>Looks again for the documents that 0.2.0 could not read, since those of format 2 are among them.</summary>
    internal const string RetryInvalid =
        "UPDATE missing SET due_at_ms = 0, attempts = 0, problem = NULL WHERE problem LIKE 'its document is invalid%';";

    /// <summary>Finds documents by their CIDs. <see cref="FillDigests"/> completes the rows written by 0.1.</summary>
    internal const string DigestSchema = """
        CREATE TABLE IF NOT EXISTS document_digest (cursor INTEGER PRIMARY KEY, digest BLOB);
        CREATE INDEX IF NOT EXISTS document_by_digest ON document_digest (digest);
        REPLACE INTO document_digest (cursor) SELECT cursor FROM document;
        """;

    private const string IsUnchanged =
        "cursor = $0 AND $1 = coalesce((SELECT record FROM post WHERE cursor = $0), (SELECT record FROM profile WHERE cursor = $0))";

    private const string Missing = """
        SELECT missing.cursor, coalesce(post.record, profile.record) AS record, attempts, name.hash AS person_hash,
          (SELECT hash FROM name WHERE id = post.id) AS post_hash
        FROM missing LEFT JOIN post USING (cursor) LEFT JOIN profile USING (cursor) LEFT JOIN name ON name.id = profile.person
        """;

    /// <summary>What the document under a key belongs to.</summary>
    public static DocumentKind KindOf(long key) => key >= FirstProfileKey ? DocumentKind.Profile : DocumentKind.Post;

    /// <summary>The documents that the node has not looked for yet, newest first.</summary>
    public static List<MissingText> Fresh(FeedConnection feeds, int limit) =>
        feeds.Query($"{Missing} WHERE due_at_ms = 0 ORDER BY missing.cursor DESC LIMIT $0", Read, limit);

    /// <summary>The documents to look for again now, the most overdue first.</summary>
    public static List<MissingText> Overdue(FeedConnection feeds, long nowMs, int limit) =>
        feeds.Query($"{Missing} WHERE due_at_ms BETWEEN 1 AND $0 ORDER BY due_at_ms LIMIT $1", Read, nowMs, limit);

    /// <summary>The documents after a key whose next attempt comes after a time, by key. Invalid ones have none.</summary>
    public static List<MissingText> Postponed(FeedConnection feeds, long afterKey, long afterMs, int limit) => feeds.Query(
        $"{Missing} WHERE missing.cursor > $0 AND +due_at_ms > $1 AND due_at_ms < {long.MaxValue} ORDER BY missing.cursor LIMIT $2",
        Read,
        afterKey,
        afterMs,
        limit);

    /// <summary>Stores and indexes a document, unless it was replaced or deleted since it was due.</summary>
    /// <param name="words">The text to index, with a space between its tokens.</param>
    /// <returns>Whether it is stored.</returns>
    public static bool Store(FeedConnection feeds, MissingText text, byte[] bytes, Document document, string words)
    {
        if (TryWithhold(feeds, text)) return false;
        if (feeds.Execute($"DELETE FROM missing WHERE {IsUnchanged}", text.Key, text.Record) == 0) return false;
        feeds.Changes.MarkText(text.Key);
        feeds.Execute("INSERT INTO document (cursor, bytes) VALUES ($0, $1)", text.Key, bytes);
        feeds.Execute(
            "REPLACE INTO document_digest (cursor, digest) VALUES ($0, $1)",
            text.Key,
            text.Revision.Files.Document.Digest.ToArray());
        Index(feeds, text.Key, document, words);
        if (!text.IsProfile) ResponseTables.NoteDocument(feeds, text.Key, text.Record, document);
        return true;
    }

    /// <summary>The stored document with this SHA-256, or null. Only present posts and profiles have one.</summary>
    public static byte[]? Find(FeedConnection feeds, Hash256 digest) => feeds.Query(
        $"""
        SELECT bytes FROM document_digest CROSS JOIN document USING (cursor)
          LEFT JOIN post USING (cursor) LEFT JOIN profile USING (cursor)
        WHERE digest = $0 AND coalesce(author, person) NOT IN {DeletionTable.Persons} LIMIT 1
        """,
        row => (byte[])row[0],
        digest.ToArray()).SingleOrDefault();

    /// <summary>Whether a document with this SHA-256 is stored.</summary>
    public static bool Contains(FeedConnection feeds, Hash256 digest) =>
        feeds.Query("SELECT 1 FROM document_digest WHERE digest = $0 LIMIT 1", _ => 1, digest.ToArray()).Count > 0;

    /// <summary>The documents of a person's present posts and profile that are not stored, also the withheld ones.</summary>
    public static List<MissingText> ListMissingOf(FeedConnection feeds, Did person) => feeds.Query(
        $"""
        {Missing} WHERE missing.cursor IN (
          SELECT cursor FROM post WHERE author = (SELECT id FROM name WHERE hash = $0)
          UNION ALL SELECT cursor FROM profile WHERE person = (SELECT id FROM name WHERE hash = $0))
        """,
        Read,
        person.Identifier.ToArray());

    /// <summary>Hashes the documents that were written by 0.1, which a migration's SQL cannot do.</summary>
    public static void FillDigests(FeedConnection feeds)
    {
        feeds.Connection.CreateFunction("sha256", (byte[] bytes) => Hash256.Of(bytes).ToArray());
        feeds.Execute("""
            UPDATE document_digest SET digest = (SELECT sha256(bytes) FROM document WHERE cursor = document_digest.cursor)
            WHERE digest IS NULL
            """);
    }

    /// <summary>Indexes some of the documents that <see cref="ResetIndexes"/> has left out.</summary>
    /// <param name="getWords">Gives the tokens of a document, and is told whether it is a profile's.</param>
    public static void Reindex(FeedConnection feeds, int limit, Func<Document, bool, string> getWords)
    {
        var rows = feeds.Query(
            "SELECT cursor, bytes FROM unindexed LEFT JOIN document USING (cursor) ORDER BY cursor LIMIT $0",
            row => (Key: row.GetInt64("cursor"), Bytes: row["bytes"] as byte[]),
            limit);
        foreach (var (key, bytes) in rows)
        {
            feeds.Execute("DELETE FROM unindexed WHERE cursor = $0", key);
            if (bytes is null) continue;
            var document = Document.FromBytes(bytes, KindOf(key));
            Index(feeds, key, document, getWords(document, key >= FirstProfileKey));
        }
    }

    /// <summary>Whether every stored document is in its index.</summary>
    public static bool IsIndexed(FeedConnection feeds) => feeds.Query("SELECT 1 FROM unindexed LIMIT 1", _ => 1).Count == 0;

    /// <summary>Refuses a search that would miss stored documents.</summary>
    /// <exception cref="CallRefusedException">FEED_BEHIND.</exception>
    public static void RequireIndexed(FeedConnection feeds)
    {
        if (!IsIndexed(feeds))
        {
            throw ErrorReason.FeedBehind.Because("this node is rebuilding its search index: try again shortly");
        }
    }

    /// <summary>Records why a document is still missing, and when to look again.</summary>
    /// <param name="problem">Null if readers should go on waiting for the document.</param>
    public static void Postpone(FeedConnection feeds, MissingText text, string? problem, long dueAtMs)
    {
        feeds.Changes.MarkText(text.Key);
        feeds.Execute(
            $"UPDATE missing SET problem = $2, due_at_ms = $3, attempts = attempts + 1 WHERE {IsUnchanged}",
            text.Key, text.Record, (object?)problem ?? DBNull.Value, dueAtMs);
    }

    /// <summary>Stops looking for a document, if it is taken down.</summary>
    public static bool TryWithhold(FeedConnection feeds, MissingText text)
    {
        if (!text.IsTakenDown(feeds.Takedowns)) return false;
        Postpone(feeds, text, TakedownList.Notice, long.MaxValue);
        return true;
    }

    /// <summary>Looks again for the withheld documents whose takedowns have ended.</summary>
    public static void RequeueLifted(FeedConnection feeds)
    {
        var withheld = feeds.Query($"{Missing} WHERE due_at_ms = {long.MaxValue} AND problem = $0", Read, TakedownList.Notice);
        foreach (var text in withheld.Where(text => !text.IsTakenDown(feeds.Takedowns))) Replace(feeds, text.Key, isWanted: true);
    }

    /// <summary>Erases a document and its words.</summary>
    public static void Erase(FeedConnection feeds, Hash256 digest)
    {
        var keys = feeds.Query("SELECT cursor FROM document_digest WHERE digest = $0", row => row.GetInt64(0), digest.ToArray());
        foreach (var key in keys) Replace(feeds, key, isWanted: true);
    }

    /// <summary>Throws all documents away, and queues them to be fetched again. A repost that names no document needs none.</summary>
    public static int Requeue(FeedConnection feeds)
    {
        Clear(feeds);
        return feeds.Execute(
            """
            WITH erased AS (SELECT person FROM deletion WHERE is_erased)
            INSERT INTO missing (cursor) SELECT cursor FROM post WHERE NOT is_deleted AND author NOT IN erased
              AND NOT (is_repost AND instr(record, $0))
            UNION ALL SELECT cursor FROM profile WHERE person NOT IN erased
            """,
            PostFiles.None.Document.ToBytes());
    }

    /// <summary>The number of documents that the node has not looked for yet.</summary>
    public static long Waiting(FeedConnection feeds) =>
        feeds.Query("SELECT count(*) FROM missing WHERE due_at_ms = 0", row => row.GetInt64(0))[0];

    /// <summary>Whether the node has looked for every document.</summary>
    public static bool IsCurrent(FeedConnection feeds) =>
        IsIndexed(feeds) && feeds.Query("SELECT 1 FROM missing WHERE due_at_ms = 0 LIMIT 1", _ => 1).Count == 0;

    /// <summary>Whether the node has looked for the document of every profile.</summary>
    public static bool AreProfilesCurrent(FeedConnection feeds) =>
        IsIndexed(feeds)
        && feeds.Query("SELECT 1 FROM missing WHERE due_at_ms = 0 AND cursor >= $0 LIMIT 1", _ => 1, FirstProfileKey).Count == 0;

    /// <summary>Whether the document of the post with this cursor is about to come.</summary>
    public static bool IsPending(FeedConnection feeds, EventCursor post) =>
        feeds.Query("SELECT 1 FROM missing WHERE cursor = $0 AND problem IS NULL", _ => 1, FeedConnection.NumberOf(post)).Count > 0;

    /// <summary>Whether any document of a post between two cursors is about to come.</summary>
    public static bool IsAnyPending(FeedConnection feeds, EventCursor from, EventCursor before) => feeds.Query(
        "SELECT 1 FROM missing WHERE cursor >= $0 AND cursor < $1 AND problem IS NULL LIMIT 1",
        _ => 1,
        FeedConnection.NumberOf(from), FeedConnection.NumberOf(before)).Count > 0;

    /// <summary>Whether the node has looked for the document of every post before a cursor.</summary>
    public static bool IsCurrentBefore(FeedConnection feeds, EventCursor end) => feeds.Query(
        "SELECT 1 FROM missing WHERE due_at_ms = 0 AND cursor < $0 LIMIT 1", _ => 1, FeedConnection.NumberOf(end)).Count == 0;

    /// <summary>Whether the node lacks the document of the post with this cursor.</summary>
    public static bool IsMissing(FeedConnection feeds, EventCursor post) =>
        feeds.Query("SELECT 1 FROM missing WHERE cursor = $0", _ => 1, FeedConnection.NumberOf(post)).Count > 0;

    internal static void Clear(FeedConnection feeds)
    {
        feeds.Changes.MarkAll();
        // Dropping the index is much faster than erasing each of its entries.
        feeds.Execute("DROP TABLE search");
        feeds.Execute("DROP TABLE name_search");
        feeds.Execute("DELETE FROM document_digest");
        TagTable.Clear(feeds);
        feeds.Connection.Execute($"{Schema} DELETE FROM document; DELETE FROM missing; DELETE FROM unindexed;");
    }

    /// <summary>Removes a text, and queues its new document if it has one.</summary>
    internal static void Replace(FeedConnection feeds, long cursor, bool isWanted)
    {
        feeds.Changes.MarkText(cursor);
        if (feeds.Execute("DELETE FROM document WHERE cursor = $0", cursor) > 0)
        {
            feeds.Execute($"DELETE FROM {IndexOf(cursor)} WHERE rowid = $0", cursor);
            feeds.Execute("DELETE FROM document_digest WHERE cursor = $0", cursor);
            feeds.Execute("DELETE FROM unindexed WHERE cursor = $0", cursor);
            TagTable.Remove(feeds, cursor);
        }

        feeds.Execute(isWanted ? "REPLACE INTO missing (cursor) VALUES ($0)" : "DELETE FROM missing WHERE cursor = $0", cursor);
    }

    private static void Index(FeedConnection feeds, long key, Document document, string words)
    {
        feeds.Execute($"INSERT INTO {IndexOf(key)} (rowid, words) VALUES ($0, $1)", key, words);
        if (key < FirstProfileKey) TagTable.Add(feeds, key, document);
    }

    private static string IndexOf(long key) => key >= FirstProfileKey ? "name_search" : "search";

    private static MissingText Read(Microsoft.Data.Sqlite.SqliteDataReader row)
    {
        var key = row.GetInt64("cursor");
        var record = (byte[])row["record"];
        var attempts = row.GetInt32("attempts");
        if (row["person_hash"] is byte[] person)
            return new MissingText(key, new Did(DidMethod.Vivim, new Hash256(person)), Revision.FromBytes(record), record, attempts);

        var post = PostRecord.FromBytes(record);
        return new MissingText(key, post.Author, post.Latest, record, attempts)
        {
            Post = new Hash256((byte[])row["post_hash"]),
        };
    }
}
