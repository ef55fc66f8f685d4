using Akka.Actor;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Peers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Gossip;

/// <summary>
/// Brings waiting transactions to the operators that run validators, so that they commit whoever proposes (docs/spec/operators.md).
/// A node announces ids, the other pulls the transactions that it lacks, and admits them as a client's.
/// A node that is not connected to a quorum also announces by gossip, and each node on the way does the same. Thread-safe.
/// </summary>
internal sealed class PoolGossip : IDisposable
{
    /// <summary>Announcements of all partitions wait this long to share a message.</summary>
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long an announcement by gossip waits for its transactions before it goes no further.</summary>
    private static readonly TimeSpan PullTimeout = TimeSpan.FromSeconds(3);

    /// <summary>An admission waits for the journal, so several messages of a peer are under way at once.</summary>
    private static readonly PeerLane Lane = new("pool", PoolMessage.MaxSize) { MessagesPerSecond = 400, Concurrency = 8 };

    private readonly Lock gate = new();
    private readonly TimedBatch<PoolEntry> announcements;

    /// <summary>Strangers take turns, because their questions share the partitions' mailboxes with the block makers'.</summary>
    private readonly CallerTurns strangers = new(atOnce: 1);

    /// <summary>The pulls for gossip that wait for an answer, each with the ids that it has asked for.</summary>
    private readonly List<PendingPull> pulls = [];

    private readonly PeerChannel<PoolMessage> peers;
    private readonly AnnouncementTopic? topic;
    private readonly TimeProvider clock;
    private readonly ForeignValidators foreign;
    private readonly PoolRoute pool;

    public PoolGossip(PeerRouter router, ForeignValidators foreign, PoolRoute pool, string chainId, TimeProvider clock)
    {
        this.foreign = foreign;
        this.pool = pool;
        this.clock = clock;
        topic = router.Gossip is { } gossip ? new AnnouncementTopic(gossip, chainId, clock) : null;
        peers = new PeerChannel<PoolMessage>(router, Lane, static message => message.ToBytes(), PoolMessage.FromBytes);
        announcements = new TimedBatch<PoolEntry>(BatchDelay, clock, Send);
    }

    /// <summary>Begins to answer peers.</summary>
    public void Listen(Submissions submissions)
    {
        peers.ListenAndHold((from, message) => message switch
        {
            PoolMessage.Announce announce => PullUnknown(from, announce.Entries),
            PoolMessage.Pull pull when foreign.IsSpeaker(from) => Answer(from, pull.Entries),
            // Nobody else may have the pool copied, beyond what this node has announced by gossip.
            PoolMessage.Pull pull when topic is not null => AnswerInTurn(from, [.. pull.Entries.Where(topic.WasAnnounced)]),
            PoolMessage.Bodies bodies => Admit(from, bodies.Transactions, submissions),
            _ => Task.CompletedTask,
        });
        topic?.Subscribe(Fetch);
    }

    /// <inheritdoc cref="PoolSettings.Announce"/>
    public void Announce(int partition, IEnumerable<Hash256> ids) =>
        announcements.Add([.. ids.Select(id => new PoolEntry((byte)partition, id))]);

    public void Dispose() => announcements.Dispose();

    /// <exception cref="MalformedException">An entry names a partition that does not exist.</exception>
    private static Task<T[]> ByPartition<T>(IReadOnlyList<PoolEntry> entries, Func<int, List<Hash256>, Task<T>> ask) =>
        entries.All(entry => entry.Partition < PoolPartitions.Count)
            ? Task.WhenAll(entries.Distinct().GroupBy(entry => entry.Partition, entry => entry.Id).Select(ids => ask(ids.Key, [.. ids])))
            : throw new MalformedException($"the pool has {PoolPartitions.Count} partitions");

    /// <summary>A transaction that this pool has dropped may fit by now. One that the operator has dropped stays out.</summary>
    private static bool IsWanted(PoolTransactionState known) =>
        known.State == PoolState.Unknown || known.Dropped is { Reason: not RefusalReason.DroppedByOperator };

