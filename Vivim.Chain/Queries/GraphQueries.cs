using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>Some followers of one identity, ascending by their ids.</summary>
/// <param name="Total">How many followers it has in all.</param>
public sealed record FollowerPage(IReadOnlyList<(Did Follower, EventCursor Since)> Followers, uint Total, bool HasMore);

/// <summary>Reads who follows whom, by did:vivim. With a proof, each query may be refused with NOT_YET_CERTIFIED.</summary>
public sealed class GraphQueries(StateReads reads)
{
    /// <summary>The most followers of one page.</summary>
    public static int LargestPage(bool prove) => prove ? 100 : 1_000;

    /// <summary>A follow; the value is null where there is none.</summary>
    public Task<StateAnswer<EdgeRecord?>> Edge(string caller, Did follower, Did followee, bool prove, CancellationToken cancellation)
    {
        var key = StateKey.Edge(follower, followee);
        return reads.Read(caller, prove, state => state.Get(key) is { } bytes ? EdgeRecord.FromBytes(bytes) : null, cancellation);
    }

    /// <summary>A page of followers.</summary>
    /// <param name="after">The last follower of the page before; null for the first page.</param>
    /// <param name="size">Cut to <see cref="LargestPage"/>.</param>
    public Task<StateAnswer<FollowerPage>> Followers(
        string caller, Did followee, Did? after, int size, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => Followers(state, followee, after, Math.Min(size, LargestPage(prove))), cancellation);

    private static FollowerPage Followers(StateView state, Did followee, Did? after, int size)
    {
        var prefix = StateKey.FollowersPrefix(followee);
        var (rows, hasMore) = state.Page(prefix, after is { } last ? StateKey.Edge(last, followee) : prefix, size);
        var total = AccountRecord.FromState(state.Get(StateKey.Account(followee))).Followers;
        var followers = rows.ConvertAll(row => (StateKey.ParseEdge(row.Key).Follower, EdgeRecord.FromBytes(row.Value).Since));
        return new FollowerPage(followers, total, hasMore);
    }
}
