using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>
/// People's replies and labels, for other parts. They mirror the state, so they need no history.
/// A read sees every block that the node has committed, or is refused with FEED_BEHIND.
/// </summary>
public interface IConductIndex
{
    /// <summary>Reads the conduct of a did:vivim.</summary>
    Task<Conduct> Read(Did person, CancellationToken cancellation);

    /// <summary>
    /// Lists a person's first reply to each other person among their newest 1,000 posts, oldest first. It leaves out those
    /// that show no goodwill: to a labeled post, to somebody whom they have blocked or muted, or by their AI client.
    /// </summary>
    Task<List<GivenReply>> ListReplies(Did author, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class ConductIndex(
    FeedStore store, FeedQueries queries, ContentStores stores, FollowedLabelers labelers, FeedSettings settings)
    : IConductIndex
{
    private const string Caller = "conduct index";

    public Task<Conduct> Read(Did person, CancellationToken cancellation) =>
        Query(tables => tables.Read(person), cancellation);

    public async Task<List<GivenReply>> ListReplies(Did author, CancellationToken cancellation)
    {
        var replies = await Query(tables => tables.ListReplies(author), cancellation);
        if (replies.Count == 0) return replies;
        var preferences = await stores.Preferences(table => table.List($"{author}"), cancellation);
        var shunned = preferences.Where(preference => preference.Kind is PreferenceKind.Block or PreferenceKind.Mute)
            .Select(preference => preference.Name)
            .ToHashSet();
        return replies.FindAll(reply => !shunned.Contains($"{reply.Recipient}"));
    }

    private async Task<T> Query<T>(Func<ConductTables, T> query, CancellationToken cancellation)
    {
        await queries.RequireCurrentPosts(cancellation);
        return await store.Read(Caller, QueryUnlessRebuilding, cancellation);

        T QueryUnlessRebuilding(FeedConnection feeds) => feeds.PositionOf(PostProjection.TypeName) is { IsConsistent: true }
            ? query(new ConductTables(feeds, labelers.All, settings.Warn))
            : throw ErrorReason.FeedBehind.Because();
    }
}
