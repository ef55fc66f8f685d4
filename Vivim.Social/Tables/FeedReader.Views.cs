using System.Data;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Social.Tables;

// Turns the cursors of a page into views, with a few statements for a page of any size.
internal sealed partial class FeedReader
{
    private const int MaxReactions = 8;
    private const int MaxLabels = 16;

    /// <summary>
    /// Keyboards differ in the variation selectors that they add to an emoji. The spelling in colour stands for all.
    /// </summary>
    private static readonly string ReactionCounts = $"""
        SELECT json_group_array(json_array(emoji, total) ORDER BY total DESC, emoji) FROM (
          SELECT coalesce(max(emoji) FILTER (WHERE instr(emoji, char(0xFE0F))), min(emoji)) emoji, count(*) total
          FROM (SELECT * FROM reaction WHERE post = own.id LIMIT {MaxCount}) r WHERE {IsSeen("r.person")}
          GROUP BY replace(replace(r.emoji, char(0xFE0F), ''), char(0xFE0E), '') ORDER BY 2 DESC, 1 LIMIT {MaxReactions})
        """;

    private static readonly string ViewStatement = $"""
        SELECT own.cursor, own.id, own.author, name.hash, own.record, document.bytes, missing.problem,
          {CountOf("parent")} AS replies, {CountOf("quote")} AS quotes, {CountOf("quote", IsRepost)} AS reposts,
          (SELECT device FROM attribution WHERE post = own.id) AS device,
          CASE WHEN EXISTS (SELECT 1 FROM reaction WHERE post = own.id) THEN ({ReactionCounts}) END AS reactions,
          (SELECT value FROM reply_limit WHERE post = own.thread) AS reply_limit,
          own.id IN (SELECT post FROM hidden_reply) AS is_hidden,
          CASE WHEN own.parent > 0 THEN (
            SELECT hash FROM post first CROSS JOIN name n ON n.id = author WHERE first.id = own.thread) END AS thread_author
        FROM post own CROSS JOIN name ON name.id = own.id LEFT JOIN document USING (cursor) LEFT JOIN missing USING (cursor)
        WHERE own.cursor IN (SELECT value FROM json_each($5))
        """;

    private static string CountOf(string column, string condition = "1") =>
        $"(SELECT count(*) FROM (SELECT * FROM post WHERE {column} = own.id AND {column} > 0 LIMIT {MaxCount}) p "
        + $"WHERE NOT p.is_deleted AND {condition} AND NOT {IsHidden} AND {PostIsSeen})";

    private static bool IsSameEmoji(string one, string other) => WithoutSelectors(one).SequenceEqual(WithoutSelectors(other));

    private static IEnumerable<char> WithoutSelectors(string emoji) =>
        emoji.Where(unit => unit is not ('\uFE0E' or '\uFE0F'));

    private static ViewRow ReadViewRow(SqliteDataReader row)
    {
        var record = PostRecord.FromBytes((byte[])row["record"]);
        var document = row["bytes"] is byte[] bytes ? Document.FromBytes(bytes) : null;
        var reactions = row["reactions"] as string;
        var view = new PostView(new Hash256((byte[])row["hash"]), record, document, row["problem"] as string)
        {
            Replies = row.GetInt32("replies"),
            Quotes = row.GetInt32("quotes"),
            Through = row["device"] as string,
            Reposts = row.GetInt32("reposts"),
            ReplyLimit = (ReplyLimit)(row["reply_limit"] as long? ?? 0),
            IsHidden = row.GetBoolean("is_hidden"),
            ThreadAuthor = record.ReplyTo is null ? record.Author
                : row["thread_author"] is byte[] first ? PersonOf(first) : null,
            Reactions = reactions is null || record.IsDeleted ? [] : ParseReactions(reactions),
        };
        return new ViewRow(
            row.GetInt64("cursor"),
            row.GetInt64("author"),
            new StoredView(view, row.GetInt64("id"), reactions is not null));
    }

    private static List<(string Emoji, int Count)> ParseReactions(string json)
    {
        using var pairs = JsonDocument.Parse(json);
        return [.. pairs.RootElement.EnumerateArray().Select(pair => (pair[0].GetString()!, pair[1].GetInt32()))];
    }

    private List<PostView> ReadViews(List<long> cursors)
    {
        var views = new Dictionary<long, StoredView>(cursors.Count);
        foreach (var cursor in cursors)
        {
            if (sharedContext is not null && feeds.Views?.FindPost(cursor, sharedContext, feeds.ViewVersion) is { } cached)
            {
                views[cursor] = cached;
            }
        }

        foreach (var (cursor, _, stored) in BuildViews(cursors.FindAll(cursor => !views.ContainsKey(cursor))))
        {
            views[cursor] = stored;
            if (sharedContext is not null) feeds.Views?.AddPost(cursor, sharedContext, stored, feeds.ViewVersion);
        }

        return AddRefusals(AddOwnReactions(AddOwnReposts(cursors.ConvertAll(cursor => views[cursor]))));
    }

