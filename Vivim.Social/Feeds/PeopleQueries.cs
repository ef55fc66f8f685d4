using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>Reads profiles and friendships. Refuses as <see cref="FeedQueries"/> does. Thread-safe.</summary>
public sealed class PeopleQueries
{
    private readonly FeedStore store;
    private readonly FeedQueries posts;
    private readonly VisitorPages visitorPages;

    internal PeopleQueries(FeedStore store, FeedQueries posts)
    {
        this.store = store;
        this.posts = posts;
        visitorPages = new VisitorPages(store);
    }

    /// <summary>Finds the friend requests, whose part starts later.</summary>
    internal Func<IFriendRequests?> FindRequests { get; init; } = () => null;

    /// <summary>Reads the profiles of some persons, in their order.</summary>
    public Task<List<ProfileView>> GetProfiles(Viewer viewer, IReadOnlyList<Did> persons, CancellationToken cancellation) =>
        GetProfiles(viewer.Origin, persons, cancellation);

    /// <summary>Reads the profiles of some persons, which are the same for every viewer.</summary>
    /// <param name="origin">Whose turn the read takes.</param>
    public async Task<List<ProfileView>> GetProfiles(
        string origin, IReadOnlyList<Did> persons, CancellationToken cancellation)
    {
        await posts.WaitForPosts(null, cancellation);
        return await ReadProfiles(origin, persons, mustBeFilled: true, cancellation);
    }

    /// <summary>Reads a page of a feed, with the names of its authors. Visitors share their answers, so nobody may change one.</summary>
    /// <param name="at">The previous page's token, or null for the first page.</param>
    public Task<ListPostsResponse> ListPosts(Viewer viewer, Feed feed, EventCursor? at, int size, CancellationToken cancellation)
    {
        return viewer.Filter.Reader is null ? visitorPages.Get(viewer, new PageKey(feed, at, size), posts.IsCurrent, Read) : Read();

        async Task<ListPostsResponse> Read()
        {
            var page = await posts.Posts(viewer, feed, at, size, cancellation);
            var named = await NameAuthors(viewer, page.Items, cancellation);
            return new ListPostsResponse { Posts = { named }, NextPageToken = $"{page.Next}" };
        }
    }

    /// <summary>Turns posts into messages, with the names of their authors.</summary>
    public async Task<List<FeedPost>> NameAuthors(
        Viewer viewer, IReadOnlyList<PostView> page, CancellationToken cancellation)
    {
        var shown = page.Concat(page.Select(post => post.Original).OfType<PostView>());
        var authors = await ReadForPage(viewer, shown.Select(post => post.Record.Author), cancellation);
        return [.. page.Select(post => post.ToMessage(viewer, authors))];
    }

    /// <summary>Reads a page of the viewer's notifications, with the names of their actors.</summary>
    public async Task<ListNotificationsResponse> ListNotifications(
        Viewer viewer, bool withFriendRequests, PageRequest wanted, CancellationToken cancellation)
    {
        var page = await posts.Notifications(viewer, wanted.At, wanted.Size, cancellation);
        if (withFriendRequests && !viewer.Silenced.Contains(NotificationKind.FriendRequest))
        {
            // A read mark at a request that is ahead of the projection would skip the notifications in between.
            var requests = await ListRequests(viewer, FriendState.Incoming, wanted with { At = page.End }, cancellation);
            var asked = requests.Select(one =>
                new NotificationView(one.Cursor, NotificationKind.FriendRequest, one.Other, null) { TimeMs = one.TimeMs });
            page = Merge(page, asked, one => one.Cursor, wanted.Size);
        }

        var actors = await ReadForPage(viewer, page.Items.Select(one => one.Actor), cancellation);
        return new ListNotificationsResponse
        {
            Notifications = { page.Items.Select(one => one.ToMessage(viewer, actors[one.Actor])) },
            NextPageToken = $"{page.Next}",
        };
    }

    /// <summary>Finds persons by the beginnings of the words of their names, or by a whole DID.</summary>
    /// <param name="query">Empty for the newest profiles.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the query is too long.</exception>
    public async Task<List<ProfileView>> Search(Viewer viewer, string query, int limit, CancellationToken cancellation)
    {
        query = query.Trim();
        if (Did.TryParse(query, out var person))
        {
            var profiles = await GetProfiles(viewer, [person], cancellation);
            return profiles.FindAll(profile => profile.Revision is not null);
        }

        // A search runs as the person types, so a lone "@" is no error.
        var match = SearchWords.PrefixQueryOf(query);
        if (match is null && query.Length > 0) return [];

        await posts.WaitForPosts(null, cancellation);
        await posts.WaitForNames(viewer.Origin, TextTables.AreProfilesCurrent, cancellation);
        return await store.Search(viewer.Origin, Find, cancellation);

        List<ProfileView> Find(FeedConnection feeds)
        {
            RequireFilled(feeds);
            if (match is not null) TextTables.RequireIndexed(feeds);
            var reader = new FeedReader(feeds, viewer.Filter);
            var found = match is null ? reader.ListNewestPeople(limit) : reader.FindPeople(match, limit);
            return PeopleTables.ReadProfiles(feeds, found);
        }
    }

