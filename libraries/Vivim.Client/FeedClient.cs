using System.Runtime.CompilerServices;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Reads feeds and notifications as one person, and keeps that person's preferences. Results are the node's unverified claims.
/// A page token is good at every node. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class FeedClient
{
    private readonly TokenCalls calls;
    private readonly V1.Social.SocialClient social;
    private readonly TimeProvider time;

    internal FeedClient(TokenCalls calls, V1.Social.SocialClient social, TimeProvider time) =>
        (this.calls, this.social, this.time) = (calls, social, time);

    /// <summary>One page of a feed.</summary>
    /// <param name="subject">A did:vivim for a profile, a post's id for a thread, a hashtag, or the words of a search.</param>
    /// <param name="pageSize">At most 50, or 0 for that many.</param>
    public Task<V1.ListPostsResponse> ListAsync(
        V1.FeedKind feed, string subject = "", string pageToken = "", uint pageSize = 0, CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => social.ListPostsAsync(
                new() { Feed = feed, Subject = subject, PageToken = pageToken, PageSize = pageSize, MinHeight = calls.MinHeight }, o),
            cancellationToken);

    /// <summary>Finds a post. Returns null if it is unknown, or hidden from the person.</summary>
    public async Task<V1.FeedPost?> FindAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        await FindAllAsync([$"{post}"], cancellationToken).ConfigureAwait(false) is [var found, ..] ? found : null;

    /// <summary>As <see cref="FindAsync"/>, for up to 50 ids.</summary>
    internal async Task<IReadOnlyList<V1.FeedPost>> FindAllAsync(IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var request = new V1.BatchGetPostsRequest { Ids = { ids }, MinHeight = calls.MinHeight };
        var found = await calls.CallAsync(o => social.BatchGetPostsAsync(request, o), cancellationToken).ConfigureAwait(false);
        return found.Posts;
    }

    /// <summary>Streams the posts of a feed in order, each once. If the node becomes unreachable, retries for up to 5 minutes.</summary>
    /// <param name="from">The cursor to start at, inclusive.</param>
    /// <param name="watch">Whether to stay for new posts.</param>
    public async IAsyncEnumerable<V1.FeedPost> StreamAsync(
        V1.FeedKind feed, string subject, EventCursor from, bool watch,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = new V1.FeedEventsRequest { Feed = feed, Subject = subject, From = $"{from}", Watch = watch };
        var stream = ResumableStream.ReadAsync(
            calls.BeginAsync, o => social.FeedEvents(new(request) { From = $"{from}" }, o), watch, time, cancellationToken);
        await foreach (var item in stream.ConfigureAwait(false))
        {
            if (item.Post is null) from = EventCursor.Parse(item.Progress);
            else if (EventCursor.Parse(item.Post.Cursor) is var cursor && cursor >= from)
            {
                from = cursor.Next();
                yield return item.Post;
            }
        }
    }

    /// <summary>Has the node fetch the card of a link, for <see cref="Draft.Card"/>.</summary>
    /// <exception cref="VivimException">LINK_UNREADABLE.</exception>
    public async Task<LinkCard> MakeLinkCardAsync(string url, CancellationToken cancellationToken = default) => LinkCard.FromMessage(
        await calls.CallAsync(o => social.MakeLinkCardAsync(new() { Url = url }, o), cancellationToken).ConfigureAwait(false));

    /// <summary>Says why the person does or does not see a post at this node.</summary>
    public Task<V1.ExplainPostResponse> ExplainAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => social.ExplainPostAsync(new() { Id = $"{post}", MinHeight = calls.MinHeight }, o), cancellationToken);

    /// <summary>One page of notifications, newest first.</summary>
    public Task<V1.ListNotificationsResponse> NotificationsAsync(
        string pageToken = "", uint pageSize = 0, CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => social.ListNotificationsAsync(new() { PageToken = pageToken, PageSize = pageSize, MinHeight = calls.MinHeight }, o),
            cancellationToken);

    /// <summary>The person's preferences at this node's cluster.</summary>
    public async Task<IReadOnlyList<V1.Preference>> PreferencesAsync(CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => social.ListPreferencesAsync(new(), o), cancellationToken)
            .ConfigureAwait(false)).Preferences;

    /// <summary>The person's preferences and removals with their times, for <see cref="RestorePreferenceAsync"/>.</summary>
    public Task<V1.ListPreferencesResponse> ListPreferenceChangesAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => social.ListPreferencesAsync(new() { WithChanges = true }, o), cancellationToken);

    /// <summary>Hands a listed change to a new or restored cluster, which ignores it if it has a later one.</summary>
    public Task RestorePreferenceAsync(V1.Preference change, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => social.SetPreferenceAsync(change, o), cancellationToken);

    /// <summary>
    /// Sets a preference at this node's cluster, or removes it if the value is empty. social.proto lists names and values.
    /// </summary>
    public Task PreferAsync(V1.PreferenceKind kind, string name, string value, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => social.SetPreferenceAsync(new() { Kind = kind, Name = name, Value = value }, o), cancellationToken);
}
