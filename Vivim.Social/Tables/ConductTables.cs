using System.Data;
using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>A label in force that does more than warn, from a labeler that this node follows.</summary>
/// <param name="Post">Null if the label is on the person.</param>
public sealed record UpheldLabel(Hash256? Post, Did Labeler, LabelRecord Record);

/// <summary>What the feeds know of a person and of their newest 1,000 posts.</summary>
/// <param name="IsAnswered">Whether somebody else has replied to one of those.</param>
/// <param name="IsGone">Whether the account is deleted or taken down.</param>
public sealed record Conduct(IReadOnlyList<UpheldLabel> Labels, bool HasPosted, bool IsAnswered, bool IsGone);

/// <summary>A reply of one person to another.</summary>
/// <param name="IsFollowing">Whether the author follows the recipient.</param>
public sealed record GivenReply(Hash256 Post, Did Author, Did Recipient, bool IsFollowing);

/// <summary>Reads what a person has done, and what labelers have said of it. Each read is bounded, and uses indexes.</summary>
/// <param name="labelers">Those whose labels count.</param>
/// <param name="warnings">The values of labels that do not count.</param>
internal sealed class ConductTables(FeedConnection feeds, IEnumerable<Did> labelers, IEnumerable<string> warnings)
{
    /// <summary>How many of a person's newest posts count.</summary>
    private const int MaxPosts = 1_000;

    // The parameters of each statement are the person, the labelers and the warnings.
    private const string IsUpheld =
        "label.labeler IN (SELECT value FROM json_each($1)) AND label.value NOT IN (SELECT value FROM json_each($2))";

    private static readonly string NewestPosts =
        $"(SELECT * FROM post INDEXED BY post_by_author WHERE author = $0 ORDER BY cursor DESC LIMIT {MaxPosts})";

    private readonly string labelerIds = JsonSerializer.Serialize(labelers.Select(did => feeds.Find(did.Identifier)));
    private readonly string warningValues = JsonSerializer.Serialize(warnings);

    public Conduct Read(Did person)
    {
        var id = feeds.Find(person.Identifier);
        var isGone = DeletionTable.Contains(feeds, person) || feeds.Takedowns.Current.Reasons.ContainsKey(person.Identifier);
        var hasPosted = Exists("post WHERE author = $0", id);
        var isAnswered = Exists(
            $"{NewestPosts} own CROSS JOIN post ON post.parent = own.id AND post.parent > 0 AND post.author <> $0", id);
        return new Conduct(ListLabels(id), hasPosted, isAnswered, isGone);
    }

    /// <summary>
    /// Lists a person's first reply to each other person, oldest first. It leaves out replies that are deleted, labeled or
    /// signed by an agent's device, and those to a labeled post.
    /// </summary>
    public List<GivenReply> ListReplies(Did author) => feeds.Query(
        $"""
        SELECT (SELECT hash FROM name WHERE id = own.id) AS post_hash,
          (SELECT hash FROM name WHERE id = parent_author) AS recipient,
          EXISTS (SELECT 1 FROM follow WHERE follower = $0 AND followee = parent_author) AS is_following,
          min(cursor) AS first
        FROM {NewestPosts} own
        WHERE parent > 0 AND parent_author <> $0 AND NOT is_deleted AND own.id NOT IN (SELECT post FROM attribution)
          AND NOT EXISTS (SELECT 1 FROM label WHERE target IN (own.id, own.parent) AND {IsUpheld})
        GROUP BY parent_author ORDER BY first
        """,
        row => new GivenReply(
            new Hash256((byte[])row["post_hash"]), author, ToPerson(row["recipient"]), row.GetBoolean("is_following")),
        feeds.Find(author.Identifier), labelerIds, warningValues);

    /// <summary>Deleting a post does not clear its label.</summary>
    private List<UpheldLabel> ListLabels(long person) => feeds.Query(
        $"""
        SELECT (SELECT hash FROM name WHERE id = target AND id <> $0) AS post_hash,
          (SELECT hash FROM name WHERE id = labeler) AS labeler_hash, label.record
        FROM (SELECT $0 AS id UNION ALL SELECT id FROM {NewestPosts}) own CROSS JOIN label ON target = own.id
        WHERE {IsUpheld}
        """,
        row => new UpheldLabel(
            row["post_hash"] is byte[] post ? new Hash256(post) : null,
            ToPerson(row["labeler_hash"]),
            LabelRecord.FromBytes((byte[])row["record"])),
        person, labelerIds, warningValues);

    private bool Exists(string source, long person) => feeds.Query($"SELECT 1 FROM {source} LIMIT 1", _ => 1, person).Count > 0;

    private static Did ToPerson(object hash) => new(DidMethod.Vivim, new Hash256((byte[])hash));
}
