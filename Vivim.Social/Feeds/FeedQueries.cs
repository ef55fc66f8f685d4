using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>A page of a list.</summary>
/// <param name="Next">The cursor at which the next page goes on. Null on the last page.</param>
/// <param name="End">The list holds everything before this cursor.</param>
public sealed record FeedPage<T>(IReadOnlyList<T> Items, EventCursor? Next, EventCursor End);

/// <summary>How many heights each projection is behind the node's chain. Null while it is being built.</summary>
public sealed record FeedLag(ulong? Posts, ulong? Notifications);

/// <summary>
/// Reads a node's projections. Lists are ordered by the cursors of events, which every node has alike.
/// So a reader can change nodes between two pages. Every method may be refused with FEED_BEHIND or FEED_TOO_COSTLY. Thread-safe.
/// </summary>
public sealed class FeedQueries
{
    /// <summary>The most items of a page.</summary>
    public const int MaxPageSize = 50;

    private const ulong CrossingSlots = 5;

    /// <summary>How long a stream waits for a text. A stream sends each post only once, so its reader cannot simply look again.</summary>
    private static readonly TimeSpan StreamPatience = TimeSpan.FromMinutes(1);

    /// <summary>How long a stream waits for strangers to send the texts of the last <see cref="CrossingSlots"/>.</summary>
    private static readonly TimeSpan CrossingTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long a read waits for profiles. It is short, because a page is of use without a name.</summary>
    private static readonly TimeSpan NameTimeout = TimeSpan.FromSeconds(2);

    private readonly FeedStore store;
    private readonly IFactSource chain;
    private readonly PostProjection posts;
    private readonly Projection notifications;
    private readonly TimeSpan patience;
    private readonly TimeProvider clock;

    /// <param name="patience">How long a read waits for the projections, so that persons see what they have just done.</param>
    internal FeedQueries(
        FeedStore store, IFactSource chain, PostProjection posts, Projection notifications, TimeSpan patience, TimeProvider clock)
    {
        (this.store, this.chain, this.posts, this.notifications) = (store, chain, posts, notifications);
        (this.patience, this.clock) = (patience, clock);
    }

    public FeedLag Lag => new(posts.Lag, notifications.Lag);

    /// <summary>Whether the posts of every stored block are projected.</summary>
    internal bool IsCurrent => posts.Height >= chain.StoredHeight;

    private EventCursor ProjectedEnd => new((posts.Height ?? 0) + 1, 0);

    /// <summary>The feed of the posts that have all words of a query, and its hashtags and author.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Feed Search(string text) => SearchWords.ParseQuery(text);

    /// <summary>The feed of a hashtag, with or without its "#".</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Feed Tag(string text) => Hashtags.Parse(text.Trim()) is { } tag
        ? new Feed(FeedKind.Tag) { Tags = TagTable.KeyOf(tag) }
        : throw ErrorReason.InvalidArgument.Because($"a hashtag is one word with a letter, of at most {Hashtags.MaxBytes} bytes");

    /// <summary>Makes sure that later reads of posts see a height that the node has committed.</summary>
    public Task RequirePosts(ulong height, CancellationToken cancellation) => Require([posts], height, cancellation);

    /// <summary>Makes sure that later reads of notifications see a height that the node has committed.</summary>
    public Task RequireNotifications(ulong height, CancellationToken cancellation) => Require([posts, notifications], height, cancellation);

    /// <summary>Some of the persons that a person follows, ascending. The list is as new as the node's chain was at the call.</summary>
    /// <param name="caller">Whose turn the read takes.</param>
    /// <param name="withBlockers">Whether to include those who block the follower privately, as the state does.</param>
    public async Task<List<Did>> Followees(
        string caller, Did follower, Did? after, int limit, bool withBlockers, CancellationToken cancellation)
    {
        var needed = new EventCursor(chain.StoredHeight + 1, 0);
        await CatchUp([posts], null, cancellation);
        // Anybody may ask, and each page sorts all followees. So it waits with the searches, and delays no feed.
        return await store.Search(
            caller,
            feeds => EndOf(feeds, posts) >= needed
                ? PostTables.Followees(feeds, follower, after, limit, withBlockers)
                : throw ErrorReason.FeedBehind.Because(),
            cancellation);
    }

    /// <summary>Lists whom a person blocks for all readers. They are not among the person's followers.</summary>
    /// <param name="caller">Whose turn the read takes.</param>
    public async Task<HashSet<Did>> ListBlocked(string caller, Did person, CancellationToken cancellation) =>
        [.. await store.Read(caller, feeds => BlockTable.ListBlocked(feeds, person), cancellation)];

