using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>For whom another part reads.</summary>
/// <param name="Person">Whose mutes, blocks and labels apply.</param>
/// <param name="Origin">Whose turn the read takes: an address, or the name of a part.</param>
public sealed record Reader(Did Person, string Origin)
{
    /// <summary>Whether notifications include the person's friend requests, which are private.</summary>
    public bool SeesFriendRequests { get; init; }
}

/// <summary>Which page of a list to read.</summary>
/// <param name="At">The previous page's token, or null for the first page.</param>
public sealed record PageRequest(EventCursor? At, int Size);

/// <summary>
/// What one person sees, in the messages of social.proto and people.proto, for other parts.
/// Each method may be refused with FEED_BEHIND or FEED_TOO_COSTLY.
/// </summary>
public interface ISocialReader
{
    /// <summary>Reads the home or public feed, the posts of an author, or the thread of a post.</summary>
    /// <param name="subject">An author's identifier, or a post's id. The other feeds ignore it.</param>
    Task<ListPostsResponse> ListPosts(
        Reader reader, FeedKind kind, Hash256 subject, PageRequest page, CancellationToken cancellation);

    /// <summary>Finds the posts that have all words of a text.</summary>
    Task<ListPostsResponse> SearchPosts(Reader reader, string text, PageRequest page, CancellationToken cancellation);

    /// <summary>Reads the posts that have a hashtag, newest first.</summary>
    Task<ListPostsResponse> ListTagged(Reader reader, string tag, PageRequest page, CancellationToken cancellation);

    /// <summary>Finds the posts with some ids, as far as the reader sees them.</summary>
    Task<List<FeedPost>> FindPosts(Reader reader, IReadOnlyList<Hash256> ids, CancellationToken cancellation);

    /// <summary>Says why the reader does or does not see a post.</summary>
    /// <exception cref="CallRefusedException">POST_NOT_FOUND.</exception>
    Task<ExplainPostResponse> ExplainPost(Reader reader, Hash256 id, CancellationToken cancellation);

    /// <summary>Reads the reader's own notifications, newest first.</summary>
    Task<ListNotificationsResponse> ListNotifications(Reader reader, PageRequest page, CancellationToken cancellation);

    /// <inheritdoc cref="FeedQueries.RequireNotifications"/>
    Task RequireNotifications(ulong height, CancellationToken cancellation);

    /// <summary>Reads the reader's own preferences, as the cluster's database has them now.</summary>
    Task<List<Preference>> ListPreferences(Reader reader, CancellationToken cancellation);

    /// <summary>Reads the profiles of some persons, in their order.</summary>
    Task<List<PersonProfile>> GetProfiles(Reader reader, IReadOnlyList<Did> persons, CancellationToken cancellation);

    /// <summary>Finds persons by the beginnings of the words of their names.</summary>
    Task<List<PersonProfile>> SearchPeople(Reader reader, string text, int limit, CancellationToken cancellation);

    /// <summary>Lists a person's friends, newest first.</summary>
    Task<ListFriendsResponse> ListFriends(Reader reader, Did person, PageRequest page, CancellationToken cancellation);

    /// <summary>Takes deleted and blocked accounts out of the state's counts of a person's follows.</summary>
    Task<FollowCounts> CountShownFollows(Reader reader, Did person, FollowCounts counts, CancellationToken cancellation);

    /// <summary>Lists whom a person blocks for all readers. They are not among the person's followers.</summary>
    Task<HashSet<Did>> ListBlocked(Reader reader, Did person, CancellationToken cancellation);