    private List<ViewRow> BuildViews(List<long> cursors)
    {
        if (cursors.Count == 0) return [];
        var rows = Query(ViewStatement, ReadViewRow, JsonSerializer.Serialize(cursors));
        if (filter[2] is "[]") return rows;
        var labels = ReadLabels(rows.ConvertAll(row => row.Stored.Row), rows.ConvertAll(row => row.Author), "IN");
        return
        [
            .. rows.Zip(labels, (row, found) =>
                row with { Stored = row.Stored with { View = row.Stored.View with { Labels = found } } }),
        ];
    }

    private List<StoredView> AddOwnReposts(List<StoredView> page)
    {
        var reposted = page.Where(stored => stored.View.Reposts > 0).Select(stored => stored.Row).ToList();
        if (readerId == 0 || reposted.Count == 0) return page;
        var own = feeds.Query(
            $"""
            SELECT p.quote, hash FROM post p INDEXED BY post_by_quoter CROSS JOIN name USING (id)
            WHERE p.author = $0 AND p.quote IN (SELECT value FROM json_each($1)) AND {IsRepost} GROUP BY p.quote
            """,
            row => KeyValuePair.Create(row.GetInt64("quote"), new Hash256((byte[])row["hash"])),
            readerId,
            JsonSerializer.Serialize(reposted)).ToDictionary();
        return page.ConvertAll(stored =>
            own.TryGetValue(stored.Row, out var repost) ? stored with { View = stored.View with { OwnRepost = repost } } : stored);
    }

    private List<PostView> AddRefusals(List<PostView> page)
    {
        var limited = page.Where(post => post.ReplyLimit != ReplyLimit.None).DistinctBy(ThreadOf);
        var closed = limited.Where(post => !MayReply(post)).Select(ThreadOf).ToHashSet();
        return page.ConvertAll(post => closed.Contains(ThreadOf(post)) ? post with { IsReplyRefused = true } : post);

        static Hash256 ThreadOf(PostView post) => post.Record.Thread ?? post.Id;
    }

    private bool MayReply(PostView post)
    {
        var first = post.Record.Thread is { } thread ? PostTables.Find(feeds, thread) : post.Record;
        if (reader is not { } person || first is null) return false;
        var follows = feeds.Query(
            "SELECT 1 FROM follow WHERE follower = $0 AND followee = $1", _ => 1, feeds.Find(first.Author.Identifier), readerId);
        return first.AcceptsReplyOf(person, post.ReplyLimit, isFollowed: follows.Count > 0);
    }

    private List<PostView> AddOwnReactions(List<StoredView> page)
    {
        var reacted = page.Where(stored => stored.HasReactions).Select(stored => stored.Row).ToList();
        if (readerId == 0 || reacted.Count == 0) return page.ConvertAll(stored => stored.View);
        var own = feeds.Query(
            "SELECT post, emoji FROM reaction WHERE person = $0 AND post IN (SELECT value FROM json_each($1))",
            row => KeyValuePair.Create(row.GetInt64("post"), row.GetString("emoji")),
            readerId,
            JsonSerializer.Serialize(reacted)).ToDictionary();
        return page.ConvertAll(stored => own.TryGetValue(stored.Row, out var emoji)
            ? stored.View with { OwnReaction = stored.View.Reactions.FirstOrDefault(one => IsSameEmoji(one.Emoji, emoji)).Emoji ?? emoji }
            : stored.View);
    }

    /// <summary>For each post, some of the labels on it or on its author.</summary>
    /// <param name="among">IN for the followed labelers, or NOT IN for all others.</param>
    private List<List<FoundLabel>> ReadLabels(List<long> posts, List<long> authors, string among)
    {
        var found = Query(
            $"""
            SELECT wanted.key, (SELECT hash FROM name WHERE id = labeler) AS labeler_hash,
              target = wanted.value ->> 1 AS is_on_author, record
            FROM json_each($5) wanted CROSS JOIN label WHERE (target, labeler, slot) IN (
              SELECT target, labeler, slot FROM label
              WHERE target IN (wanted.value ->> 0, wanted.value ->> 1) AND labeler {among} {Labelers} LIMIT {MaxLabels})
            """,
            row => KeyValuePair.Create(
                row.GetInt32("key"),
                new FoundLabel(
                    PersonOf(row["labeler_hash"]),
                    row.GetBoolean("is_on_author"),
                    LabelRecord.FromBytes((byte[])row["record"]))),
            JsonSerializer.Serialize(posts.Zip(authors, (post, author) => new[] { post, author })));
        var byPost = found.ToLookup(label => label.Key, label => label.Value);
        return [.. posts.Select((_, index) => byPost[index].ToList())];
    }

    private sealed record ViewRow(long Cursor, long Author, StoredView Stored);
}