    /// <summary>
    /// Takes deleted and blocked accounts out of the state's counts of some persons' follows. It waits for no projection.
    /// </summary>
    /// <param name="caller">Whose turn the read takes.</param>
    public async Task<List<FollowCounts>> CountShownFollows(
        string caller, IReadOnlyList<Did> persons, IReadOnlyList<FollowCounts> counts, CancellationToken cancellation)
    {
        if (counts.All(count => count == default)) return [.. counts];
        return await store.Read(caller, feeds => persons.Zip(counts, (person, count) => Correct(feeds, person, count)).ToList(), cancellation);

        static FollowCounts Correct(FeedConnection feeds, Did person, FollowCounts count) =>
            count == default ? count : count.Without(DeletionTable.CountFollows(feeds, person));
    }

    /// <summary>The feed of the thread that a post belongs to, or a repost's original.</summary>
    /// <exception cref="CallRefusedException">POST_NOT_FOUND.</exception>
    public async Task<Feed> ThreadOf(Viewer viewer, Hash256 id, CancellationToken cancellation)
    {
        await CatchUp([posts], null, cancellation);
        return await store.Read(viewer.Origin, FindThread, cancellation) is { } thread
            ? new Feed(FeedKind.Thread, thread)
            : throw (posts.Height is null ? ErrorReason.FeedBehind : ErrorReason.PostNotFound).Because();

        Hash256? FindThread(FeedConnection feeds) =>
            PostTables.Resolve(feeds, id) is { } post ? PostTables.Find(feeds, post)?.Thread ?? post : null;
    }

    /// <summary>A page of a feed. A thread begins with its oldest post, and every other feed with its newest.</summary>
    /// <param name="at">The <see cref="FeedPage{T}.Next"/> of the previous page, or null for the first page.</param>
    public async Task<FeedPage<PostView>> Posts(Viewer viewer, Feed feed, EventCursor? at, int size, CancellationToken cancellation)
    {
        var deadline = await CatchUp([posts], at, cancellation);
        if (feed.Kind == FeedKind.Search) await Until(viewer, TextTables.IsCurrent, deadline, cancellation);
        if (DependsOnTags(viewer, feed))
        {
            var projected = ProjectedEnd;
            await Until(viewer, feeds => TextTables.IsCurrentBefore(feeds, projected), deadline, cancellation);
        }

        return await Read(viewer, feed, end => RangeOf(end, at, feed.Kind == FeedKind.Thread, size), deadline, cancellation);
    }

    /// <summary>Finds the posts with some ids, as far as the reader sees them.</summary>
    public async Task<List<PostView>> FindPosts(Viewer viewer, IReadOnlyList<Hash256> ids, CancellationToken cancellation)
    {
        var deadline = await CatchUp([posts], null, cancellation);
        List<PostView> found = [];
        await Until(viewer, TryReadAll, deadline, cancellation);
        return found;

        bool TryReadAll(FeedConnection feeds)
        {
            if (feeds.PositionOf(posts.Name) is not { IsConsistent: true }) throw ErrorReason.FeedBehind.Because();
            found = new FeedReader(feeds, viewer.Filter).FindPosts(ids);
            return !found.Exists(post => post.IsPending || post.Original is { IsPending: true });
        }
    }

    /// <summary>The oldest posts of a feed from a cursor on, for a stream. The cursor may lie in the future.</summary>
    public async Task<FeedPage<PostView>> Since(Viewer viewer, Feed feed, EventCursor from, int size, CancellationToken cancellation)
    {
        await CatchUp([posts], null, cancellation);
        var deadline = new Deadline(clock, StreamPatience);
        var limit = new EventCursor(ulong.MaxValue, 0);
        if (DependsOnTags(viewer, feed))
        {
            // Only its document puts a post into this feed, so the stream must not pass one that is about to come.
            limit = ProjectedEnd;
            await Until(viewer, feeds => !TextTables.IsAnyPending(feeds, from, limit), deadline, cancellation);
        }

        var page = await Read(viewer, feed, end => RangeUpTo(end < limit ? end : limit), deadline, cancellation);

        // A stream sends a post only once, so the newest texts get a moment to cross the network. Older ones get none,
        // or posts without a document would add up to any delay.
        var crossing = page.Items
            .Where(post => post is { Document: null, IsRepost: false, Record.IsDeleted: false })
            .Select(post => post.Record.Created)
            .Where(created => created.Height + chain.CountHeights(CrossingSlots) >= posts.Height)
            .ToList();
        if (crossing.Count == 0) return page;
        var moment = new Deadline(clock, patience < CrossingTimeout ? patience : CrossingTimeout);
        await Until(viewer, feeds => !crossing.Exists(post => TextTables.IsMissing(feeds, post)), moment, cancellation);
        return await Read(viewer, feed, _ => RangeUpTo(page.End), deadline, cancellation);

        FeedRange RangeUpTo(EventCursor end) => new(from, end, IsOldestFirst: true, size + 1);
    }

