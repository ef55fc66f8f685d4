using Akka.Actor;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>The pool is split by sender, so that a sender's transactions are ordered by one actor.</summary>
public static class PoolPartitions
{
    /// <summary>Fixed: a sender's partition must not change while its transactions wait in a journal.</summary>
    public const int Count = 8;

    /// <summary>The partition of a sender.</summary>
    public static int Of(in Did sender) => sender.Identifier.Bytes[0] % Count;
}

/// <summary>A message for one partition.</summary>
public interface IPoolMessage
{
    int Partition { get; }
}

/// <summary>
/// Submits at most <see cref="MaxTransactions"/> transactions, all belonging to this partition. The partition replies with
/// <see cref="SubmitOutcomes"/> once every accepted transaction is durable, or at once for those of a peer.
/// </summary>
/// <param name="Height">The last height that who sends this may have seen: the partition's node may be behind, and waits for it.</param>
public sealed record SubmitTransactions(int Partition, IReadOnlyList<TransactionEnvelope> Transactions, ulong Height) : IPoolMessage
{
    public const int MaxTransactions = 256;

    /// <summary>Begins the <see cref="Origin"/> of transactions that were pulled from another operator.</summary>
    public const string PeerOrigin = "peer";

    /// <summary>The <see cref="Origin"/> of a message that has <see cref="Calls"/>.</summary>
    public const string SharedOrigin = "single calls";

    /// <summary>Lets the partition recognize a retry. It ignores retries until it has answered the request.</summary>
    public Guid Id { get; init; } = Guid.NewGuid();

    /// <summary>The W3C traceparent of the call that these came with; empty where there is none.</summary>
    public string TraceParent { get; init; } = "";

    /// <summary>
    /// The network address that these came from: an IPv4 address or an IPv6 network of 64 bits. It shares a window's registrations, and the
    /// places for the verification of signatures, with the others. Empty where it is not known; such registrations are not shared out.
    /// Kept in memory only.
    /// </summary>
    public string Origin { get; init; } = "";

    /// <summary>Where each transaction came from, if single calls share this message. Otherwise it is empty.</summary>
    public IReadOnlyList<SubmitCall> Calls { get; init; } = [];

    /// <summary>Whether the transactions were pulled from another operator, so that no client waits for this node's word.</summary>
    public bool IsFromPeer => Origin.StartsWith(PeerOrigin, StringComparison.Ordinal);
}

/// <summary>One of the single calls that share a <see cref="SubmitTransactions"/>, with the fields of the same names.</summary>
public sealed record SubmitCall(string Origin, string TraceParent);

/// <summary>What became of one submitted transaction: pending, committed with a receipt, or refused.</summary>
public sealed record SubmitOutcome(Hash256 TransactionId, Receipt? Receipt, Refusal? Refusal)
{
    /// <summary>When a block can include it. Null unless it is pending.</summary>
    public PendingState? Pending { get; init; }

    /// <summary>About how many transactions of its partition will be in blocks before it. 0 unless it is pending.</summary>
    public int Ahead { get; init; }
}

/// <summary>An outcome per submitted transaction, in order.</summary>
public sealed record SubmitOutcomes(IReadOnlyList<SubmitOutcome> Outcomes);

/// <summary>Give what a next block could include; answered by <see cref="Reaped"/>. Nothing is removed by it.</summary>
public sealed record Reap(int Partition, int MaxTransactions, long MaxBytes) : IPoolMessage
{
    /// <summary>
    /// For a miner, the block that it builds on. A partition whose node has another head answers with nothing.
    /// </summary>
    public Hash256? Head { get; init; }

    /// <summary>
    /// How many partitions divide the block. Transactions that go first for their fee come on top of the partition's share,
    /// because they compete with those of all partitions.
    /// </summary>
    public int Shares { get; init; } = 1;
}

/// <summary>Transactions ordered so that each sender's nonces are consecutive.</summary>
public sealed record Reaped(IReadOnlyList<TransactionEnvelope> Transactions)
{
    /// <summary>Traces told at once.</summary>
    public const int MaxTraces = 64;