    private void Send(List<PoolEntry> entries)
    {
        foreach (var some in entries.Chunk(PoolMessage.MaxItems)) foreign.SendToAll(peers, new PoolMessage.Announce(some));
        if (topic is not null && !foreign.ReachesQuorum()) topic.Publish(entries);
    }

    private async Task PullUnknown(PeerId from, IReadOnlyList<PoolEntry> entries)
    {
        var wanted = await Select(from, entries, IsWanted);
        if (wanted.Count > 0) peers.Send(from, new PoolMessage.Pull(wanted));
    }

    /// <summary>Pulls the unknown transactions of an announcement by gossip, and waits for their admission.</summary>
    /// <returns>The entries that wait in the pool then.</returns>
    private async Task<List<PoolEntry>> Fetch(PeerId from, IReadOnlyList<PoolEntry> entries)
    {
        if (await Select(from, entries, IsWanted) is { Count: > 0 } wanted)
        {
            var pull = new PendingPull(from, [.. wanted.Select(entry => entry.Id)]);
            lock (gate) pulls.Add(pull);
            peers.Send(from, new PoolMessage.Pull(wanted));
            await pull.Answered.Task.WaitAsync(PullTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (gate) pulls.Remove(pull);
        }

        return await Select(from, entries, known => known.State == PoolState.Pending);
    }

    /// <summary>Asks the partitions for a peer, and returns the entries whose state fits.</summary>
    private async Task<List<PoolEntry>> Select(
        PeerId from, IReadOnlyList<PoolEntry> entries, Func<PoolTransactionState, bool> fits)
    {
        using var turn = peers.IsStranger(from) ? await strangers.Next(from.Value, CancellationToken.None) : null;
        var selected = await ByPartition(entries, async (partition, ids) =>
        {
            var found = await pool.Region.Ask<TransactionsFound>(new FindTransactions(partition, ids), AskLimit);
            return ids.Where((_, i) => fits(found.States[i])).Select(id => new PoolEntry((byte)partition, id));
        });
        return [.. selected.SelectMany(some => some)];
    }

    private async Task AnswerInTurn(PeerId to, List<PoolEntry> entries)
    {
        if (entries.Count == 0) return;
        using var turn = await strangers.Next(to.Value, CancellationToken.None);
        await Answer(to, entries);
    }

    private async Task Answer(PeerId to, IReadOnlyList<PoolEntry> entries)
    {
        var found = await ByPartition(entries, (partition, ids) => pool.Region.Ask<Reaped>(new ReadTransactions(partition, ids), AskLimit));
        var bodies = found.SelectMany(some => some.Transactions).ToList();
        // A pull for gossip is waited for, so it is answered even if a block has taken all its transactions.
        if (bodies.Count > 0 || (topic is not null && entries.Any(topic.WasAnnounced)))
        {
            peers.Send(to, new PoolMessage.Bodies(bodies));
        }
    }

    /// <summary>Strangers count as one caller. Most refusals depend on the height, so only a wrong signature shows a lie.</summary>
    private async Task Admit(PeerId from, IReadOnlyList<TransactionEnvelope> transactions, Submissions submissions)
    {
        var origin = peers.IsStranger(from) ? SubmitTransactions.PeerOrigin : $"{SubmitTransactions.PeerOrigin} {from}";
        var outcomes = await submissions.Submit(origin, transactions, trace: "", CancellationToken.None);
        if (outcomes.Any(outcome => outcome?.Refusal?.Reason == RefusalReason.BadSignature))
            peers.Penalize(from, Penalty.Major, "sent a transaction with a wrong signature");
        List<Hash256> ids = [.. outcomes.OfType<SubmitOutcome>().Select(outcome => outcome.TransactionId)];
        lock (gate)
        {
            var open = pulls.FindAll(pull => pull.From == from && !pull.Answered.Task.IsCompleted);
            // An empty answer names no transaction, and answers come roughly in order.
            var answered = transactions.Count == 0 ? open.Take(1) : open.Where(pull => pull.Ids.Overlaps(ids));
            foreach (var pull in answered) pull.Answered.TrySetResult();
        }
    }

    private sealed record PendingPull(PeerId From, HashSet<Hash256> Ids)
    {
        public TaskCompletionSource Answered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