    /// <summary>A page of a person's notifications, newest first.</summary>
    public async Task<FeedPage<NotificationView>> Notifications(Viewer viewer, EventCursor? at, int size, CancellationToken cancellation)
    {
        await CatchUp([posts, notifications], at, cancellation);
        var page = await store.Read(
            viewer.Origin,
            feeds =>
            {
                var range = RangeOf(new[] { posts, notifications }.Min(one => EndOf(feeds, one)), at, isOldestFirst: false, size);
                var found = new FeedReader(feeds, viewer.Filter).Notifications(viewer.RequirePerson(), range, viewer.Silenced);
                return PageOf(found, notification => notification.Cursor, range);
            },
            cancellation);
        var times = await chain.ReadTimes(viewer.Origin, page.Items.Select(one => one.Cursor.Height), cancellation);
        return page with { Items = [.. page.Items.Select(one => one with { TimeMs = times[one.Cursor.Height] })] };
    }

    /// <summary>Why a reader does or does not see a post. Null if the projection does not have the post.</summary>
    public async Task<Explanation?> Explain(Viewer viewer, Hash256 id, CancellationToken cancellation)
    {
        var deadline = await CatchUp([posts], null, cancellation);
        await Until(viewer, IsSettled, deadline, cancellation);
        return await store.Read(
            viewer.Origin,
            feeds =>
            {
                if (feeds.PositionOf(posts.Name) is not { IsConsistent: true } || PostTables.Find(feeds, id) is not { } post) return null;
                if (DeletionTable.Contains(feeds, post.Author))
                {
                    return Explanation.Hidden("ACCOUNT_DELETED", "its author has deleted their account");
                }

                var reader = new FeedReader(feeds, viewer.Filter);
                var own = new FeedRange(post.Created, post.Created.Next(), IsOldestFirst: true, Limit: 1);
                var isShown = reader.Posts(new Feed(FeedKind.Public), own).Count > 0;
                var view = reader.ViewOf(post);
                if (!isShown) view = view with { IsHidden = reader.IsHiddenInThread(post) };
                return Explanation.Of(isShown, view, reader.IgnoredLabels(id, post.Author), viewer)
                    .WithMutedWord(reader.HasMutedWord(post))
                    .WithOriginal(view.Original)
                    .WithTakedowns(store.Takedowns.Current, id, post, viewer);
            },
            cancellation);

        bool IsSettled(FeedConnection feeds) => PostTables.Find(feeds, id) is not { } post || !TextTables.IsPending(feeds, post.Created);
    }

    /// <summary>Explains a post that the node has executed, and that the projection does not have yet.</summary>
    public Explanation NotProjected() => Explanation.Hidden("NOT_PROJECTED", posts.Eta is { } eta
        ? $"this node's feeds are {posts.Lag} heights behind its chain, and need about {Math.Ceiling(eta.TotalSeconds)} s"
        : "this node is building its feeds from the state");

    /// <summary>Completes when the feeds hold a post of a cursor's height or a later one, or after a time limit.</summary>
    public Task WaitFor(EventCursor cursor, TimeSpan limit, CancellationToken cancellation) => Until(
        () => Task.FromResult(posts.Height >= cursor.Height && posts.NewestPostHeight >= cursor.Height),
        new Deadline(clock, limit),
        cancellation);

    /// <summary>Waits a while for the projection of posts to reach the node's chain, and a page's cursor.</summary>
    internal Task WaitForPosts(EventCursor? at, CancellationToken cancellation) => CatchUp([posts], at, cancellation);

    /// <summary>Repeats a read of profiles after each write, until it is complete or a short time is over.</summary>
    internal Task WaitForNames(string origin, Func<FeedConnection, bool> isComplete, CancellationToken cancellation)
    {
        var deadline = new Deadline(clock, patience < NameTimeout ? patience : NameTimeout);
        return Until(() => store.Read(origin, isComplete, cancellation), deadline, cancellation);
    }

    private static bool DependsOnTags(Viewer viewer, Feed feed) =>
        feed.Kind == FeedKind.Tag || (feed.Kind == FeedKind.Home && viewer.Filter.FollowedTags.Count > 0);

