using System.Data;
using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using static Vivim.Social.Tables.FeedSql;

namespace Vivim.Social.Tables;

/// <summary>Reads feeds, counts and notifications for one reader. <see cref="FeedSql"/> says what they hide.</summary>
internal sealed partial class FeedReader
{
    /// <summary>A home page first takes so many times its size from the index of authors, since some posts may be hidden.</summary>
    private const int CandidatesPerPost = 2;

    private const string FollowedTags = "(SELECT value FROM json_each($9))";

    /// <summary>Whether the post <c>p</c> has all tags in the ninth parameter.</summary>
    private const string HasAllTags =
        "NOT EXISTS (SELECT 1 FROM json_each($9) t WHERE NOT EXISTS (SELECT 1 FROM post_tag WHERE tag = t.value AND cursor = p.cursor))";

    private static readonly string IsFollowed =
        $"author IN (SELECT followee FROM follow WHERE follower = $5 AND NOT {BlockTable.Blocks("followee", "$5")} UNION ALL SELECT $5)";

    private readonly FeedConnection feeds;
    private readonly FeedFilter wanted;
    private readonly FilterValues filter;

    public FeedReader(FeedConnection feeds, FeedFilter wanted)
    {
        this.feeds = feeds;
        this.wanted = wanted;
        filter = new FilterValues(
            NamesOf(wanted.Muted),
            NamesOf(wanted.Blocked),
            NamesOf(wanted.Labelers),
            JsonSerializer.Serialize(wanted.Passed),
            wanted.Reader is { } person ? feeds.Find(person.Identifier) : 0);
    }

    /// <summary>The posts of a feed that the reader sees.</summary>
    public List<PostView> Posts(Feed feed, FeedRange range) => ReadViews(feed.Kind switch
    {
        FeedKind.Home => Home(feeds.Find(feed.Subject), range),
        FeedKind.Profile => Select(
            "post p WHERE p.author = $5 AND NOT p.is_deleted AND NOT ($9 AND p.is_repost)",
            range,
            feeds.Find(feed.Subject),
            feed.OmitsReposts),
        FeedKind.Thread => Select("post p WHERE p.thread = $5", range, feeds.Find(feed.Subject), condition: PostIsOpened),
        FeedKind.Search or FeedKind.Tag => Search(feed, range),
        _ => Select("post p WHERE NOT p.is_deleted", range, subject: 0),
    });

    /// <summary>Finds posts that the reader sees, or the markers of deleted ones, in order.</summary>
    public List<PostView> FindPosts(IEnumerable<Hash256> ids) => ReadViews(Query(
        $"""
        SELECT p.cursor FROM json_each($5) wanted CROSS JOIN name ON name.hash = unhex(wanted.value) CROSS JOIN post p ON p.id = name.id
        WHERE {PostIsOpened} ORDER BY wanted.key
        """,
        row => row.GetInt64(0),
        JsonSerializer.Serialize(ids.Select(id => $"{id}"))));

    /// <summary>Finds persons by an FTS5 query for their names: first those whom the reader follows, then the shortest names.</summary>
    public List<Did> FindPeople(string match, int limit) => Query(
        $"""
        SELECT hash FROM name_search CROSS JOIN profile p ON p.cursor = name_search.rowid CROSS JOIN name ON id = p.person
        WHERE name_search MATCH $5 AND {IsPersonSeen("p.person")} AND {TakedownSql.AllowsText("p.cursor")}
        ORDER BY EXISTS (SELECT 1 FROM follow WHERE follower = {Reader} AND followee = p.person) DESC, length(words), p.height, hash
        LIMIT $6
        """,
        row => PersonOf(row[0]),
        match, limit);

    /// <summary>Lists the persons with the newest profiles that the node can show.</summary>
    public List<Did> ListNewestPeople(int limit) => Query(
        $"""
        SELECT hash FROM profile p CROSS JOIN document USING (cursor) CROSS JOIN name ON id = p.person
        WHERE {IsPersonSeen("p.person")} ORDER BY p.height DESC, hash LIMIT $5
        """,
        row => PersonOf(row[0]),
        limit);

