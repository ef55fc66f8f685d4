using System.Data;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using static Vivim.Social.Tables.FeedSql;

namespace Vivim.Social.Tables;

// Turns the cursors of a page into views, with a few statements for a page of any size.
internal sealed partial class FeedReader
{
    private const int MaxLabels = 16;

    private const string ViewStatement = """
        SELECT own.cursor, own.id, own.author, own.is_repost, name.hash, own.record, document.bytes, missing.problem,
          (SELECT device FROM attribution WHERE post = own.id) AS device,
          (SELECT value FROM reply_limit WHERE post = own.thread) AS reply_limit,
          own.id IN (SELECT post FROM hidden_reply) AS is_hidden,
          CASE WHEN own.is_repost AND NOT own.is_deleted THEN (SELECT cursor FROM post WHERE id = own.quote) END AS original,
          CASE WHEN own.parent > 0 THEN (
            SELECT hash FROM post first CROSS JOIN name n ON n.id = author WHERE first.id = own.thread) END AS thread_author
        FROM post own CROSS JOIN name ON name.id = own.id LEFT JOIN document USING (cursor) LEFT JOIN missing USING (cursor)
        WHERE own.cursor IN (SELECT value FROM json_each($0))
        """;

    private static ViewRow ReadViewRow(SqliteDataReader row)
    {
        var record = PostRecord.FromBytes((byte[])row["record"]);
        var bytes = row["bytes"] as byte[];
        var document = bytes is null ? null : Document.FromBytes(bytes);
        var view = new PostView(new Hash256((byte[])row["hash"]), record, document, row["problem"] as string)
        {
            DocumentBytes = document is not null && PostDocuments.NeedsBytes(bytes, document, record) ? bytes : null,
            IsRepost = row.GetBoolean("is_repost"),
            Through = row["device"] as string,
            ReplyLimit = (ReplyLimit)(row["reply_limit"] as long? ?? 0),
            IsHidden = row.GetBoolean("is_hidden"),
            ThreadAuthor = record.ReplyTo is null ? record.Author
                : row["thread_author"] is byte[] first ? PersonOf(first) : null,
        };
        return new ViewRow(
            row.GetInt64("cursor"),
            row.GetInt64("author"),
            new StoredView(view, row.GetInt64("id"), row["original"] as long? ?? 0));
    }

    private List<PostView> ReadViews(List<long> cursors)
    {
        var stored = new Dictionary<long, StoredView>(cursors.Count);
        LoadShared(cursors, stored);
        LoadShared([.. stored.Values.Select(view => view.OriginalCursor).Where(cursor => cursor > 0)], stored);
        var views = stored.Keys.Zip(AddRefusals(AddOwnResponses(SubtractMuted([.. stored.Values])))).ToDictionary();
        return cursors.ConvertAll(cursor =>
            stored[cursor].OriginalCursor is > 0 and var original ? views[cursor] with { Original = views[original] } : views[cursor]);
    }

    /// <summary>Adds views as readers without mutes see them. All readers share those, and take them from the cache.</summary>
    private void LoadShared(List<long> cursors, Dictionary<long, StoredView> views)
    {
        var context = new ViewContext(feeds.Takedowns.Current, filter.Labelers, filter.Passed);
        foreach (var cursor in cursors)
        {
            if (feeds.Views?.FindPost(cursor, context, feeds.ViewVersion) is { } cached) views[cursor] = cached;
        }

        var lacking = cursors.FindAll(cursor => !views.ContainsKey(cursor));
        if (lacking.Count == 0) return;
        var rows = AddLabels(feeds.Query(ViewStatement, ReadViewRow, JsonSerializer.Serialize(lacking)));
        var counter = new ResponseCounter(feeds, filter with { Muted = FilterValues.None, Blocked = FilterValues.None });
        foreach (var (row, counted) in rows.Zip(counter.Count(rows.ConvertAll(row => row.Stored))))
        {
            views[row.Cursor] = counted;
            feeds.Views?.AddPost(row.Cursor, context, counted, feeds.ViewVersion);
        }
    }

    private List<ViewRow> AddLabels(List<ViewRow> rows)
    {
        if (filter.Labelers == FilterValues.None) return rows;
        var labels = ReadLabels(rows.ConvertAll(row => row.Stored.Row), rows.ConvertAll(row => row.Author), "IN");
        return
        [
            .. rows.Zip(labels, (row, found) =>
                row with { Stored = row.Stored with { View = row.Stored.View with { Labels = found } } }),
        ];
    }

    private List<StoredView> SubtractMuted(List<StoredView> page)
    {
        if (filter is { Muted: FilterValues.None, Blocked: FilterValues.None }) return page;
        var counter = new ResponseCounter(feeds, filter);
        var affected = counter.FindAffected(page, wanted.Muted.Count);
        if (affected.Count == 0) return page;
        var counted = counter.Count(page.FindAll(stored => affected.Contains(stored.Row))).ToDictionary(stored => stored.Row);
        return page.ConvertAll(stored => counted.GetValueOrDefault(stored.Row, stored));
    }

    private List<PostView> AddOwnResponses(List<StoredView> page)
    {
        var answered = page.Where(stored => stored.Responses > 0).Select(stored => stored.Row).ToList();
        if (filter.Reader == 0 || answered.Count == 0) return page.ConvertAll(stored => stored.View);
        var own = feeds.Query(
            $"""
            SELECT post, emoji, (SELECT hash FROM name WHERE id = source) AS repost FROM response
            WHERE person = $0 AND post IN (SELECT value FROM json_each($1)) AND kind >= {(int)ResponseKind.Repost}
            """,
            row => new OwnResponse(row.GetInt64("post"), row.GetString("emoji"), row["repost"] is byte[] id ? new Hash256(id) : null),
            filter.Reader,
            JsonSerializer.Serialize(answered)).ToLookup(response => response.Post);
        return page.ConvertAll(stored => own[stored.Row].Aggregate(stored.View, Add));

        static PostView Add(PostView view, OwnResponse response)
        {
            if (response.Repost is not null) return view with { OwnRepost = response.Repost };
            var shown = view.Reactions.FirstOrDefault(one => ResponseCounter.IsSameEmoji(one.Emoji, response.Emoji)).Emoji;
            return view with { OwnReaction = shown ?? response.Emoji };
        }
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
        if (wanted.Reader is not { } person || first is null) return false;
        var follows = feeds.Query(
            "SELECT 1 FROM follow WHERE follower = $0 AND followee = $1", _ => 1, feeds.Find(first.Author.Identifier), filter.Reader);
        return first.AcceptsReplyOf(person, post.ReplyLimit, isFollowed: follows.Count > 0);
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

    /// <summary>The reader's reaction to a post, or the id of their repost of it.</summary>
    private sealed record OwnResponse(long Post, string Emoji, Hash256? Repost);
}
