using System.Data;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>How many follow a person, and how many the person follows.</summary>
public readonly record struct FollowCounts(uint Followers, uint Following)
{
    /// <summary>Takes some away. They come from a projection, which may be a block ahead of these.</summary>
    public FollowCounts Without(FollowCounts some) =>
        new(Followers - Math.Min(Followers, some.Followers), Following - Math.Min(Following, some.Following));
}

/// <summary>The projection of deleted accounts. Reads leave them out, and their texts stay until the undo window closes.</summary>
internal static class DeletionTable
{
    /// <summary>The persons, for <c>IN</c>.</summary>
    public const string Persons = "(SELECT person FROM deletion)";

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS deletion (
          person INTEGER PRIMARY KEY, open_until_ms INTEGER NOT NULL, is_erased INTEGER NOT NULL DEFAULT 0);
        CREATE INDEX IF NOT EXISTS deletion_by_due ON deletion (open_until_ms) WHERE NOT is_erased;
        """;

    private const string TextKeys = "SELECT cursor FROM post WHERE author = $0 UNION ALL SELECT cursor FROM profile WHERE person = $0";

    public static void Clear(FeedConnection feeds) => feeds.Execute("DELETE FROM deletion");

    /// <summary>Applies a deletion or its undo, and ignores other facts.</summary>
    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        if (fact is not SocialFact.Deletion deletion) return;
        var person = feeds.Name(deletion.Person);
        // The person counts in the views of all posts that they have answered.
        feeds.Changes.MarkAll();
        feeds.Execute("DELETE FROM deletion WHERE person = $0", person);
        if (deletion.Record is { } record)
        {
            feeds.Execute("INSERT INTO deletion (person, open_until_ms) VALUES ($0, $1)", person, record.OpenUntilMs);
            return;
        }

        // No node has sent these texts meanwhile, so the next attempt may be hours away.
        feeds.Execute($"UPDATE missing SET due_at_ms = 0, attempts = 0 WHERE due_at_ms < {long.MaxValue} AND cursor IN ({TextKeys})", person);
    }

    public static bool Contains(FeedConnection feeds, Did person) =>
        feeds.Query("SELECT 1 FROM deletion WHERE person = $0", _ => 1, feeds.Find(person.Identifier)).Count > 0;

    /// <summary>
    /// Counts a person's follows from and of deleted accounts, and those that a private block has ended, which the state
    /// still counts.
    /// </summary>
    public static FollowCounts CountFollows(FeedConnection feeds, Did person) => feeds.Query(
        $"""
        SELECT (SELECT count(*) FROM (SELECT person FROM deletion UNION SELECT blocked FROM block WHERE blocker = $0)
            CROSS JOIN follow ON follower = person AND followee = $0) AS followers,
          (SELECT count(*) FROM follow WHERE follower = $0
            AND (followee IN {Persons} OR {BlockTable.Blocks("followee", "$0")})) AS following
        """,
        row => new FollowCounts((uint)row.GetInt64("followers"), (uint)row.GetInt64("following")),
        feeds.Find(person.Identifier))[0];

    /// <summary>Whether a file is a text or an attachment of a deleted account's post or profile.</summary>
    public static bool HasFile(FeedConnection feeds, Cid file) => feeds.Query(
        """
        SELECT 1 FROM deletion WHERE person IN (
          SELECT user FROM post_file WHERE cid = $0
          UNION ALL SELECT person FROM profile_file WHERE cid = $0
          UNION ALL SELECT author FROM document_digest CROSS JOIN post USING (cursor) WHERE digest = $1
          UNION ALL SELECT person FROM document_digest CROSS JOIN profile USING (cursor) WHERE digest = $1)
        LIMIT 1
        """,
        _ => 1,
        file.ToBytes(), file.Digest.ToArray()).Count > 0;

    /// <summary>The accounts that are not erased yet, and that no block from this time on can restore.</summary>
    public static List<Did> ListDue(FeedConnection feeds, long blockTimeMs) => feeds.Query(
        "SELECT hash FROM deletion CROSS JOIN name ON id = person WHERE NOT is_erased AND open_until_ms < $0", ReadPerson, blockTimeMs);

    public static List<Did> ListErased(FeedConnection feeds) =>
        feeds.Query("SELECT hash FROM deletion CROSS JOIN name ON id = person WHERE is_erased", ReadPerson);

    /// <summary>Erases the documents of a person, and stops looking for the missing ones.</summary>
    public static void EraseTexts(FeedConnection feeds, Did person)
    {
        var keys = feeds.Query(TextKeys, row => row.GetInt64(0), feeds.Find(person.Identifier));
        foreach (var key in keys) TextTables.Replace(feeds, key, isWanted: false);
    }

    public static void MarkErased(FeedConnection feeds, Did person) =>
        feeds.Execute("UPDATE deletion SET is_erased = 1 WHERE person = $0", feeds.Find(person.Identifier));

    private static Did ReadPerson(SqliteDataReader row) => new(DidMethod.Vivim, new Hash256((byte[])row[0]));
}