    private static EventCursor EndOf(FeedConnection feeds, Projection projection) =>
        feeds.PositionOf(projection.Name) is { IsConsistent: true } position ? position.Next : throw ErrorReason.FeedBehind.Because();

    /// <summary>Waits until the posts of every stored block are projected.</summary>
    /// <exception cref="CallRefusedException">FEED_BEHIND.</exception>
    internal Task RequireCurrentPosts(CancellationToken cancellation) => Require([posts], chain.StoredHeight, cancellation);

    /// <summary>The range has room for one more item, which shows whether another page follows.</summary>
    /// <exception cref="CallRefusedException">FEED_BEHIND: going on would skip items that only the previous page's node has.</exception>
    internal static FeedRange RangeOf(EventCursor end, EventCursor? at, bool isOldestFirst, int size) =>
        at >= end ? throw ErrorReason.FeedBehind.Because()
        : isOldestFirst ? new FeedRange(at.GetValueOrDefault(), end, IsOldestFirst: true, size + 1)
        : new FeedRange(default, at ?? end, IsOldestFirst: false, size + 1);

    internal static FeedPage<T> PageOf<T>(List<T> found, Func<T, EventCursor> cursorOf, FeedRange range) => found.Count < range.Limit
        ? new FeedPage<T>(found, null, range.Before)
        : new FeedPage<T>(found[..^1], cursorOf(range.IsOldestFirst ? found[^1] : found[^2]), range.Before);

    /// <summary>
    /// Reads a page. If some of its texts are about to come, it waits for them and reads again, up to where the first read has ended.
    /// Otherwise a newer post could join the page at the last moment, without its text.
    /// </summary>
    private async Task<FeedPage<PostView>> Read(
        Viewer viewer, Feed feed, Func<EventCursor, FeedRange> rangeOf, Deadline deadline, CancellationToken cancellation)
    {
        EventCursor? firstEnd = null;
        var page = await Page();
        while (ListPending(page) is [_, ..] pending && deadline.Left > TimeSpan.Zero)
        {
            await Until(viewer, feeds => !pending.Exists(post => TextTables.IsPending(feeds, post)), deadline, cancellation);
            page = await Page();
        }

        return page;

        static List<EventCursor> ListPending(FeedPage<PostView> page) =>
            [.. page.Items.Select(post => post.Original ?? post).Where(post => post.IsPending).Select(post => post.Record.Created)];

        Task<FeedPage<PostView>> Page() => feed.Kind == FeedKind.Search
            ? store.Search(viewer.Origin, Query, cancellation)
            : store.Read(viewer.Origin, Query, cancellation);

        FeedPage<PostView> Query(FeedConnection feeds)
        {
            if (feed.Kind is FeedKind.Search or FeedKind.Tag) TextTables.RequireIndexed(feeds);
            var end = EndOf(feeds, posts);
            var range = rangeOf(firstEnd ??= end);
            return PageOf(new FeedReader(feeds, viewer.Filter).Posts(feed, range), post => post.Record.Created, range);
        }
    }

    private async Task Require(Projection[] needed, ulong height, CancellationToken cancellation)
    {
        if (height == 0) return;
        await Until(() => Task.FromResult(HaveIt()), new Deadline(clock, patience), cancellation);
        if (!HaveIt()) throw ErrorReason.FeedBehind.Because();

        bool HaveIt() => needed.All(projection => projection.Height >= height);
    }

    /// <returns>The deadline, for the call's further waits.</returns>
    private async Task<Deadline> CatchUp(Projection[] needed, EventCursor? at, CancellationToken cancellation)
    {
        var (height, deadline) = (Math.Max(chain.StoredHeight, at?.Height ?? 0), new Deadline(clock, patience));
        await Until(() => Task.FromResult(needed.All(projection => projection.Height >= height)), deadline, cancellation);
        return deadline;
    }

    private Task Until(Viewer viewer, Func<FeedConnection, bool> holds, Deadline deadline, CancellationToken cancellation) =>
        Until(() => store.Read(viewer.Origin, holds, cancellation), deadline, cancellation);

    /// <summary>Checks a condition after each write, until it holds or the time is over.</summary>
    private async Task Until(Func<Task<bool>> holds, Deadline deadline, CancellationToken cancellation)
    {
        for (var written = store.NextWrite; !await holds() && deadline.Left is { Ticks: > 0 } left; written = store.NextWrite)
        {
            await written.WaitAsync(left, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    private sealed class Deadline(TimeProvider clock, TimeSpan limit)
    {
        private readonly long begun = clock.GetTimestamp();

        public TimeSpan Left => limit - clock.GetElapsedTime(begun);
    }
}
