using Vivim.Ledger.Events;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Projections;
using FriendState = Vivim.Protocol.V1.FriendState;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Friendships and open requests. Each side is an item, since a projection can lose just one.</summary>
internal sealed class FriendshipRelation(IFollowProjection projection) : IRelation
{
    private static readonly FriendState[] States = [FriendState.Friends, FriendState.Incoming, FriendState.Outgoing];

    public bool IsOfFriendships => true;

    public ulong? Height => projection.Height;

    public EventFilter Events { get; } = new(
        [],
        [
            LedgerEventType.FriendRequested, LedgerEventType.FriendAccepted, LedgerEventType.FriendDeclined,
            LedgerEventType.Unfriended,
        ]);

    public IAsyncEnumerable<IEnumerable<GraphEdge>> ReadAll(CancellationToken cancellation) =>
        projection.ReadFriendships(cancellation)
            .Select(page => page.Select(side => new GraphEdge(side.Person, side.Other, side.State)));

    public void Undo(LedgerEvent happened, EdgeSet.Builder builder)
    {
        // A withdrawn request has the same event as an ended friendship. The wrong guess only costs a lookup.
        var wereFriends = happened.Type == LedgerEventType.Unfriended;
        var existed = happened.Type != LedgerEventType.FriendRequested;
        var ofActor = wereFriends ? FriendState.Friends : FriendState.Incoming;
        var ofSubject = wereFriends ? FriendState.Friends : FriendState.Outgoing;
        builder.Undo(new GraphEdge(happened.Actor, happened.Subject, ofActor), existed);
        builder.Undo(new GraphEdge(happened.Subject, happened.Actor, ofSubject), existed);
    }

    public IEnumerable<GraphEdge> ListEdges(byte[] key)
    {
        if (key is not [SocialKey.FriendshipTag, ..]) yield break;
        var friendship = (SocialFact.Friendship)SocialFact.Of(key, null);
        foreach (var state in States)
        {
            yield return new GraphEdge(friendship.One, friendship.Other, state);
            yield return new GraphEdge(friendship.Other, friendship.One, state);
        }
    }

    public async Task<IReadOnlyList<SocialFact>?> TryRepair(
        IEnumerable<SocialFact> facts, ulong height, CancellationToken cancellation) =>
        await projection.TryRepairFriendships([.. facts.Cast<SocialFact.Friendship>()], height, cancellation);
}
