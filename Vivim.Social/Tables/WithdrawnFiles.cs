using System.Data;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Tables;

/// <summary>The withdrawn files of a post or of a person's profiles that their author publishes nowhere else.</summary>
/// <param name="Row">The name of the post, or of the person.</param>
internal sealed record FileRelease(long Row, bool IsOfProfile, Did Author, IReadOnlyList<Cid> Files);

/// <summary>
/// The files of deleted posts, and of the revisions and profiles that later ones have replaced. The node withholds them,
/// and removes their authors' pins.
/// </summary>
internal static class WithdrawnFiles
{
    /// <summary>A rebuild keeps the former profiles, because the state has only the present one.</summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS former_profile_file (person INTEGER, cid BLOB, PRIMARY KEY (person, cid)) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS former_profile_by_file ON former_profile_file (cid);
        CREATE TABLE IF NOT EXISTS unreleased_profile (person INTEGER PRIMARY KEY);
        CREATE TABLE IF NOT EXISTS profile_history_position (id INTEGER PRIMARY KEY, next INTEGER NOT NULL);
        REPLACE INTO backfill (name) VALUES ('edits');
        """;

    /// <summary>Lists who has withdrawn the file in the first parameter.</summary>
    private const string Withdrawers = """
        SELECT author FROM post_file CROSS JOIN post ON id = post_file.post WHERE cid = $0 AND user = 0
        UNION ALL SELECT person FROM former_profile_file WHERE cid = $0
        """;

    /// <summary>Adds the files of a post's revision, apart from those that its latest one has.</summary>
    public static int AddRevision(FeedConnection feeds, long post, PostFiles files)
    {
        foreach (var file in files.List())
        {
            feeds.Execute(
                "INSERT OR IGNORE INTO post_file (post, cid, user) SELECT id, $1, 0 FROM post WHERE id = $0", post, file.ToBytes());
        }

        return feeds.Execute("INSERT OR IGNORE INTO unreleased (post) SELECT id FROM post WHERE id = $0", post);
    }

    /// <summary>Adds the files of a profile that a later one has replaced.</summary>
    public static void AddProfile(FeedConnection feeds, long person, PostFiles files)
    {
        foreach (var file in files.List())
        {
            feeds.Execute("REPLACE INTO former_profile_file (person, cid) VALUES ($0, $1)", person, file.ToBytes());
        }

        feeds.Execute("INSERT OR IGNORE INTO unreleased_profile (person) VALUES ($0)", person);
    }

    /// <summary>Forgets the withdrawal of a present profile's files. They may be used again, or the chain may have gone back.</summary>
    public static void RemoveProfile(FeedConnection feeds, long person, PostFiles files)
    {
        foreach (var file in files.List())
        {
            feeds.Execute("DELETE FROM former_profile_file WHERE person = $0 AND cid = $1", person, file.ToBytes());
        }
    }

    /// <summary>Whether anybody has withdrawn a file.</summary>
    public static bool Contains(FeedConnection feeds, Cid file) =>
        feeds.Query($"{Withdrawers} LIMIT 1", _ => 1, file.ToBytes()).Count > 0;

    /// <summary>Whether somebody has withdrawn a file, and has it in no present post and not in their profile.</summary>
    public static bool IsRetracted(FeedConnection feeds, Cid file) => feeds.Query(
        $"SELECT 1 FROM ({Withdrawers}) gone WHERE {IsUnused("$0", "gone.author")} LIMIT 1", _ => 1, file.ToBytes()).Count > 0;

    /// <summary>Lists some posts and profiles whose withdrawn files are still to be unpinned.</summary>
    public static List<FileRelease> ListUnreleased(FeedConnection feeds, int limit) => feeds.Query(
        """
        SELECT due.id, is_of_profile, author, hash FROM (
          SELECT person AS id, 1 AS is_of_profile, person AS author FROM unreleased_profile
          UNION ALL SELECT id, 0, author FROM unreleased CROSS JOIN post ON id = unreleased.post LIMIT $0) due
        CROSS JOIN name ON name.id = author
        """,
        row =>
        {
            var id = row.GetInt64("id");
            var isOfProfile = row.GetBoolean("is_of_profile");
            var release = new FileRelease(id, isOfProfile, new Did(DidMethod.Vivim, new Hash256((byte[])row["hash"])), []);
            return (Release: release, Author: row.GetInt64("author"));
        },
        limit).ConvertAll(due => due.Release with { Files = ListUnused(feeds, due.Release, due.Author) });

    /// <summary>Records that the files are unpinned.</summary>
    public static void MarkReleased(FeedConnection feeds, FileRelease release) => feeds.Execute(
        release.IsOfProfile ? "DELETE FROM unreleased_profile WHERE person = $0" : "DELETE FROM unreleased WHERE post = $0",
        release.Row);

    /// <summary>Returns the first event that the search for former profiles has not looked at, or null.</summary>
    public static EventCursor? ReadPosition(FeedConnection feeds) => feeds
        .Query("SELECT next FROM profile_history_position", row => (EventCursor?)FeedConnection.CursorOf(row.GetInt64(0)))
        .SingleOrDefault();

    public static void WritePosition(FeedConnection feeds, EventCursor next) =>
        feeds.Execute("REPLACE INTO profile_history_position (id, next) VALUES (1, $0)", FeedConnection.NumberOf(next));

    /// <summary>A present text stays too, although nothing stops a revision from naming it as an attachment.</summary>
    private static List<Cid> ListUnused(FeedConnection feeds, FileRelease release, long author)
    {
        var rows = release.IsOfProfile ? "former_profile_file own WHERE person = $0" : "post_file own WHERE post = $0";
        var unused = feeds.Query(
            $"SELECT cid FROM {rows} AND {IsUnused("own.cid", "$1")}", row => Cid.FromBytes((byte[])row[0]), release.Row, author);
        return unused.FindAll(file => TextTables.Find(feeds, file.Digest) is null);
    }

    private static string IsUnused(string file, string author) => $"""
        NOT EXISTS (SELECT 1 FROM post_file WHERE cid = {file} AND user = {author})
          AND NOT EXISTS (SELECT 1 FROM profile_file WHERE cid = {file} AND person = {author})
        """;
}
