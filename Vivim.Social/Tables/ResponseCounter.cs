using System.Data;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Vivim.Protocol.Feeds;
using static Vivim.Social.Tables.FeedSql;

namespace Vivim.Social.Tables;

/// <summary>How many responses of one kind a post has.</summary>
/// <param name="Emoji">Empty, except for reactions.</param>
internal sealed record Tally(long Post, ResponseKind Kind, string Emoji, int Total);

/// <summary>
/// Counts the responses that one reader sees, exactly and at any size.
/// <para>
/// What is hidden differs by reader, and a takedown or a label changes it for many posts at once. So the tally counts every
/// response, and a read subtracts the hidden ones. For a post with few responses it tests them all. For a popular one it
/// starts from the other end: it lists the persons and posts that anything might hide, and tests only their responses.
/// </para>
/// </summary>
internal sealed class ResponseCounter(FeedConnection feeds, FilterValues filter)
{
    /// <summary>Up to this many responses of a post, testing them all is the cheaper way.</summary>
    internal const int MaxScanned = 100;

    private const int MaxReactions = 8;
    private const string Wanted = "(SELECT value FROM json_each($5))";

    private static readonly string HiddenAmongAll = SelectHidden($"(SELECT * FROM response WHERE post IN {Wanted})");

    /// <summary>
    /// The sixth parameter lists the hashes of what is taken down. A post that both replies and quotes is always tested,
    /// since it can be hidden on account of the other post.
    /// </summary>
    private static readonly string HiddenAmongSuspects = $"""
        WITH suspect (id) AS MATERIALIZED (
          SELECT person FROM deletion UNION SELECT post FROM hidden_reply UNION SELECT value FROM json_each($0)
          UNION SELECT target FROM label WHERE labeler IN {Labelers}
          UNION SELECT id FROM name WHERE hash IN (SELECT unhex(value) FROM json_each($6))
          UNION SELECT id FROM document_digest CROSS JOIN post USING (cursor) WHERE digest IN (SELECT unhex(value) FROM json_each($6))),
        candidate AS (
          SELECT r.* FROM json_each($5) wanted CROSS JOIN suspect CROSS JOIN response r ON r.post = wanted.value AND r.person = suspect.id
          UNION SELECT r.* FROM suspect CROSS JOIN response r INDEXED BY response_by_source ON r.source = suspect.id AND r.source > 0
            WHERE r.post IN {Wanted}
          UNION SELECT * FROM response INDEXED BY response_with_other WHERE post IN {Wanted} AND other > 0
          UNION SELECT r.* FROM post own CROSS JOIN post first ON first.id = own.thread CROSS JOIN block ON blocker = first.author
            CROSS JOIN response r ON r.post = own.id AND r.person = blocked WHERE own.id IN {Wanted})
        {SelectHidden("candidate")}
        """;

    /// <summary>Whether two reactions differ only in the variation selectors, which keyboards add as they like.</summary>
    public static bool IsSameEmoji(string one, string other) => WithoutSelectors(one) == WithoutSelectors(other);

    /// <summary>Gives views the counts that this reader sees.</summary>
    public List<StoredView> Count(List<StoredView> views)
    {
        var all = feeds.Query(
            "SELECT post, kind, emoji, total FROM tally WHERE post IN (SELECT value FROM json_each($0))",
            ReadTally,
            ListRows(views)).ToLookup(tally => tally.Post);
        if (all.Count == 0) return views;

        views = views.ConvertAll(stored => stored with { Responses = all[stored.Row].Sum(tally => tally.Total) });
        var hidden = ReadHidden(views).ToDictionary(tally => tally with { Total = 0 }, tally => tally.Total);
        return views.ConvertAll(stored => stored with { View = WithCounts(stored.View, [.. all[stored.Row].Select(SubtractHidden)]) });

        Tally SubtractHidden(Tally tally) => tally with { Total = tally.Total - hidden.GetValueOrDefault(tally with { Total = 0 }) };
    }

