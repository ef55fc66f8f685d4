using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Akka.Persistence;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Sharding;
using Vivim.Chain.Branches;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>What a partition needs of its node.</summary>
/// <param name="Verifiers">Router of <see cref="SignatureVerifier"/>.</param>
/// <param name="BatchDelay">The least time from a shared journal write to the next, unless a batch is full.</param>
public sealed record PoolSettings(IActorRef Ledger, IActorRef Verifiers, IChainReader Chain, PoolLimits Limits, TimeSpan BatchDelay)
{
    /// <summary>The node's partitions look up receipts one request at a time. The chain's reader would block all other threads.</summary>
    public CallerTurns Lookups { get; init; } = new(atOnce: 1);

    /// <summary>Tells other operators of a partition's durable transactions, without blocking. Null without peers.</summary>
    public Action<int, IEnumerable<Hash256>>? Announce { get; init; }

    /// <summary>The senders that the ledger has read before. With them, an admission does not wait for a commit.</summary>
    public SharedValues Shared { get; init; } = new();

    /// <summary>The branch of the partition's node. Null unless the chain is mined.</summary>
    public HeadSignal? Heads { get; init; }

    /// <summary>Whether the node is far behind others. What fails meanwhile is no fault of this entity.</summary>
    public Func<bool> IsCatchingUp { get; init; } = () => false;
}

/// <summary>
/// The shell of one <see cref="PoolCore"/>. It verifies transactions in batches. For each batch it journals one
/// <see cref="TransactionsAdmitted"/>, and one <see cref="TransactionsDropped"/> for the displaced transactions. Only then does it
/// acknowledge and report them. On restart it replays the journal and drops transactions that the chain has settled or that exceed its
/// capacity.
/// </summary>
public sealed partial class PoolPartition : JournaledActor, IWithTimers
{
    private const int TrimIntervalEvents = 64;

    /// <summary>
    /// When the oldest entry with a waiting transaction lies more than this many entries back, what waits there is written again.
    /// </summary>
    private const int LongestTail = 4 * TrimIntervalEvents;

    /// <summary>
    /// <c>LongestTail</c> is extended by one entry per this many waiting transactions, so that rewriting them costs little per entry.
    /// </summary>
    private const int WaitingPerEntry = 16;

    /// <summary>
    /// Trimming is delayed by one journal entry per this many remembered drops, so that rewriting them costs little per entry.
    /// </summary>
    private const int DropsPerEntry = 16;

    /// <summary>An announcement may get lost, and an operator may have been away. So the next transactions are announced again.</summary>
    private static readonly TimeSpan AnnounceInterval = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly PoolSettings settings;
    private readonly int partition;
    private readonly List<(object Entry, long SequenceNr)> recovered = [];
    private readonly TracedTransactions traced = new();
    private readonly PoolHealth health = new();
    private List<Hash256> nextBefore = [];
    private PoolCore core = null!;
    private volatile ChainTip chainTip = null!;
    private string chainId = "";
    private bool isLeaving;
    private long trimmedTo;
    private bool isMoving;

