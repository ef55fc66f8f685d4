using Akka.Actor;
using Vivim.Actors.Peers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Chain.Turns;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Gossip;

/// <summary>
/// Brings waiting transactions to the operators that run validators, so that they commit whoever proposes (docs/spec/operators.md).
/// A node announces ids, the other pulls the transactions that it lacks, and admits them as a client's. Thread-safe.
/// </summary>
internal sealed class PoolGossip : IDisposable
{
    /// <summary>Announcements of all partitions wait this long to share a message.</summary>
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(5);

    /// <summary>An admission waits for the journal, so several messages of a peer are under way at once.</summary>
    private static readonly PeerLane Lane = new("pool", PoolMessage.MaxSize) { MessagesPerSecond = 400, Concurrency = 8 };

    private readonly Lock gate = new();
    private readonly List<PoolEntry> waiting = [];

    /// <summary>Strangers take turns, because their questions share the partitions' mailboxes with the block makers'.</summary>
    private readonly CallerTurns strangers = new(atOnce: 1);

    private readonly PeerChannel<PoolMessage> peers;
    private readonly ForeignValidators foreign;
    private readonly PoolRoute pool;
    private readonly ITimer timer;

    public PoolGossip(PeerRouter router, ForeignValidators foreign, PoolRoute pool, TimeProvider clock)
    {
        (this.foreign, this.pool) = (foreign, pool);
        peers = new PeerChannel<PoolMessage>(router, Lane, static message => message.ToBytes(), PoolMessage.FromBytes);
        timer = clock.CreateTimer(_ => Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Begins to answer peers.</summary>
    public void Listen(Submissions submissions) => peers.ListenAndHold((from, message) => message switch
    {
        PoolMessage.Announce announce when peers.IsStranger(from) => PullInTurn(from, announce.Entries),
        PoolMessage.Announce announce => PullUnknown(from, announce.Entries),
        // Only speakers get announcements, and nobody else may have the pool copied.
        PoolMessage.Pull pull when foreign.IsSpeaker(from) => Answer(from, pull.Entries),
        PoolMessage.Bodies bodies => Admit(from, bodies.Transactions, submissions),
        _ => Task.CompletedTask,
    });

    /// <inheritdoc cref="PoolSettings.Announce"/>
    public void Announce(int partition, IEnumerable<Hash256> ids)
    {
        lock (gate)
        {
            var wasEmpty = waiting.Count == 0;
            waiting.AddRange(ids.Select(id => new PoolEntry((byte)partition, id)));
            if (wasEmpty && waiting.Count > 0) timer.Change(BatchDelay, Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => timer.Dispose();

    /// <exception cref="MalformedException">An entry names a partition that does not exist.</exception>
    private static Task<T[]> ByPartition<T>(IReadOnlyList<PoolEntry> entries, Func<int, List<Hash256>, Task<T>> ask) =>
        entries.All(entry => entry.Partition < PoolPartitions.Count)
            ? Task.WhenAll(entries.Distinct().GroupBy(entry => entry.Partition, entry => entry.Id).Select(ids => ask(ids.Key, [.. ids])))
            : throw new MalformedException($"the pool has {PoolPartitions.Count} partitions");

    /// <summary>A transaction that this pool has dropped may fit by now. One that the operator has dropped stays out.</summary>
    private static bool IsWanted(PoolTransactionState known) =>
        known.State == PoolState.Unknown || known.Dropped is { Reason: not RefusalReason.DroppedByOperator };

    private void Flush()
    {
        List<PoolEntry[]> messages;
        lock (gate)
        {
            messages = [.. waiting.Chunk(PoolMessage.MaxItems)];
            waiting.Clear();
        }

        foreach (var entries in messages) foreign.SendToAll(peers, new PoolMessage.Announce(entries));
    }

    private async Task PullInTurn(PeerId from, IReadOnlyList<PoolEntry> entries)
    {
        using var turn = await strangers.Next(from.Value, CancellationToken.None);
        await PullUnknown(from, entries);
    }

    private async Task PullUnknown(PeerId from, IReadOnlyList<PoolEntry> entries)
    {
        var unknown = await ByPartition(entries, async (partition, ids) =>
        {
            var found = await pool.Region.Ask<TransactionsFound>(new FindTransactions(partition, ids), AskLimit);
            return ids.Where((_, i) => IsWanted(found.States[i])).Select(id => new PoolEntry((byte)partition, id));
        });
        if (unknown.SelectMany(some => some).ToList() is { Count: > 0 } wanted) peers.Send(from, new PoolMessage.Pull(wanted));
    }

    private async Task Answer(PeerId to, IReadOnlyList<PoolEntry> entries)
    {
        var found = await ByPartition(entries, (partition, ids) => pool.Region.Ask<Reaped>(new ReadTransactions(partition, ids), AskLimit));
        if (found.SelectMany(some => some.Transactions).ToList() is { Count: > 0 } bodies) peers.Send(to, new PoolMessage.Bodies(bodies));
    }

    /// <summary>Strangers count as one caller. Most refusals depend on the height, so only a wrong signature shows a lie.</summary>
    private async Task Admit(PeerId from, IReadOnlyList<TransactionEnvelope> transactions, Submissions submissions)
    {
        var origin = peers.IsStranger(from) ? SubmitTransactions.PeerOrigin : $"{SubmitTransactions.PeerOrigin} {from}";
        var outcomes = await submissions.Submit(origin, transactions, trace: "", CancellationToken.None);
        if (outcomes.Any(outcome => outcome?.Refusal?.Reason == RefusalReason.BadSignature))
            peers.Penalize(from, Penalty.Major, "sent a transaction with a wrong signature");
    }
}
