using System.Runtime.CompilerServices;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>That one person follows another.</summary>
public readonly record struct FollowEdge(Did Follower, Did Followee);

/// <summary>The follows from which this node builds home feeds, for a part that checks them.</summary>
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
}

/// <inheritdoc/>
internal sealed class FollowProjection(FeedStore store, PostProjection posts) : IFollowProjection
{
    /// <summary>The projections wait while a page is read.</summary>
    private const int PageSize = 5_000;

    public ulong? Height => posts.Height;

    public async IAsyncEnumerable<IReadOnlyList<FollowEdge>> ReadAll(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var after = new Row(0, 0, default);
        while (await store.ReadForWorker(feeds => ReadPage(feeds, after), cancellation) is [.., var last] rows)
        {
            yield return rows.ConvertAll(row => row.Follow);
            after = last;
        }
    }

    public Task<IReadOnlyList<SocialFact.Edge>?> TryRepair(
        IReadOnlyList<SocialFact.Edge> edges, ulong height, CancellationToken cancellation) =>
        store.Write<IReadOnlyList<SocialFact.Edge>?>(
            feeds => feeds.PositionOf(PostProjection.TypeName) is { } position
                && position.Next <= new EventCursor(height + 1, 0)
                ? [.. edges.Where(edge => Correct(feeds, edge))]
                : null,
            cancellation);

    private static bool Correct(FeedConnection feeds, SocialFact.Edge edge) => feeds.Execute(
        edge.Since is null
            ? "DELETE FROM follow WHERE follower = $0 AND followee = $1"
            : "INSERT OR IGNORE INTO follow VALUES ($0, $1)",
        feeds.Name(edge.Follower),
        feeds.Name(edge.Followee)) > 0;

    private static List<Row> ReadPage(FeedConnection feeds, Row after) => feeds.Query(
        """
        SELECT follower, followee, one.hash, other.hash
        FROM follow CROSS JOIN name one ON one.id = follower CROSS JOIN name other ON other.id = followee
        WHERE (follower, followee) > ($0, $1) ORDER BY follower, followee LIMIT $2
        """,
        row =>
            new Row(row.GetInt64(0), row.GetInt64(1), new FollowEdge(ToPerson((byte[])row[2]), ToPerson((byte[])row[3]))),
        after.Follower,
        after.Followee,
        PageSize);

    private static Did ToPerson(byte[] identifier) => new(DidMethod.Vivim, new Hash256(identifier));

    private sealed record Row(long Follower, long Followee, FollowEdge Follow);
}