    /// <summary>A post of the projection, whether the reader would see it or not.</summary>
    public PostView ViewOf(PostRecord post) => ReadViews([FeedConnection.NumberOf(post.Created)])[0];

    /// <summary>
    /// A few of the labels on a post or its author that have no effect, because the operator does not follow their labelers.
    /// </summary>
    public List<FoundLabel> IgnoredLabels(Hash256 id, Did author) =>
        ReadLabels([feeds.Find(id)], [feeds.Find(author.Identifier)], "NOT IN")[0];

    /// <summary>A person's notifications, newest first.</summary>
    /// <param name="silenced">The kinds to leave out.</param>
    public List<NotificationView> Notifications(Did person, FeedRange range, IEnumerable<NotificationKind> silenced) => Query(
        $"""
        SELECT n.cursor, n.kind, (SELECT hash FROM name WHERE id = n.actor) AS actor_hash,
          (SELECT hash FROM name WHERE id = n.post) AS post_hash,
          CASE n.kind WHEN {(int)NotificationKind.Reaction} THEN (
            SELECT emoji FROM response WHERE post = n.post AND person = n.actor AND kind = {(int)ResponseKind.Reaction}) END AS emoji,
          CASE n.kind WHEN {(int)NotificationKind.Quote} THEN (
            SELECT hash FROM post p CROSS JOIN name ON name.id = p.quote WHERE p.id = n.post AND p.is_repost) END AS reposted
        FROM notification n INDEXED BY notification_by_cursor
        WHERE n.recipient = $5 AND n.cursor < $6 AND n.kind NOT IN (SELECT value FROM json_each($8)) AND {IsPersonSeen("n.actor")}
          AND (n.post = 0 OR EXISTS (SELECT 1 FROM post p WHERE p.id = n.post AND NOT p.is_deleted AND {PostIsListed}))
        ORDER BY n.cursor DESC LIMIT $7
        """,
        row => new NotificationView(
            FeedConnection.CursorOf(row.GetInt64("cursor")),
            (NotificationKind)row.GetInt32("kind"),
            PersonOf(row["actor_hash"]),
            row["post_hash"] is byte[] post ? new Hash256(post) : null)
        {
            Emoji = row["emoji"] as string,
            Reposted = row["reposted"] is byte[] reposted ? new Hash256(reposted) : null,
        },
        feeds.Find(person.Identifier), FeedConnection.NumberOf(range.Before), range.Limit, JsonSerializer.Serialize(silenced));

    /// <summary>Whether the reader sees a person. Mutes of one whom the tables do not know yet are the caller's to check.</summary>
    public bool Sees(Did person) =>
        Query($"SELECT 1 WHERE {IsPersonSeen("$5")}", static _ => true, feeds.Find(person.Identifier)).Count > 0
        && !feeds.Takedowns.Current.Reasons.ContainsKey(person.Identifier);

    /// <summary>Whether a post has a word that the reader has muted.</summary>
    public bool HasMutedWord(PostRecord post) => Holds($"NOT {HasNoMutedWord("p")}", post);

    /// <summary>Whether the author of a reply's thread hides it, or blocks its author.</summary>
    public bool IsHiddenInThread(PostRecord post) => Holds(IsHidden("p"), post);

    private static string GetOrder(FeedRange range) => range.IsOldestFirst ? "ASC" : "DESC";

    private static Did PersonOf(object hash) => new(DidMethod.Vivim, new Hash256((byte[])hash));

