using System.Data;
using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>
/// The projection from which feeds are read: posts, follows, reactions and labels. Applying a fact again changes nothing.
/// </summary>
internal static class PostTables
{
    /// <summary>
    /// A post without a parent or a quote has 0 there. A file's user is the author, or 0 once the post is deleted or its
    /// latest revision lacks the file.
    /// </summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS post (
          cursor INTEGER PRIMARY KEY, id INTEGER NOT NULL UNIQUE, author INTEGER NOT NULL, thread INTEGER NOT NULL, parent INTEGER NOT NULL,
          parent_author INTEGER NOT NULL, quote INTEGER NOT NULL, quote_author INTEGER NOT NULL, is_deleted INTEGER NOT NULL,
          record BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS post_by_author ON post (author);
        CREATE INDEX IF NOT EXISTS post_by_thread ON post (thread);
        CREATE INDEX IF NOT EXISTS post_by_parent ON post (parent) WHERE parent > 0;
        CREATE INDEX IF NOT EXISTS post_by_quote ON post (quote) WHERE quote > 0;
        CREATE TABLE IF NOT EXISTS post_file (post INTEGER, cid BLOB, user INTEGER NOT NULL, PRIMARY KEY (post, cid)) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS post_by_file ON post_file (cid, user);
        CREATE TABLE IF NOT EXISTS unreleased (post INTEGER PRIMARY KEY);
        CREATE TABLE IF NOT EXISTS follow (follower INTEGER, followee INTEGER, PRIMARY KEY (follower, followee)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS reaction (post INTEGER, person INTEGER, emoji TEXT NOT NULL, PRIMARY KEY (post, person)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS label (
          target INTEGER, labeler INTEGER, slot INTEGER, value TEXT NOT NULL, record BLOB NOT NULL, PRIMARY KEY (target, labeler, slot))
          WITHOUT ROWID;
        """;

    /// <summary>Finds a reader's own repost, however many others there are.</summary>
    internal const string QuoterIndex = "CREATE INDEX IF NOT EXISTS post_by_quoter ON post (author, quote) WHERE quote > 0;";

    /// <summary>Empties the projection, and the texts of its posts.</summary>
    public static void Clear(FeedConnection feeds)
    {
        foreach (var table in (string[])["post", "post_file", "unreleased", "follow", "label"])
            feeds.Execute($"DELETE FROM {table}");
        ResponseTables.Clear(feeds);
        TextTables.Clear(feeds);
    }

    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        switch (fact)
        {
            case SocialFact.Post post:
                Put(feeds, post.Id, post.Record);
                break;
            case SocialFact.OldRevision old:
                WithdrawnFiles.AddRevision(feeds, feeds.Name(old.PostId), old.Record.Files);
                break;
            case SocialFact.Edge edge:
                feeds.Execute(
                    edge.Since is null
                        ? "DELETE FROM follow WHERE follower = $0 AND followee = $1"
                        : "REPLACE INTO follow (follower, followee) VALUES ($0, $1)",
                    feeds.Name(edge.Follower),
                    feeds.Name(edge.Followee));
                break;
            case SocialFact.Reaction reaction:
                ResponseTables.PutReaction(feeds, feeds.Name(reaction.PostId), feeds.Name(reaction.Person), reaction.Record?.Emoji);
                break;
            case SocialFact.Label label:
                PutLabel(feeds, label);
                break;
        }
    }

    /// <summary>A post, or null if the projection does not have it.</summary>
    public static PostRecord? Find(FeedConnection feeds, in Hash256 id) =>
        feeds.Query("SELECT record FROM post WHERE id = $0", row => PostRecord.FromBytes((byte[])row[0]), feeds.Find(id)).SingleOrDefault();

    /// <summary>The post that an id stands for, which for a repost is its original. Null if the projection lacks the id.</summary>
    public static Hash256? Resolve(FeedConnection feeds, in Hash256 id) => feeds.Query(
        "SELECT hash FROM post CROSS JOIN name ON name.id = iif(is_repost, quote, post.id) WHERE post.id = $0",
        row => (Hash256?)new Hash256((byte[])row[0]),
        feeds.Find(id)).SingleOrDefault();

    /// <summary>Finds the reposts with a document among some posts, and their originals. The rules take those for quotes.</summary>
    public static Dictionary<Hash256, Hash256> FindEarlyReposts(FeedConnection feeds, IEnumerable<Hash256> ids) => feeds.Query(
            """
            SELECT hash, record FROM name CROSS JOIN post USING (id)
            WHERE hash IN (SELECT unhex(value) FROM json_each($0)) AND is_repost
            """,
            row => KeyValuePair.Create(new Hash256((byte[])row["hash"]), PostRecord.FromBytes((byte[])row["record"])),
            JsonSerializer.Serialize(ids.Select(id => $"{id}")))
        .Where(repost => !repost.Value.IsRepost)
        .ToDictionary(repost => repost.Key, repost => repost.Value.Quote!.Id);

    /// <summary>Some of the persons that a person follows, ascending by their identifiers.</summary>
    /// <param name="withBlockers">Whether to include those who block the follower privately.</param>
    /// <param name="after">Exclusive, or null to begin with the first.</param>
    public static List<Did> Followees(FeedConnection feeds, in Did follower, Did? after, int limit, bool withBlockers) => feeds.Query(
        $"""
        SELECT hash FROM follow CROSS JOIN name ON id = followee
        WHERE follower = $0 AND hash > $1 AND ($3 OR NOT {BlockTable.Blocks("followee", "$0")}) ORDER BY hash LIMIT $2
        """,
        row => new Did(DidMethod.Vivim, new Hash256((byte[])row[0])),
        feeds.Find(follower.Identifier), after?.Identifier.ToArray() ?? [], limit, withBlockers);

    /// <summary>A few of the persons whose present posts or profiles have a file, the longest known first.</summary>
    public static List<Did> ListAuthors(FeedConnection feeds, Cid file) => feeds.Query(
        $"""
        SELECT hash FROM name WHERE id IN (
          SELECT user FROM post_file WHERE cid = $0 AND user > 0 AND user NOT IN {DeletionTable.Persons}
          UNION SELECT person FROM profile_file WHERE cid = $0 AND person NOT IN {DeletionTable.Persons}
          ORDER BY 1 LIMIT 8)
        """,
        row => new Did(DidMethod.Vivim, new Hash256((byte[])row[0])),
        file.ToBytes());

    /// <summary>Withdraws the earlier revisions' files in a database of 0.2.0, which has kept them in use.</summary>
    /// <returns>The number of edited posts.</returns>
    public static int BackfillEdits(FeedConnection feeds)
    {
        if (feeds.Execute("DELETE FROM backfill WHERE name = 'edits'") == 0) return 0;

        // A record ends in four bytes for the number of edits, and eight for the height of the deletion.
        var edited = feeds.Query(
            "SELECT id, record FROM post WHERE NOT is_deleted AND substr(record, -12, 4) <> zeroblob(4)",
            row => (Id: row.GetInt64("id"), Record: PostRecord.FromBytes((byte[])row["record"])));
        foreach (var (id, record) in edited) UseLatest(feeds, id, record);
        return edited.Count;
    }

    private static int Put(FeedConnection feeds, in Hash256 id, PostRecord post)
    {
        var (cursor, name, record) = (FeedConnection.NumberOf(post.Created), feeds.Name(id), post.ToBytes());
        if (feeds.Query("SELECT 1 FROM post WHERE cursor = $0 AND record = $1", _ => 1, cursor, record).Count > 0) return 0;
        feeds.Takedowns.MarkChanged(id);
        feeds.Takedowns.MarkChanged(post.Author.Identifier);
        TextTables.Replace(feeds, cursor, isWanted: !post.IsDeleted && !post.IsRepost);
        feeds.Execute(
            """
            REPLACE INTO post (
              cursor, id, author, thread, parent, parent_author, quote, quote_author, is_deleted, is_repost, record)
            VALUES ($0, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10)
            """,
            cursor, name, feeds.Name(post.Author), NameOf(post.Thread ?? id),
            NameOf(post.ReplyTo?.Id), NameOf(post.ReplyTo?.Author.Identifier), NameOf(post.Quote?.Id),
            NameOf(post.Quote?.Author.Identifier),
            post.IsDeleted, post.IsRepost, record);
        if (post.ReplyTo is not null || post.Quote is not null) ResponseTables.Refresh(feeds, cursor);
        if (post.IsRepost) return 0;
        if (post.IsDeleted) WithdrawnFiles.AddRevision(feeds, name, post.Latest.Files);
        return UseLatest(feeds, name, post);

        long NameOf(Hash256? hash) => hash is { } present ? feeds.Name(present) : 0;
    }

    private static int PutLabel(FeedConnection feeds, SocialFact.Label label)
    {
        feeds.Changes.MarkLabeler(feeds.Name(label.Labeler));
        return feeds.Execute(
            label.Record is null
                ? "DELETE FROM label WHERE target = $0 AND labeler = $1 AND slot = $2"
                : "REPLACE INTO label (target, labeler, slot, value, record) VALUES ($0, $1, $2, $3, $4)",
            feeds.Name(label.Target),
            feeds.Name(label.Labeler),
            unchecked((long)label.Slot),
            label.Record?.Value ?? "",
            label.Record?.ToBytes() ?? []);
    }

    /// <summary>Leaves in use only the attachments of a present post's latest revision.</summary>
    private static int UseLatest(FeedConnection feeds, long name, PostRecord post)
    {
        if (post.IsDeleted || post.Edits > 0)
        {
            feeds.Execute("UPDATE post_file SET user = 0 WHERE post = $0", name);
            feeds.Execute("INSERT OR IGNORE INTO unreleased (post) VALUES ($0)", name);
        }

        return post.IsDeleted ? 0 : post.Latest.Files.Attachments.Sum(file => feeds.Execute(
            "REPLACE INTO post_file (post, cid, user) VALUES ($0, $1, $2)", name, file.ToBytes(), feeds.Name(post.Author)));
    }
}
