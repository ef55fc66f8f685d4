using System.Data;
using System.Runtime.CompilerServices;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;
using FriendState = Vivim.Protocol.V1.FriendState;

namespace Vivim.Social.Projections;

/// <summary>That one person follows another.</summary>
public readonly record struct FollowEdge(Did Follower, Did Followee);

/// <summary>How one person stands to another. A friendship or an open request has two sides.</summary>
public readonly record struct FriendshipSide(Did Person, Did Other, FriendState State);

/// <summary>The follows and friendships in this node's feeds and lists, for a part that checks them.</summary>
public interface IFollowProjection
{
    /// <summary>The last height whose events it has applied. Null while it is being built.</summary>
    ulong? Height { get; }

    /// <summary>
    /// Pages through all follows. The projection goes on meanwhile, so later pages may be of later heights.
    /// </summary>
    IAsyncEnumerable<IReadOnlyList<FollowEdge>> ReadAll(CancellationToken cancellation);

    /// <summary>Writes what the state said of some follows at a height.</summary>
    /// <returns>The follows that were wrong. Null if the projection is past that height, and nothing is written.</returns>
    Task<IReadOnlyList<SocialFact.Edge>?> TryRepair(
        IReadOnlyList<SocialFact.Edge> edges, ulong height, CancellationToken cancellation);

    /// <summary>Pages through the sides of all friendships, as <see cref="ReadAll"/> does through follows.</summary>
    IAsyncEnumerable<IReadOnlyList<FriendshipSide>> ReadFriendships(CancellationToken cancellation);

    /// <summary>As <see cref="TryRepair"/>, for friendships.</summary>
    Task<IReadOnlyList<SocialFact.Friendship>?> TryRepairFriendships(
        IReadOnlyList<SocialFact.Friendship> friendships, ulong height, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class FollowProjection(FeedStore store, PostProjection posts) : IFollowProjection
{
    /// <summary>The projections wait while a page is read.</summary>
    private const int PageSize = 5_000;

    private const string Follows = "SELECT follower AS person, followee AS other, 0 AS state FROM follow";
    private const string Friendships = "SELECT person, other, state FROM friendship";

    public ulong? Height => posts.Height;

    public IAsyncEnumerable<IReadOnlyList<FollowEdge>> ReadAll(CancellationToken cancellation) =>
        ReadPages(Follows, row => new FollowEdge(row.Person, row.Other), cancellation);

    public IAsyncEnumerable<IReadOnlyList<FriendshipSide>> ReadFriendships(CancellationToken cancellation) =>
        ReadPages(Friendships, row => new FriendshipSide(row.Person, row.Other, (FriendState)row.State), cancellation);

    public Task<IReadOnlyList<SocialFact.Edge>?> TryRepair(
        IReadOnlyList<SocialFact.Edge> edges, ulong height, CancellationToken cancellation) =>
        TryWrite(edges, Correct, height, cancellation);

    public Task<IReadOnlyList<SocialFact.Friendship>?> TryRepairFriendships(
        IReadOnlyList<SocialFact.Friendship> friendships, ulong height, CancellationToken cancellation) =>
        TryWrite(friendships, PeopleTables.PutFriendship, height, cancellation);

    private async IAsyncEnumerable<IReadOnlyList<T>> ReadPages<T>(
        string source, Converter<Row, T> convert, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Row? after = null;
        while (await store.ReadForWorker(feeds => ReadPage(feeds, source, after), cancellation) is [.., var last] rows)
        {
            yield return rows.ConvertAll(convert);
            after = last;
        }
    }

    private Task<IReadOnlyList<T>?> TryWrite<T>(
        IReadOnlyList<T> facts, Func<FeedConnection, T, bool> correct, ulong height, CancellationToken cancellation) =>
        store.Write<IReadOnlyList<T>?>(
            feeds => feeds.PositionOf(PostProjection.TypeName) is { } position
                && position.Next <= new EventCursor(height + 1, 0)
                ? [.. facts.Where(fact => correct(feeds, fact))]
                : null,
            cancellation);

    private static bool Correct(FeedConnection feeds, SocialFact.Edge edge) => feeds.Execute(
        edge.Since is null
            ? "DELETE FROM follow WHERE follower = $0 AND followee = $1"
            : "INSERT OR IGNORE INTO follow (follower, followee) VALUES ($0, $1)",
        feeds.Name(edge.Follower),
        feeds.Name(edge.Followee)) > 0;

    private static List<Row> ReadPage(FeedConnection feeds, string source, Row? after) => feeds.Query(
        $"""
        SELECT person, other, one.hash AS person_hash, two.hash AS other_hash, state
        FROM ({source}) CROSS JOIN name one ON one.id = person CROSS JOIN name two ON two.id = other
        WHERE (person, other) > ($0, $1) ORDER BY person, other LIMIT $2
        """,
        row => new Row(
            row.GetInt64("person"),
            row.GetInt64("other"),
            ToPerson((byte[])row["person_hash"]),
            ToPerson((byte[])row["other_hash"]),
            row.GetInt32("state")),
        after?.PersonId ?? 0,
        after?.OtherId ?? 0,
        PageSize);

    private static Did ToPerson(byte[] identifier) => new(DidMethod.Vivim, new Hash256(identifier));

    private sealed record Row(long PersonId, long OtherId, Did Person, Did Other, int State);
}