    /// <summary>Lists some of the persons that a person follows, ascending.</summary>
    Task<List<Did>> ListFollowees(Reader reader, Did person, Did? after, int limit, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class SocialReader(FeedQueries feeds, PeopleQueries people, Preferences preferences) : ISocialReader
{
    public async Task<ListPostsResponse> ListPosts(
        Reader reader, FeedKind kind, Hash256 subject, PageRequest page, CancellationToken cancellation)
    {
        var viewer = await GetViewer(reader, cancellation);
        var feed = kind switch
        {
            FeedKind.Home => new Feed(kind, reader.Person.Identifier),
            FeedKind.Thread => await feeds.ThreadOf(viewer, subject, cancellation),
            _ => new Feed(kind, subject),
        };
        return await ReadPage(viewer, feed, page, cancellation);
    }

    public async Task<ListPostsResponse> SearchPosts(
        Reader reader, string text, PageRequest page, CancellationToken cancellation) =>
        await ReadPage(await GetViewer(reader, cancellation), FeedQueries.Search(text), page, cancellation);

    public async Task<ListPostsResponse> ListTagged(
        Reader reader, string tag, PageRequest page, CancellationToken cancellation) =>
        await ReadPage(await GetViewer(reader, cancellation), FeedQueries.Tag(tag), page, cancellation);

    public async Task<List<FeedPost>> FindPosts(Reader reader, IReadOnlyList<Hash256> ids, CancellationToken cancellation)
    {
        var viewer = await GetViewer(reader, cancellation);
        return await people.NameAuthors(viewer, await feeds.FindPosts(viewer, ids, cancellation), cancellation);
    }

    public async Task<ExplainPostResponse> ExplainPost(Reader reader, Hash256 id, CancellationToken cancellation)
    {
        var explanation = await feeds.Explain(await GetViewer(reader, cancellation), id, cancellation);
        return explanation?.ToMessage() ?? throw ErrorReason.PostNotFound.Because($"this node has no post {id}");
    }

    public async Task<ListNotificationsResponse> ListNotifications(
        Reader reader, PageRequest page, CancellationToken cancellation)
    {
        var viewer = await GetViewer(reader, cancellation);
        return await people.ListNotifications(viewer, reader.SeesFriendRequests, page, cancellation);
    }

    public Task RequireNotifications(ulong height, CancellationToken cancellation) =>
        feeds.RequireNotifications(height, cancellation);

    public Task<List<Preference>> ListPreferences(Reader reader, CancellationToken cancellation) =>
        preferences.List(reader.Person, reader.Origin, cancellation);

    public async Task<List<PersonProfile>> GetProfiles(
        Reader reader, IReadOnlyList<Did> persons, CancellationToken cancellation)
    {
        var profiles = await people.GetProfiles(reader.Origin, persons, cancellation);
        return profiles.ConvertAll(FeedMessages.ToMessage);
    }

    public async Task<List<PersonProfile>> SearchPeople(
        Reader reader, string text, int limit, CancellationToken cancellation)
    {
        var profiles = await people.Search(await GetViewer(reader, cancellation), text, limit, cancellation);
        return profiles.ConvertAll(FeedMessages.ToMessage);
    }

    public async Task<ListFriendsResponse> ListFriends(
        Reader reader, Did person, PageRequest page, CancellationToken cancellation)
    {
        var viewer = await GetViewer(reader, cancellation);
        var found = await people.ListFriends(viewer, person, FriendState.Friends, page.At, page.Size, cancellation);
        return new ListFriendsResponse
        {
            Profiles = { found.Items.Select(FeedMessages.ToMessage) },
            NextPageToken = $"{found.Next}",
        };
    }

    public Task<List<Did>> ListFollowees(
        Reader reader, Did person, Did? after, int limit, CancellationToken cancellation) =>
        feeds.Followees(reader.Origin, person, after, limit, withBlockers: false, cancellation);

    public Task<HashSet<Did>> ListBlocked(Reader reader, Did person, CancellationToken cancellation) =>
        feeds.ListBlocked(reader.Origin, person, cancellation);

    public async Task<FollowCounts> CountShownFollows(Reader reader, Did person, FollowCounts counts, CancellationToken cancellation) =>
        (await feeds.CountShownFollows(reader.Origin, [person], [counts], cancellation))[0];

    private Task<Viewer> GetViewer(Reader reader, CancellationToken cancellation) =>
        preferences.ViewerOf(reader.Person, reader.Origin, cancellation);

    private Task<ListPostsResponse> ReadPage(Viewer viewer, Feed feed, PageRequest page, CancellationToken cancellation) =>
        people.ListPosts(viewer, feed, page.At, page.Size, cancellation);
}
