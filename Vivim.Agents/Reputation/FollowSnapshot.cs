using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Reputation;

/// <summary>All follows at one height. It needs no history.</summary>
internal sealed class FollowSnapshot
{
    private const string Caller = "reputation";

    /// <summary>The ledger commits nothing while it reads a page.</summary>
    private const int PageSize = 2_000;

    /// <summary>Bounds the memory of an analysis, since anybody can add follows.</summary>
    private const int MaxFollows = 1_000_000;

    private static readonly EventFilter Changes = new([], [LedgerEventType.Followed, LedgerEventType.Unfollowed]);

    private readonly Dictionary<Did, int> numbers = [];
    private readonly HashSet<(int Follower, int Followee)> follows = [];

    public ulong Height { get; private set; }

    public IEnumerable<Did> Accounts => numbers.Keys;

    /// <summary>Copies the follows from the state while the chain goes on, then applies the events of that time.</summary>
    /// <exception cref="CallRefusedException">OUT_OF_MEMORY: the graph is too large.</exception>
    public static async Task<FollowSnapshot> Read(IChain chain, CancellationToken cancellation)
    {
        var snapshot = new FollowSnapshot();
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

    /// <summary>Whether it is certain that nobody has followed or unfollowed since.</summary>
    public async Task<bool> IsCurrent(IChain chain, CancellationToken cancellation)
    {
        try
        {
            var page = await chain.Events.Page(Caller, Changes, new EventCursor(Height + 1, 0), size: 1, cancellation);
            return page is { Events: [], HasMore: false };
        }
        catch (EventsPrunedException)
        {
            return false;
        }
    }

    /// <param name="numbering">Numbers all <see cref="Accounts"/> from 0, and possibly others.</param>
    public FollowerGraph ToGraph(IReadOnlyDictionary<Did, int> numbering)
    {
        var renumbered = numbers.ToDictionary(account => account.Value, account => numbering[account.Key]);
        return new(numbering.Count, [.. follows.Select(key => (renumbered[key.Follower], renumbered[key.Followee]))]);
    }

    private void Set(Did follower, Did followee, bool exists)
    {
        numbers.TryAdd(follower, numbers.Count);
        numbers.TryAdd(followee, numbers.Count);
        var key = (numbers[follower], numbers[followee]);
        if (exists) follows.Add(key);
        else follows.Remove(key);
        if (follows.Count > MaxFollows)
            throw ErrorReason.OutOfMemory.Because($"rings are searched among at most {MaxFollows:N0} follows");
    }
}
