using System.Data;
using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Social.Tables;

/// <summary>Reads feeds, counts and notifications for one reader. All share their conditions, so they hide the same things.</summary>
internal sealed partial class FeedReader
{
    /// <summary>A count looks at no more rows.</summary>
    public const int MaxCount = 1_000;

    /// <summary>A home page first takes so many times its size from the index of authors, since some posts may be hidden.</summary>
    private const int CandidatesPerPost = 2;

    // The first four parameters of every statement are JSON arrays, and the fifth is the reader.
    // Conditions test for an empty array first, because each use of one builds a temporary index.
    private const string Muted = "(SELECT value FROM json_each($0))", Blocked = "(SELECT value FROM json_each($1))";
    private const string Labelers = "(SELECT value FROM json_each($2))", Passed = "(SELECT value FROM json_each($3))";
    private const string Reader = "$4";

    private const string IsHidden = "p.id IN (SELECT post FROM hidden_reply)";

    /// <summary>The length spares reading the text of a quote. An empty document has at most 124 bytes.</summary>
    private const string IsRepost =
        "p.quote > 0 AND p.parent = 0 AND EXISTS (SELECT 1 FROM document d WHERE d.cursor = p.cursor "
        + "AND CASE WHEN length(d.bytes) < 128 THEN is_empty_document(d.bytes) ELSE 0 END)";

    /// <summary>The ninth parameter is <see cref="FeedFilter.MutedPhrases"/>. A quoted post's words count too.</summary>
    private const string HasNoMutedWord =
        $"($9 = '[]' OR p.author = {Reader} OR NOT EXISTS (SELECT 1 FROM search s CROSS JOIN json_each($9) phrase "
        + "WHERE s.rowid IN (p.cursor, (SELECT cursor FROM post WHERE id = p.quote)) AND instr(' ' || s.words || ' ', phrase.value)))";

    /// <summary>A list leaves out a hidden reply, except for its author.</summary>
    private static string PostIsListed => $"{PostIsSeen} AND (p.author = {Reader} OR NOT {IsHidden}) AND {HasNoMutedWord}";

    /// <summary>What the reader has asked for by its id. The thread's author gets a hidden reply too, to show it again.</summary>
    private static string PostIsOpened =>
        $"{PostIsSeen} AND (NOT {IsHidden} OR {Reader} IN (p.author, (SELECT author FROM post WHERE id = p.thread)))";

    private static string PostIsSeen =>
        $"{IsSeen("p.author")} AND {HasNoLabel("p.id")} "
        + $"AND {TakedownSql.Allows("p.id")} AND {TakedownSql.AllowsText("p.cursor")} "
        + $"AND ($1 = '[]' OR p.author = {Reader} OR (p.parent_author NOT IN {Blocked} AND p.quote_author NOT IN {Blocked}))";

    private const string IsFollowed = "author IN (SELECT followee FROM follow WHERE follower = $5 UNION ALL SELECT $5)";

    private readonly FeedConnection feeds;
    private readonly object[] filter;
    private readonly Did? reader;
    private readonly long readerId;
    private readonly string mutedPhrases;

    /// <summary>Null for a reader with mutes or blocks, whose counts differ from everybody else's.</summary>
    private readonly ViewContext? sharedContext;

    public FeedReader(FeedConnection feeds, FeedFilter hidden)
    {
        this.feeds = feeds;
        reader = hidden.Reader;
        readerId = reader is { } person ? feeds.Find(person.Identifier) : 0;
        mutedPhrases = JsonSerializer.Serialize(hidden.MutedPhrases);
        var passed = JsonSerializer.Serialize(hidden.Passed);
        var labelers = NamesOf(hidden.Labelers);
        filter = [NamesOf(hidden.Muted), NamesOf(hidden.Blocked), labelers, passed, readerId];
        if (hidden is { Muted.Count: 0, Blocked.Count: 0 }) sharedContext = new ViewContext(feeds.Takedowns.Current, labelers, passed);
    }

