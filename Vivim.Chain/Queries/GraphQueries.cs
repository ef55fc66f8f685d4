using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>The person at the other end of a follow, and the event that made the follow.</summary>
public readonly record struct FoundNeighbor(Did Did, EventCursor Since);

/// <summary>Some followers or followees of one identity, ascending by their ids.</summary>
/// <param name="Total">How many the identity has in the state, with deleted accounts.</param>
/// <param name="Last">The person after whom the next page begins. Null on the last page.</param>
public sealed record NeighborPage(IReadOnlyList<FoundNeighbor> Neighbors, uint Total, Did? Last);

/// <summary>The follows between one identity and some others, in both directions.</summary>
public sealed record FoundEdges(IReadOnlyList<FoundNeighbor> Following, IReadOnlyList<FoundNeighbor> Followers);

/// <summary>Reads who follows whom, by did:vivim. With a proof, each query may be refused with NOT_YET_CERTIFIED.</summary>
public sealed class GraphQueries(StateReads reads)
{
    /// <summary>The most persons of one page.</summary>
    public static int LargestPage(bool prove) => prove ? 100 : 1_000;

    /// <summary>A follow; the value is null where there is none.</summary>
    public Task<StateAnswer<EdgeRecord?>> Edge(string caller, Did follower, Did followee, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => Edge(state, follower, followee), cancellation);

    /// <summary>Which of some others a person follows, and which of them follow that person.</summary>
    public Task<StateAnswer<FoundEdges>> Edges(
        string caller, Did person, IReadOnlyList<Did> others, bool prove, CancellationToken cancellation) => reads.Read(
        caller,
        prove,
        state => new FoundEdges(Linked(others, other => Edge(state, person, other)), Linked(others, other => Edge(state, other, person))),
        cancellation);

    /// <summary>A page of followers.</summary>
    /// <param name="after">The last follower of the page before; null for the first page.</param>
    /// <param name="size">Cut to <see cref="LargestPage"/>.</param>
    public Task<StateAnswer<NeighborPage>> Followers(
        string caller, Did followee, Did? after, int size, bool prove, CancellationToken cancellation) => reads.Read(
        caller,
        prove,
        state => DropDeleted(state, Followers(state, followee, after, Math.Min(size, LargestPage(prove))), prove),
        cancellation);

    /// <summary>
    /// A page of followees. The state orders edges by followee, so an index must supply the candidates, and the state confirms them.
    /// </summary>
    /// <param name="candidates">Ascending. One more than <paramref name="size"/> shows that another page follows.</param>
    public Task<StateAnswer<NeighborPage>> Following(
        string caller, Did follower, IReadOnlyList<Did> candidates, int size, bool prove, CancellationToken cancellation) => reads.Read(
        caller,
        prove,
        state => DropDeleted(state, Following(state, follower, candidates, size), prove),
        cancellation);

    /// <summary>A proven page keeps them, since its reader checks that no follow of the state is left out.</summary>
    private static NeighborPage DropDeleted(StateView state, NeighborPage page, bool prove) =>
        prove ? page : page with { Neighbors = [.. page.Neighbors.Where(one => state.Get(SocialKey.Deletion(one.Did)) is null)] };

    private static NeighborPage Following(StateView state, Did follower, IReadOnlyList<Did> candidates, int size) => new(
        Linked(candidates.Take(size), followee => Edge(state, follower, followee)),
        Account(state, follower).Following,
        candidates.Count > size ? candidates[size - 1] : null);

    private static NeighborPage Followers(StateView state, Did followee, Did? after, int size)
    {
        var prefix = StateKey.FollowersPrefix(followee);
        var (rows, hasMore) = state.Page(prefix, after is { } last ? StateKey.Edge(last, followee) : prefix, size);
        var followers =
            rows.ConvertAll(row => new FoundNeighbor(StateKey.ParseEdge(row.Key).Follower, EdgeRecord.FromBytes(row.Value).Since));
        return new NeighborPage(followers, Account(state, followee).Followers, hasMore ? followers[^1].Did : null);
    }

    private static List<FoundNeighbor> Linked(IEnumerable<Did> persons, Func<Did, EdgeRecord?> edgeOf) =>
        [.. from person in persons let edge = edgeOf(person) where edge is not null select new FoundNeighbor(person, edge.Since)];

    private static EdgeRecord? Edge(StateView state, Did follower, Did followee) =>
        state.Get(StateKey.Edge(follower, followee)) is { } bytes ? EdgeRecord.FromBytes(bytes) : null;

    private static AccountRecord Account(StateView state, Did did) => AccountRecord.FromState(state.Get(StateKey.Account(did)));
}
