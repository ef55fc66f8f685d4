using Vivim.Ledger.Events;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Projections;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Who follows whom.</summary>
internal sealed class FollowRelation(IFollowProjection projection) : IRelation
{
    public bool IsOfFriendships => false;

    public ulong? Height => projection.Height;

    public EventFilter Events { get; } = new([], [LedgerEventType.Followed, LedgerEventType.Unfollowed]);

    public IAsyncEnumerable<IEnumerable<GraphEdge>> ReadAll(CancellationToken cancellation) =>
        projection.ReadAll(cancellation).Select(page => page.Select(one => new GraphEdge(one.Follower, one.Followee)));

    public void Undo(LedgerEvent happened, EdgeSet.Builder builder) =>
        builder.Undo(new GraphEdge(happened.Actor, happened.Subject), happened.Type == LedgerEventType.Unfollowed);

    public IEnumerable<GraphEdge> ListEdges(byte[] key)
    {
        if (!StateKey.IsEdge(key)) yield break;
        var (follower, followee) = StateKey.ParseEdge(key);
        yield return new GraphEdge(follower, followee);
    }

    public async Task<IReadOnlyList<SocialFact>?> TryRepair(
        IEnumerable<SocialFact> facts, ulong height, CancellationToken cancellation) =>
        await projection.TryRepair([.. facts.Cast<SocialFact.Edge>()], height, cancellation);
}