    public PoolPartition(int partition, PoolSettings settings)
        : base(GetPersistenceId(partition), "pool")
    {
        this.partition = partition;
        this.settings = settings;
        Recover<TransactionsAdmitted>(ReadBack);
        Recover<TransactionsDropped>(e => recovered.Add((e, LastSequenceNr)));
        Recover<PartitionStarted>(_ => { });
        Recover<RecoveryCompleted>(_ => ReadAccounts());
        Command<Recovered>(Start);
        Command<LeavePartition>(_ => Context.Stop(Self));
        Command<ReadFailed>(failed => throw failed.Cause);
        CommandAny(_ => Stash.Stash());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override object EndMessage => new LeavePartition();

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>What the journal holds, in order, and what the chain says of the senders.</summary>
    /// <param name="Entries">Admitted transactions one by one, dropped ones by events.</param>
    private sealed record Recovered(
        ChainTip Chain,
        PoolTip Tip,
        IReadOnlyDictionary<Did, AccountRecord> Accounts,
        IReadOnlyList<(object Entry, long SequenceNr)> Entries) : INoSerializationVerificationNeeded;

    private sealed record Admitted(Transaction Transaction, ulong NextHeight);

    /// <summary>The senders' accounts after blocks that did not come one by one.</summary>
    private sealed record AccountsRead(IReadOnlyDictionary<Did, AccountRecord> Accounts) : INoSerializationVerificationNeeded;

    /// <summary>The partition could not read the ledger: it begins anew.</summary>
    private sealed record ReadFailed(Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record AnnounceAgain : INoSerializationVerificationNeeded;

    /// <summary>Names the entity in the journal.</summary>
    public static string GetPersistenceId(int partition) => $"pool-{partition}";

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        base.PostStop();
    }

    protected override string Describe()
    {
        var (taken, parked) = core.Places;
        return $"{core.Count} transactions pending at height {core.Height}; "
            + $"{taken} of {settings.Limits.Places} places taken, {parked} by parked ones";
    }

    protected override EntityFault? FindFault() => health.FindFault(Now);

    private void ReadBack(TransactionsAdmitted admitted)
    {
        foreach (var envelope in admitted.Transactions)
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _))
            {
                recovered.Add((new Admitted(transaction, admitted.NextHeight), LastSequenceNr));
            }
        }
    }

    private void ReadAccounts()
    {
        List<(object Entry, long SequenceNr)> entries = [.. recovered];
        recovered.Clear();
        recovered.TrimExcess();
        var senders = entries.Select(e => e.Entry).OfType<Admitted>().Select(one => one.Transaction.Sender).Distinct().ToList();
        settings.Ledger
            .Read(ledger => new Recovered(ledger.Tip, PoolTip.Of(ledger), Accounts(ledger, senders), entries))
            .PipeTo(Self, failure: e => new ReadFailed(e));
    }

    private static Dictionary<Did, AccountRecord> Accounts(NodeLedger ledger, IEnumerable<Did> senders) =>
        senders.ToDictionary(did => did, did => AccountRecord.FromState(ledger.State.Get(StateKey.Account(did))));

    /// <summary>Serves when the journal has what is too much, and that this incarnation has begun.</summary>
    private void Start(Recovered state)
    {
        chainTip = state.Chain;
        chainId = chainTip.ChainId;
        core = new PoolCore(chainId, settings.Limits, state.Tip);
        foreach (var (entry, sequenceNr) in state.Entries)
        {
            if (entry is Admitted(var transaction, var nextHeight))
            {
                core.Recover(transaction, state.Accounts[transaction.Sender], sequenceNr, nextHeight);
                // The journal does not say whose devices end.
                ending.Add(transaction.Sender);
            }
            else
            {
                core.RecoverDropped(((TransactionsDropped)entry).Transactions, sequenceNr);
            }
        }

        var surplus = core.EndRecovery();
        if (surplus.Count > 0)
            log.Warning("pool partition {Partition} held more than it may: {Count} transactions go", partition, surplus.Count);
        List<object> events = [PartitionStarted.Instance, .. TransactionsDropped.Of(surplus)];
        var left = events.Count;
        PersistAll(events, e =>
        {
            if (e is TransactionsDropped drop) core.MarkDropped(drop.Transactions, LastSequenceNr);
            if (--left == 0) StartServing();
        });
    }

    private void StartServing()
    {
        core.SkipTo(LastSequenceNr);
        log.Debug("pool partition {Partition} is up with {Waiting} transactions waiting", partition, core.Count);
        Become(Serving);
        if (settings.Announce is not null) Timers.StartPeriodicTimer(nameof(AnnounceAgain), new AnnounceAgain(), AnnounceInterval);
        AnnounceWork();
        Stash.UnstashAll();
    }

    private void Serving()
    {
        Command<SubmitTransactions>(StartCheck);
        Command<Checked>(OnChecked);
        Command<CheckFailed>(OnCheckFailed);
        Command<LeavePartition>(_ =>
        {
            isLeaving = true;
            EndIfDone();
        });
        Command<FlushBatch>(_ => Flush());
        Command<BlockCommitted>(OnCommitted);
        Command<AccountsRead>(read => core.Refresh(read.Accounts));
        Command<SignersReviewed>(OnSignersReviewed);
        Command<ReadFailed>(failed => throw failed.Cause);
        Command<Reap>(reap => Sender.Tell(new Reaped(Select(reap)) { Traced = traced.Waiting(core) }));
        Command<FindTransactions>(find => Sender.Tell(new TransactionsFound([.. find.TransactionIds.Select(id => core.Find(id))])));
        Command<ReadTransactions>(read => Sender.Tell(new Reaped(core.Read(read.TransactionIds))));
        Command<AnnounceAgain>(_ => AnnounceStuck());
        Command<CountPending>(_ => Sender.Tell(new PendingCount(core.Count)));
        Command<FindNonce>(find => Sender.Tell(core.FindNonce(find.Sender)));
        Command<SimulateAdmission>(one =>
            Sender.Tell(new AdmissionSimulated(core.Simulate(one.Transaction, one.Account, one.Origin), core.Height)));
        Command<ListSenders>(OnListSenders);
        Command<DropSender>(OnDropSender);
        Command<WakePartition>(_ =>
        {
            if (settings.IsCatchingUp()) health.Reset();
            AnnounceWork();
        });
    }

    /// <summary>
    /// A partition that lags behind the branch still holds final transactions, which the branch no longer lists.
    /// </summary>
    private IReadOnlyList<TransactionEnvelope> Select(Reap reap)
    {
        var branch = settings.Heads?.Current;
        var isOnBranch = branch is null || (branch.Head.BlockId == reap.Head && core.Height >= branch.Tip.Height);
        return isOnBranch ? core.Reap(reap.MaxTransactions, reap.MaxBytes, branch, reap.Shares) : [];
    }

    /// <summary>Repeats only what has been next in line for a whole interval. While blocks take transactions, little has.</summary>
    private void AnnounceStuck()
    {
        List<Hash256> next =
            [.. core.Reap(MaxBatch, long.MaxValue, settings.Heads?.Current).Select(envelope => envelope.IdOn(chainId))];
        settings.Announce?.Invoke(partition, next.Intersect(nextBefore));
        nextBefore = next;
    }

    private void OnListSenders(ListSenders list)
    {
        var after = list.After is { } did ? new PoolSender(did, 0, 0, list.AfterPlaces, 0, 0, null) : null;
        Sender.Tell(new SendersListed(core.Senders(after, Math.Clamp(list.Limit, 1, ListSenders.MaxLimit))));
    }

    private void OnDropSender(DropSender drop)
    {
        var gone = core.DropSender(drop.Sender);
        // A question that comes twice, because the journal is slow, gets the count again.
        var count = core.LeavingOf(drop.Sender);
        if (gone.Count > 0)
            log.Warning(
                "{Operator} drops {Count} transactions of {Sender} from pool partition {Partition}",
                drop.By,
                gone.Count,
                drop.Sender,
                partition);
        dropped.AddRange(gone);
        Flush();
        DeferAsync((ReplyTo: Sender, Count: count), answer => answer.ReplyTo.Tell(new SenderDropped(answer.Count)));
    }

    private void OnCommitted(BlockCommitted block)
    {
        var isNext = block.Tip.Height <= core.Height + 1;
        if (block.Tip.Height > chainTip.Height) chainTip = block.Tip;
        core.OnCommitted(new PoolTip(BlockTerms.After(block.Tip), block.RegistrationsLeft, block.Tip.Validators), block.NextNonces);
        core.OnSkipped(block.Skipped);
        dropped.AddRange(core.DropRuledOut());
        if (dropped.Count > 0) Flush();
        if (!isNext) ReadAccountsAgain();
        if (block.Tip.Height == core.Height) ReviewSenders(isNext ? block : null);
        traced.RemoveGone(core);
        CheckAgain();
        AnnounceWork();
        MoveOldest();
        Trim();
    }

    /// <summary>The chain has come up from a snapshot: what the blocks in between included nobody has told.</summary>
    private void ReadAccountsAgain()
    {
        List<Did> senders = [.. core.SenderDids];
        settings.Ledger.Read(ledger => new AccountsRead(Accounts(ledger, senders)))
            .PipeTo(Self, failure: e => new ReadFailed(e));
    }

    /// <summary>
    /// Journals long-waiting transactions again, so that a single transaction cannot block the deletion of a long journal. The old entries
    /// remain valid until the new entries are durable.
    /// </summary>
    private void MoveOldest()
    {
        var tail = LongestTail + (core.Count / WaitingPerEntry);
        if (isMoving || LastSequenceNr - core.SettledUpTo <= tail) return;
        var events = core.WaitingUpTo(LastSequenceNr - (tail / 2))
            .GroupBy(transaction => core.GetJournalHeight(transaction.Id, viewHeight), transaction => transaction.Envelope)
            .SelectMany(group => group.Chunk(MaxBatch).Select(chunk => new TransactionsAdmitted(chunk, group.Key)))
            .ToList();
        var left = events.Count;
        if (left == 0) return;
        isMoving = true;
        PersistAllAsync(events, again =>
        {
            core.MoveWaiting(again.Transactions.Select(envelope => envelope.IdOn(chainId)), LastSequenceNr);
            if (--left == 0) isMoving = false;
        });
    }

    /// <summary>Deletes settled journal entries; what they say of dropped transactions is written again before.</summary>
    private void Trim()
    {
        var settled = core.SettledUpTo;
        if (settled - trimmedTo < TrimIntervalEvents + (core.RememberedDrops / DropsPerEntry)) return;
        trimmedTo = settled;
        var drops = core.DropsUpTo(settled);
        if (drops.Count == 0)
        {
            DeleteMessages(settled);
            return;
        }

        var events = TransactionsDropped.Of(drops);
        var left = events.Count;
        PersistAllAsync(events, again =>
        {
            core.MoveDrops(again.Transactions, LastSequenceNr);
            if (--left == 0) DeleteMessages(settled);
        });
    }

    /// <summary>
    /// Notifies the validators of available work. It also runs on every wake message, for validators that just started or missed an
    /// announcement. Work that becomes possible only at a later height is announced with the preceding block. An idle chain reaches that
    /// height through empty blocks.
    /// </summary>
    private void AnnounceWork()
    {
        if (core.HasWork) DistributedPubSub.Get(Context.System).Mediator.Tell(new Publish(WorkAvailable.Topic, WorkAvailable.Instance));
    }
}