    /// <summary>Finds the posts whose counts this reader's mutes and blocks change.</summary>
    public HashSet<long> FindAffected(List<StoredView> views, int mutedCount)
    {
        var answered = views.FindAll(stored => stored.Responses > 0);
        if (answered.Count == 0) return [];
        var scanned = answered.Where(stored => stored.Responses <= mutedCount);
        var probed = answered.Where(stored => stored.Responses > mutedCount);
        var affected = feeds.Query(
            $"""
            SELECT post FROM response WHERE post IN (SELECT value FROM json_each($6)) AND +person IN {Muted}
            UNION SELECT post FROM response WHERE post IN (SELECT value FROM json_each($7)) AND person IN {Muted}
            UNION SELECT post FROM response INDEXED BY response_with_other WHERE post IN {Wanted} AND other > 0 AND +other IN {Blocked}
            """,
            row => row.GetInt64(0),
            filter.With(ListRows(answered), ListRows(scanned), ListRows(probed)));
        return [.. affected];
    }

    private static string SelectHidden(string responses) => $"""
        SELECT r.post, r.kind, r.emoji, count(*) AS total FROM {responses} r
        WHERE NOT CASE r.source WHEN 0 THEN {IsPersonSeen("r.person")}
          ELSE EXISTS (SELECT 1 FROM post p WHERE p.id = r.source AND {IsPostSeen("p")} AND NOT {IsHidden("p")}) END
        GROUP BY r.post, r.kind, r.emoji
        """;

    private static string ListRows(IEnumerable<StoredView> views) =>
        JsonSerializer.Serialize(views.Select(stored => stored.Row).Distinct());

    private static Tally ReadTally(SqliteDataReader row) =>
        new(row.GetInt64("post"), (ResponseKind)row.GetInt32("kind"), row.GetString("emoji"), row.GetInt32("total"));

    private static string WithoutSelectors(string emoji) => string.Concat(emoji.Where(unit => unit is not ('\uFE0E' or '\uFE0F')));

    private static PostView WithCounts(PostView view, List<Tally> seen) => view with
    {
        Replies = seen.Find(tally => tally.Kind == ResponseKind.Reply)?.Total ?? 0,
        Quotes = seen.Find(tally => tally.Kind == ResponseKind.Quote)?.Total ?? 0,
        Reposts = seen.Find(tally => tally.Kind == ResponseKind.Repost)?.Total ?? 0,
        Reactions = view.Record.IsDeleted ? [] : RankReactions(seen),
    };

    /// <summary>The spelling in colour stands for all spellings of an emoji.</summary>
    private static List<(string Emoji, int Count)> RankReactions(List<Tally> seen) =>
    [
        .. seen.Where(tally => tally is { Kind: ResponseKind.Reaction, Total: > 0 })
            .GroupBy(tally => WithoutSelectors(tally.Emoji))
            .Select(spellings => (
                Emoji: (spellings.LastOrDefault(one => one.Emoji.Contains('\uFE0F')) ?? spellings.First()).Emoji,
                Count: spellings.Sum(one => one.Total)))
            .OrderByDescending(reaction => reaction.Count)
            .ThenBy(reaction => reaction.Emoji, StringComparer.Ordinal)
            .Take(MaxReactions),
    ];

    private List<Tally> ReadHidden(List<StoredView> views)
    {
        var few = views.FindAll(stored => stored.Responses is > 0 and <= MaxScanned);
        var popular = views.FindAll(stored => stored.Responses > MaxScanned);
        var hidden = few.Count == 0 ? [] : feeds.Query(HiddenAmongAll, ReadTally, filter.With(ListRows(few)));
        if (popular.Count == 0) return hidden;

        var takenDown = JsonSerializer.Serialize(feeds.Takedowns.Current.Reasons.Keys.Select(hash => $"{hash}"));
        return [.. hidden, .. feeds.Query(HiddenAmongSuspects, ReadTally, filter.With(ListRows(popular), takenDown))];
    }
}