    /// <summary>The posts of a feed that the reader sees.</summary>
    public List<PostView> Posts(Feed feed, FeedRange range) => ReadViews(feed.Kind switch
    {
        FeedKind.Home => Home(feeds.Find(feed.Subject), range),
        FeedKind.Profile => Select("post p WHERE p.author = $5 AND NOT p.is_deleted", feeds.Find(feed.Subject), range),
        FeedKind.Thread => Select("post p WHERE p.thread = $5", feeds.Find(feed.Subject), range, isThread: true),
        FeedKind.Search =>
            Select("search CROSS JOIN post p ON p.cursor = search.rowid WHERE search MATCH $5", feed.Match, range, "search.rowid"),
        _ => Select("post p WHERE NOT p.is_deleted", 0, range),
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
        WHERE name_search MATCH $5 AND {IsSeen("p.person")} AND {TakedownSql.AllowsText("p.cursor")}
        ORDER BY EXISTS (SELECT 1 FROM follow WHERE follower = {Reader} AND followee = p.person) DESC, length(words), p.height, hash
        LIMIT $6
        """,
        row => PersonOf(row[0]),
        match, limit);

    /// <summary>Lists the persons with the newest profiles that the node can show.</summary>
    public List<Did> ListNewestPeople(int limit) => Query(
        $"""
        SELECT hash FROM profile p CROSS JOIN document USING (cursor) CROSS JOIN name ON id = p.person
        WHERE {IsSeen("p.person")} ORDER BY p.height DESC, hash LIMIT $5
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
            SELECT emoji FROM reaction WHERE post = n.post AND person = n.actor) END AS emoji,
          CASE n.kind WHEN {(int)NotificationKind.Quote} THEN (
            SELECT hash FROM post p CROSS JOIN name ON name.id = p.quote WHERE p.id = n.post AND {IsRepost}) END AS reposted
        FROM notification n INDEXED BY notification_by_cursor
        WHERE n.recipient = $5 AND n.cursor < $6 AND n.kind NOT IN (SELECT value FROM json_each($8)) AND {IsSeen("n.actor")}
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
        feeds.Find(person.Identifier), FeedConnection.NumberOf(range.Before), range.Limit, JsonSerializer.Serialize(silenced),
        mutedPhrases);

    /// <summary>Whether the reader sees a person. Mutes of one whom the tables do not know yet are the caller's to check.</summary>
    public bool Sees(Did person) =>
        Query($"SELECT 1 WHERE {IsSeen("$5")}", static _ => true, feeds.Find(person.Identifier)).Count > 0
        && !feeds.Takedowns.Current.Reasons.ContainsKey(person.Identifier);

    /// <summary>Whether a post has a word that the reader has muted.</summary>
    public bool HasMutedWord(PostRecord post) => Query(
        $"SELECT 1 FROM post p WHERE p.cursor = $5 AND NOT {HasNoMutedWord}",
        _ => 1,
        FeedConnection.NumberOf(post.Created), 0, 0, 0, mutedPhrases).Count > 0;

    private static string IsSeen(string person) =>
        $"($0 = '[]' OR {person} NOT IN {Muted}) AND {HasNoLabel(person)} AND {TakedownSql.Allows(person)} "
        + $"AND {person} NOT IN {DeletionTable.Persons}";

    private static string HasNoLabel(string target) =>
        "($2 = '[]' OR NOT EXISTS ("
        + $"SELECT 1 FROM label l WHERE l.target = {target} AND l.labeler IN {Labelers} AND l.value NOT IN {Passed}))";

    private static string GetOrder(FeedRange range) => range.IsOldestFirst ? "ASC" : "DESC";

    private static Did PersonOf(object hash) => new(DidMethod.Vivim, new Hash256((byte[])hash));

    /// <summary>
    /// Finds the next posts of the followed persons in the index alone, and only then reads their rows. Reading rows as it
    /// goes would take a page of the file for each followed person. That is needed only if most candidates are hidden.
    /// </summary>
    private List<long> Home(long follower, FeedRange range)
    {
        var limit = CandidatesPerPost * range.Limit;
        var candidates = Query(
            $"SELECT cursor FROM post INDEXED BY post_by_author WHERE {IsFollowed} AND cursor >= $6 AND cursor < $7 "
            + $"ORDER BY cursor {GetOrder(range)} LIMIT $8",
            row => row.GetInt64(0),
            follower, FeedConnection.NumberOf(range.From), FeedConnection.NumberOf(range.Before), limit);
        if (candidates.Count == 0) return [];
        var page = Select(
            "post p WHERE p.cursor IN (SELECT value FROM json_each($5)) AND NOT p.is_deleted", JsonSerializer.Serialize(candidates), range);
        return page.Count == range.Limit || candidates.Count < limit
            ? page
            : Select($"post p WHERE NOT p.is_deleted AND p.{IsFollowed}", follower, range);
    }

    /// <param name="source">Tables and conditions, with the post as <c>p</c> and the subject as <c>$5</c>.</param>
    private List<long> Select(string source, object subject, FeedRange range, string cursor = "p.cursor", bool isThread = false) => Query(
        $"SELECT p.cursor FROM {source} AND {cursor} >= $6 AND {cursor} < $7 AND {(isThread ? PostIsOpened : PostIsListed)} "
        + $"ORDER BY {cursor} {GetOrder(range)} LIMIT $8",
        row => row.GetInt64(0),
        subject, FeedConnection.NumberOf(range.From), FeedConnection.NumberOf(range.Before), range.Limit, mutedPhrases);

    private string NamesOf(IReadOnlyCollection<Did> persons) => persons.Count == 0 ? "[]" : feeds.Query(
        "SELECT json_group_array(id) FROM name WHERE hash IN (SELECT unhex(value) FROM json_each($0))",
        row => row.GetString(0),
        JsonSerializer.Serialize(persons.Select(person => $"{person.Identifier}")))[0];

    private List<T> Query<T>(string sql, Func<Microsoft.Data.Sqlite.SqliteDataReader, T> read, params object[] values) =>
        feeds.Query(sql, read, [.. filter, .. values]);
}