    /// <summary>
    /// Finds the next posts of the followed persons in the index alone, and only then reads their rows. Reading rows as it
    /// goes would take a page of the file for each followed person. That is needed only if most candidates are hidden.
    /// </summary>
    private List<long> Home(long follower, FeedRange range)
    {
        var wider = range with { Limit = CandidatesPerPost * range.Limit };
        var tags = JsonSerializer.Serialize(wanted.FollowedTags);
        var candidates = ListCursors($"SELECT cursor FROM post INDEXED BY post_by_author WHERE {IsFollowed}", wider, [follower]);
        if (wanted.FollowedTags.Count > 0)
        {
            var tagged = ListCursors($"SELECT DISTINCT cursor FROM post_tag WHERE tag IN {FollowedTags}", wider, [follower, tags]);
            var all = candidates.Union(tagged);
            candidates = [.. (range.IsOldestFirst ? all.Order() : all.OrderDescending()).Take(wider.Limit)];
        }

        if (candidates.Count == 0) return [];
        var page = Select(
            "post p WHERE p.cursor IN (SELECT value FROM json_each($5)) AND NOT p.is_deleted", range, JsonSerializer.Serialize(candidates));
        if (page.Count == range.Limit || candidates.Count < wider.Limit) return page;

        var isTagged = wanted.FollowedTags.Count > 0 ? $" OR p.cursor IN (SELECT cursor FROM post_tag WHERE tag IN {FollowedTags})" : "";
        return Select($"post p WHERE NOT p.is_deleted AND (p.{IsFollowed}{isTagged})", range, follower, tags);
    }

    /// <summary>Starts from the narrowest part of a search: the author, or else the words, or else the first tag.</summary>
    private List<long> Search(Feed feed, FeedRange range)
    {
        var tags = feed.Tags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var listed = JsonSerializer.Serialize(tags);
        if (feed.Author is { } author)
        {
            var hasWords = feed.Match.Length > 0 ? "EXISTS (SELECT 1 FROM search WHERE rowid = p.cursor AND search MATCH $10)" : "1";
            return ListCursors(
                $"SELECT p.cursor FROM post p WHERE p.author = $5 AND NOT p.is_deleted AND NOT p.is_repost AND {HasAllTags} AND {hasWords} "
                + $"AND {PostIsListed}",
                range,
                [feeds.Find(author.Identifier), listed, feed.Match],
                "p.cursor");
        }

        var source = feed.Match.Length > 0 ? "search" : "post_tag";
        var cursor = feed.Match.Length > 0 ? "search.rowid" : "post_tag.cursor";
        var isFound = feed.Match.Length > 0 ? "search MATCH $5" : "post_tag.tag = $5";
        return ListCursors(
            $"SELECT p.cursor FROM {source} CROSS JOIN post p ON p.cursor = {cursor} WHERE {isFound} AND {HasAllTags} AND {PostIsListed}",
            range,
            [feed.Match.Length > 0 ? feed.Match : tags[0], listed],
            cursor);
    }

    /// <param name="source">Tables and conditions, with the post as <c>p</c>, the subject as <c>$5</c> and the detail as <c>$9</c>.</param>
    /// <param name="condition">What the reader sees. Null for what a list shows.</param>
    private List<long> Select(string source, FeedRange range, object subject, object? detail = null, string? condition = null) =>
        ListCursors($"SELECT p.cursor FROM {source} AND {condition ?? PostIsListed}", range, [subject, detail ?? 0], "p.cursor");

    /// <summary>Limits a query to a range.</summary>
    /// <param name="values">The first is <c>$5</c>, and the others begin at <c>$9</c>.</param>
    private List<long> ListCursors(string query, FeedRange range, object[] values, string cursor = "cursor") => Query(
        $"{query} AND {cursor} >= $6 AND {cursor} < $7 ORDER BY {cursor} {GetOrder(range)} LIMIT $8",
        row => row.GetInt64(0),
        [values[0], FeedConnection.NumberOf(range.From), FeedConnection.NumberOf(range.Before), range.Limit, .. values[1..]]);

    private bool Holds(string condition, PostRecord post) =>
        Query($"SELECT 1 FROM post p WHERE p.cursor = $5 AND {condition}", _ => 1, FeedConnection.NumberOf(post.Created)).Count > 0;

    private string NamesOf(IReadOnlyCollection<Did> persons) => persons.Count == 0 ? FilterValues.None : feeds.Query(
        "SELECT json_group_array(id) FROM name WHERE hash IN (SELECT unhex(value) FROM json_each($0))",
        row => row.GetString(0),
        JsonSerializer.Serialize(persons.Select(person => $"{person.Identifier}")))[0];

    private List<T> Query<T>(string sql, Func<Microsoft.Data.Sqlite.SqliteDataReader, T> read, params object[] values)
    {
        feeds.HasMutedWord = wanted.HasMutedWord;
        return feeds.Query(sql, read, filter.With(values));
    }
}