    /// <summary>Lists a page of a person's friends or open requests, newest first. Only the viewer's own requests include the private ones.</summary>
    /// <param name="at">The <see cref="FeedPage{T}.Next"/> of the previous page, or null for the first page.</param>
    public async Task<FeedPage<ProfileView>> ListFriends(
        Viewer viewer, Did person, FriendState state, EventCursor? at, int size, CancellationToken cancellation)
    {
        await posts.WaitForPosts(at, cancellation);
        var page = await store.Read(viewer.Origin, List, cancellation);
        if (state != FriendState.Friends && viewer.Filter.Reader == person)
        {
            var requests = await ListRequests(viewer, state, new PageRequest(at, size), cancellation);
            page = Merge(page, requests.Select(one => new Friend(one.Other, one.Cursor)), friend => friend.Since, size);
        }

        var friends = page.Items.Select(friend => friend.Person).ToList();
        var profiles = await ReadProfiles(viewer.Origin, friends, mustBeFilled: false, cancellation);
        return new FeedPage<ProfileView>(profiles, page.Next, page.End);

        FeedPage<Friend> List(FeedConnection feeds)
        {
            var range = FeedQueries.RangeOf(RequireFilled(feeds), at, isOldestFirst: false, size);
            return FeedQueries.PageOf(PeopleTables.ListFriends(feeds, person, state, range), friend => friend.Since, range);
        }
    }

    /// <summary>Adds items of the same range to a page, newest first. What no longer fits begins the next page.</summary>
    private static FeedPage<T> Merge<T>(FeedPage<T> page, IEnumerable<T> more, Func<T, EventCursor> cursorOf, int size)
    {
        var all = page.Items.Concat(more).OrderByDescending(cursorOf).ToList();
        return all.Count > size ? page with { Items = all[..size], Next = cursorOf(all[size - 1]) } : page with { Items = all };
    }

    /// <summary>Lists enough of the viewer's private requests for a page, and one more. Hidden persons' are left out.</summary>
    private async Task<List<OpenRequest>> ListRequests(
        Viewer viewer, FriendState direction, PageRequest page, CancellationToken cancellation)
    {
        if (FindRequests() is not { } requests) return [];
        return await requests.ListOpen(new Reader(viewer.RequirePerson(), viewer.Origin), direction, page.At, cancellation)
            .Where(async (request, token) => direction == FriendState.Outgoing || await Sees(request.Other, token))
            .Take(page.Size + 1)
            .ToListAsync(cancellation);

        async Task<bool> Sees(Did person, CancellationToken token) =>
            !viewer.Filter.Muted.Contains(person)
            && await store.Read(viewer.Origin, feeds => new FeedReader(feeds, viewer.Filter).Sees(person), token);
    }

    /// <returns>The cursor before which the tables hold everything.</returns>
    private static EventCursor RequireFilled(FeedConnection feeds) =>
        PeopleTables.AreFilled(feeds) && feeds.PositionOf(PostProjection.TypeName) is { IsConsistent: true } position
            ? position.Next
            : throw ErrorReason.FeedBehind.Because();

    /// <summary>Reads the profiles for a page that was just read. One that the node lacks is empty.</summary>
    private async Task<Dictionary<Did, ProfileView>> ReadForPage(Viewer viewer, IEnumerable<Did> persons, CancellationToken cancellation)
    {
        var profiles = await ReadProfiles(viewer.Origin, [.. persons.Distinct()], mustBeFilled: false, cancellation);
        return profiles.ToDictionary(profile => profile.Person);
    }

    private async Task<List<ProfileView>> ReadProfiles(
        string origin, IReadOnlyList<Did> persons, bool mustBeFilled, CancellationToken cancellation)
    {
        if (!mustBeFilled && PeopleTables.FindCachedProfiles(store.Views, store.Takedowns.Current, persons) is { } cached) return cached;
        List<ProfileView> profiles = [];
        await posts.WaitForNames(origin, TryReadAll, cancellation);
        return profiles;

        bool TryReadAll(FeedConnection feeds)
        {
            if (mustBeFilled) RequireFilled(feeds);
            profiles = PeopleTables.ReadProfiles(feeds, persons);
            return !profiles.Exists(profile => profile.IsPending);
        }
    }
}