    /// <summary>The traced transactions among <c>Transactions</c>.</summary>
    public IReadOnlyList<TracedTransaction> Traced { get; init; } = [];
}

/// <summary>A transaction whose way to its commit is traced, or told in the log.</summary>
/// <param name="TraceParent">The W3C traceparent of what was done for it last.</param>
public sealed record TracedTransaction(Hash256 TransactionId, string TraceParent);

/// <summary>Are these transactions waiting? Answered by <see cref="TransactionsFound"/>. At most <see cref="MaxTransactions"/>.</summary>
public sealed record FindTransactions(int Partition, IReadOnlyList<Hash256> TransactionIds) : IPoolMessage
{
    public const int MaxTransactions = 1_024;
}

/// <summary>Asks for waiting transactions, for another operator. Answered by <see cref="Reaped"/>, with those that still wait.</summary>
public sealed record ReadTransactions(int Partition, IReadOnlyList<Hash256> TransactionIds) : IPoolMessage;

/// <summary>What a partition knows of a transaction that is not in a block.</summary>
public enum PoolState
{
    Unknown = 0,
    Pending = 1,
    Expired = 2,
    Dropped = 3,
}

/// <summary>What the pool knows of one transaction.</summary>
/// <param name="Height">The last block that the partition has heard of.</param>
public sealed record PoolTransactionState(PoolState State, ulong Height)
{
    /// <summary>Why it was dropped; null where it was not.</summary>
    public Refusal? Dropped { get; init; }

    /// <summary>When a block can include it. Null unless it is pending.</summary>
    public PendingState? Pending { get; init; }
}

/// <summary>Answer to <see cref="FindTransactions"/>: one state for each id that was asked for, in order.</summary>
public sealed record TransactionsFound(IReadOnlyList<PoolTransactionState> States);

/// <summary>How many are waiting? Answered by <see cref="PendingCount"/>.</summary>
public sealed record CountPending(int Partition) : IPoolMessage;

/// <summary>Answer to <see cref="CountPending"/>.</summary>
public sealed record PendingCount(long Count);

/// <summary>Start the partition if it is not running.</summary>
public sealed record WakePartition(int Partition) : IPoolMessage;

/// <summary>Published to the cluster when a partition has transactions that the next block could include.</summary>
public sealed record WorkAvailable
{
    /// <summary>The topic it is published on.</summary>
    public const string Topic = "chain.work";

    public static readonly WorkAvailable Instance = new();
}

/// <summary>Journalled: these are acknowledged once this is durable.</summary>
/// <param name="NextHeight">
/// One above the ledger's height when this was written. No older state may judge them. 0 in data written by 0.1.
/// </param>
public sealed record TransactionsAdmitted(IReadOnlyList<TransactionEnvelope> Transactions, ulong NextHeight);

/// <summary>Journalled: these no longer wait, and who waits for them is told why once this is durable.</summary>
public sealed record TransactionsDropped(IReadOnlyList<DroppedTransaction> Transactions)
{
    /// <summary>Transactions in one event.</summary>
    public const int MaxTransactions = 4_096;

    /// <summary>As many events as these transactions need.</summary>
    public static IReadOnlyList<TransactionsDropped> Of(IEnumerable<DroppedTransaction> transactions) =>
        [.. transactions.Chunk(MaxTransactions).Select(chunk => new TransactionsDropped(chunk))];
}

/// <summary>
/// A partition journals this event before it serves. If two incarnations run unaware of each other, the journal accepts the next entry from
/// only one. From this event on, it refuses the older incarnation's writes, so that incarnation acknowledges nothing more.
/// </summary>
public sealed record PartitionStarted
{
    public static readonly PartitionStarted Instance = new();
}

/// <summary>The partition moves to another node: it answers what it has begun, then ends.</summary>
public sealed record LeavePartition : INoSerializationVerificationNeeded;
