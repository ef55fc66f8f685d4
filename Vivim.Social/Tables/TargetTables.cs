using System.Data;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Tables;

/// <summary>A post or a profile that has a file.</summary>
/// <param name="IsText">Whether the file is its document.</param>
internal sealed record FileUser(Target Target, Did Author, bool IsText);

/// <summary>Reads which files belong to which posts and persons, without any filter.</summary>
internal static class TargetTables
{
    /// <summary>The texts and files of all revisions of a post, or of a person's posts and profiles.</summary>
    public static HashSet<Cid> ListFiles(FeedConnection feeds, Target target)
    {
        if (target.Kind == TargetKind.File) return [Cid.Parse(target.Name)];
        var name = feeds.Find(target.Hash);
        var latest = feeds.Query(
            "SELECT record FROM post WHERE id = $0 OR author = $0", row => PostRecord.FromBytes((byte[])row[0]).Latest, name);
        var profile = feeds.Query("SELECT record FROM profile WHERE person = $0", row => Revision.FromBytes((byte[])row[0]), name);
        var earlier = feeds.Query(
            """
            SELECT cid FROM post CROSS JOIN post_file ON post_file.post = id WHERE id = $0 OR author = $0
            UNION ALL SELECT cid FROM former_profile_file WHERE person = $0
            """,
            row => Cid.FromBytes((byte[])row[0]),
            name);
        return [.. latest.Concat(profile).SelectMany(one => one.Files.List()), .. earlier];
    }

    /// <summary>Some of the present posts and profiles that have a file, apart from a target's own.</summary>
    public static List<FileUser> ListUsers(FeedConnection feeds, Cid file, Target except, int limit) => feeds.Query(
        """
        SELECT (SELECT hash FROM name WHERE id = post) AS post_hash,
          (SELECT hash FROM name WHERE id = author) AS author_hash, is_text
        FROM (
          SELECT id AS post, author, 1 AS is_text FROM document_digest CROSS JOIN post USING (cursor) WHERE digest = $1
          UNION ALL SELECT -1, person, 1 FROM document_digest CROSS JOIN profile USING (cursor) WHERE digest = $1
          UNION ALL SELECT -1, person, 0 FROM profile_file WHERE cid = $0
          UNION ALL SELECT post, user, 0 FROM post_file WHERE cid = $0 AND user > 0)
        WHERE $2 NOT IN (post, author) LIMIT $3
        """,
        row =>
        {
            var author = new Did(DidMethod.Vivim, new Hash256((byte[])row["author_hash"]));
            var user = row["post_hash"] is byte[] post ? Target.Of(new Hash256(post)) : Target.Of(author);
            return new FileUser(user, author, row.GetBoolean("is_text"));
        },
        file.ToBytes(), file.Digest.ToArray(), feeds.Find(except.Hash), limit);

    /// <summary>The ids of a person's newest posts that are not deleted.</summary>
    public static List<Hash256> ListNewestPosts(FeedConnection feeds, Hash256 author, int limit) => feeds.Query(
        "SELECT hash FROM post CROSS JOIN name USING (id) WHERE author = $0 AND NOT is_deleted ORDER BY cursor DESC LIMIT $1",
        row => new Hash256((byte[])row[0]),
        feeds.Find(author), limit);
}
