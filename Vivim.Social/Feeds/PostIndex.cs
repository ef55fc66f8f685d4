using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>
/// The posts that are neither deleted nor taken down, whatever their labels, for other parts.
/// A read sees every block that the node has committed, or is refused with FEED_BEHIND.
/// </summary>
public interface IPostIndex
{
    /// <summary>Finds a post. Null if it is unknown or deleted.</summary>
    Task<IndexedPost?> Find(Hash256 id, CancellationToken cancellation);

    /// <summary>Lists the posts that were created from one cursor up to and including another, oldest first.</summary>
    Task<List<IndexedPost>> List(EventCursor first, EventCursor last, int limit, CancellationToken cancellation);

    /// <summary>Whether a person has a reply to a post.</summary>
    Task<bool> HasReply(Hash256 parent, Did author, CancellationToken cancellation);

    /// <summary>Lists the last posts that were created before a cursor, newest first.</summary>
    Task<List<IndexedPost>> ListBefore(EventCursor end, int limit, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class PostIndex(FeedStore store, FeedQueries queries) : IPostIndex
{
    private const string Caller = "post index";

    public async Task<IndexedPost?> Find(Hash256 id, CancellationToken cancellation) =>
        (await Read(feeds => IndexedPosts.Find(feeds, id), cancellation)).SingleOrDefault();

    public Task<List<IndexedPost>> List(EventCursor first, EventCursor last, int limit, CancellationToken cancellation) =>
        Read(feeds => IndexedPosts.List(feeds, first, last, limit), cancellation);

    public Task<List<IndexedPost>> ListBefore(EventCursor end, int limit, CancellationToken cancellation) =>
        Read(feeds => IndexedPosts.ListBefore(feeds, end, limit), cancellation);

    public async Task<bool> HasReply(Hash256 parent, Did author, CancellationToken cancellation) =>
        (await Read(feeds => IndexedPosts.FindReply(feeds, parent, author), cancellation)).Count > 0;

    private async Task<List<IndexedPost>> Read(
        Func<FeedConnection, List<IndexedPost>> query, CancellationToken cancellation)
    {
        await queries.RequireCurrentPosts(cancellation);
        return await store.Read(Caller, QueryUnlessRebuilding, cancellation);

        List<IndexedPost> QueryUnlessRebuilding(FeedConnection feeds) =>
            feeds.PositionOf(PostProjection.TypeName) is { IsConsistent: true }
                ? query(feeds)
                : throw ErrorReason.FeedBehind.Because();
    }
}
