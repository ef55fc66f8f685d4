using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Scores;
using Vivim.Ledger.Events;
using Vivim.Ledger.Graphs;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Reputation;

/// <summary>All follows at one height. It needs no history.</summary>
internal sealed class FollowSnapshot(GraphBudget budget)
{
    private const string Caller = "reputation";

    /// <summary>The ledger commits nothing while it reads a page.</summary>
    private const int PageSize = 2_000;

    private static readonly EventFilter Changes = new([], [LedgerEventType.Followed, LedgerEventType.Unfollowed]);

    private FollowGraph follows = new();

    public ulong Height { get; private set; }

    public long FollowCount => follows.FollowCount;

    public IEnumerable<Did> Accounts =>
        Enumerable.Range(0, follows.Count).Select(number => new Did(DidMethod.Vivim, follows.GetAccount(number)));

    /// <summary>Copies the follows from the state while the chain goes on, then applies the events of that time.</summary>
    /// <exception cref="CallRefusedException">OUT_OF_MEMORY: the graph is too large.</exception>
    public static async Task<FollowSnapshot> Read(IChain chain, GraphBudget budget, CancellationToken cancellation)
    {
        var snapshot = new FollowSnapshot(budget);
        var start = new EventCursor(chain.State.Height + 1, 0);
        for (var after = StateKey.EdgesPrefix; after is not null;)
        {
            var page = await chain.State.Range(Caller, StateKey.EdgesPrefix, after, PageSize, cancellation);
            foreach (var (key, _) in page.Value)
            {
                var (follower, followee) = StateKey.ParseEdge(key);
                snapshot.Set(follower, followee, exists: true);
            }

            snapshot.Height = page.Height;
            after = page.Value.Count == PageSize ? page.Value[^1].Key : null;
        }

        await foreach (var item in chain.Events.Read(Caller, Changes, start, watch: false, cancellation))
        {
            if (item.Event is { } change && change.Height <= snapshot.Height)
                snapshot.Set(change.Actor, change.Subject, exists: change.Type == LedgerEventType.Followed);
        }

        return snapshot;
    }

    /// <summary>Whether it is certain that nobody has followed or unfollowed since a snapshot's height.</summary>
    public static async Task<bool> IsCurrent(ulong height, IChain chain, CancellationToken cancellation)
    {
        try
        {
            var page = await chain.Events.Page(Caller, Changes, new EventCursor(height + 1, 0), size: 1, cancellation);
            return page is { Events: [], HasMore: false };
        }
        catch (EventsPrunedException)
        {
            return false;
        }
    }

    /// <summary>Moves the follows into a graph. That empties the snapshot, so that both do not stay in memory.</summary>
    /// <param name="numbering">Numbers all <see cref="Accounts"/> from 0, and possibly others.</param>
    public FollowerGraph TakeGraph(IReadOnlyDictionary<Did, int> numbering)
    {
        var renumbered = Accounts.Select(account => numbering[account]).ToArray();
        var followees = new int[numbering.Count][];
        Array.Fill(followees, []);
        for (var number = 0; number < renumbered.Length; number++)
        {
            int[] list = [.. follows.GetFollowees(number)?.Select(followee => renumbered[followee]) ?? []];
            Array.Sort(list);
            followees[renumbered[number]] = list;
        }

        follows = new FollowGraph();
        return new FollowerGraph(followees);
    }

    private void Set(Did follower, Did followee, bool exists)
    {
        follows.Set(follower.Identifier, followee.Identifier, exists);
        budget.Require(follows.Count, follows.FollowCount, "search for rings");
    }
}
