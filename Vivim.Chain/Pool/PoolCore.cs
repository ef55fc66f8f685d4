using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>What the pool says to a submitted transaction.</summary>
/// <param name="Admit">It is to be journalled; only then may it be acknowledged.</param>
/// <param name="Dropped">What goes for it: to be journalled after it.</param>
public readonly record struct Admission(bool Admit, Refusal? Refusal, IReadOnlyList<DroppedTransaction> Dropped)
{
    /// <summary>The same bytes are here already.</summary>
    public static readonly Admission Known = new(false, null, []);

    /// <summary>It is not taken.</summary>
    public static Admission Refused(Refusal refusal) => new(false, refusal, []);
}

/// <summary>
/// One partition of the transaction pool. It tracks waiting transactions by sender and nonce, and chooses which to drop when it is full. It
/// is a deterministic core: it receives admissions, journal writes and committed blocks, and reads no clock.
/// </summary>
/// <param name="tip">The chain as the partition knows it when it starts.</param>
public sealed partial class PoolCore(string chainId, PoolLimits limits, PoolTip tip)
{
    /// <summary>Expired transactions that are remembered, so that their senders can ask.</summary>
    private const int MaxExpired = 10_000;

    private readonly Dictionary<Did, SenderQueue> senders = [];
    private readonly Dictionary<Hash256, WaitingTransaction> byId = [];

    // The sender whose transactions were included longest ago comes first.
    private readonly LinkedList<SenderQueue> turns = new();
    private readonly PoolSpace space = new(limits);
    private readonly OriginShares shares = new();
    private readonly ExpiryIndex expiries = new();
    private readonly HashSet<Hash256> expired = [];
    private readonly Queue<Hash256> expiredOrder = new();
    private readonly SortedDictionary<long, int> unsettled = [];
    private PoolTip tip = tip;
    private BlockTerms checkedTerms = tip.Terms;
    private long lastSequenceNr;

    /// <summary>The height of the last block this partition has heard of.</summary>
    public ulong Height => tip.Height;

    /// <summary>Transactions held.</summary>
    public int Count => byId.Count;

    /// <summary>Places taken, and those of them that parked transactions take.</summary>
    public (int Taken, int Parked) Places => (space.Taken, space.Parked);

    /// <summary>Journal entries up to this sequence number hold nothing that still waits.</summary>
    public long SettledUpTo => unsettled.Count == 0 ? lastSequenceNr : unsettled.First().Key - 1;

    /// <summary>Whether the next block could include anything.</summary>
    public bool HasWork => space.HasWork;

    private ChainParameters Parameters => tip.Terms.Parameters;

    /// <summary>Decides on a transaction whose form and signature are good, and takes it in when it is to be admitted.</summary>
    /// <param name="sender">The sender as of a height not below <see cref="Height"/>.</param>
    /// <param name="origin">See <see cref="SubmitTransactions.Origin"/>.</param>
    public Admission Admit(Transaction transaction, SenderState sender, string origin = "")
    {
        if (byId.ContainsKey(transaction.Id)) return Admission.Known;
        if (InclusionRules.CheckAlone(transaction, sender, chainId, tip.Terms) is { } wrong)
            return Admission.Refused(WithFreeNonce(wrong, transaction.Sender));
        if (senders.TryGetValue(transaction.Sender, out var queue)) Advance(queue, sender.Account);
        queue = senders.GetValueOrDefault(transaction.Sender);
        var account = queue?.Account ?? sender.Account;
        if (Check(transaction, account, queue, origin) is { } refusal) return Admission.Refused(refusal);
        if (sender.CheckBalance(transaction, queue?.Cost ?? 0) is { } unpaid) return Admission.Refused(unpaid);
        var isParked = queue is null ? transaction.Nonce != account.Nonce : !queue.Continues(transaction.Nonce);
        if (MakeRoom(transaction, queue, isParked) is not { } gone) return Admission.Refused(NoRoom(transaction, account, queue, isParked));
        Insert(transaction, account, origin);
        return new Admission(true, null, gone);
    }

    /// <summary>The journal holds these from now on: they may be put into blocks.</summary>
    public void MarkDurable(IEnumerable<Hash256> ids, long sequenceNr)
    {
        foreach (var id in ids)
        {
            if (!byId.TryGetValue(id, out var waiting) && !leaving.TryGetValue(id, out waiting)) continue;
            var isFirst = waiting.Queue.Count > 0 && waiting.Queue[0] == waiting;
            if (isFirst) space.TakeOut(waiting.Queue);
            SetSequenceNr(waiting, sequenceNr);
            if (isFirst) space.PutBack(waiting.Queue);
        }

        SkipTo(sequenceNr);
    }

    /// <summary>Lets blocks take a transaction that was just admitted from another operator, without a journal entry.</summary>
    public void MarkPulled(in Hash256 id)
    {
        var waiting = byId[id];
        Settle(waiting);
        Change(waiting.Queue, () => waiting.IsPulled = true);
    }

    /// <summary>Takes over a pulled transaction that a client has sent too. A node acknowledges only what it has journalled.</summary>
    /// <returns>The transaction to journal, or null if it was not pulled.</returns>
    public Transaction? AdoptPulled(in Hash256 id)
    {
        if (!byId.TryGetValue(id, out var waiting) || !waiting.IsPulled) return null;
        Change(waiting.Queue, () => waiting.IsPulled = false);
        return waiting.Transaction;
    }

    /// <summary>
    /// The waiting transactions journalled up to a sequence number. Once they are rewritten, those entries can be deleted.
    /// </summary>
    public IReadOnlyList<Transaction> WaitingUpTo(long sequenceNr) =>
    [
        .. byId.Values.Where(waiting => waiting.SequenceNr > 0 && waiting.SequenceNr <= sequenceNr)
            .OrderBy(waiting => waiting.SequenceNr)
            .Select(waiting => waiting.Transaction),
    ];

    /// <summary>The journal has these in a later entry as well.</summary>
    public void MoveWaiting(IEnumerable<Hash256> ids, long sequenceNr)
    {
        foreach (var id in ids)
        {
            if (!byId.TryGetValue(id, out var waiting) && !leaving.TryGetValue(id, out waiting)) continue;
            SetSequenceNr(waiting, sequenceNr);
        }

        SkipTo(sequenceNr);
    }

    /// <summary>The journal goes up to here.</summary>
    public void SkipTo(long sequenceNr) => lastSequenceNr = Math.Max(lastSequenceNr, sequenceNr);

    /// <summary>
    /// Applies a committed block: updates its senders' next nonces, removes expired transactions, and re-evaluates what the next block may
    /// include.
    /// </summary>
    public void OnCommitted(PoolTip committed, IReadOnlyDictionary<Did, ulong> nextNonces)
    {
        if (committed.Height < Height) return;
        var before = tip;
        tip = committed;

        // After skipped heights this is only about right, but the accounts are then read again.
        var slot = committed.Height == before.NextHeight ? before.NextSlot : committed.NextSlot - 1;
        foreach (var (sender, nonce) in nextNonces)
        {
            if (!senders.TryGetValue(sender, out var queue)) continue;
            EndTurn(queue);
            Advance(queue, queue.AccountAfter(slot, nonce, before.Terms.Parameters));
        }

        foreach (var waiting in expiries.ListExpired(tip.Terms))
        {
            TakeOut(waiting);
            Settle(waiting);
            RememberExpired(waiting.Transaction.Id);
        }

        EndDeferrals();
        var isNewWindow = before.Terms.Window != tip.Terms.Window;
        if (isNewWindow) ShareAgain();
        var opensOrCloses = (before.RegistrationsLeft == 0) != (tip.RegistrationsLeft == 0);
        var hasOtherTerms = before.Authorities.Hash != tip.Authorities.Hash || before.Terms.Parameters != Parameters;
        if (isNewWindow || opensOrCloses || hasOtherTerms) JudgeAll();
    }

    /// <summary>The senders with waiting transactions.</summary>
    public IReadOnlyCollection<Did> SenderDids => senders.Keys;

    /// <summary>
    /// Updates the senders' accounts after the chain has committed blocks that were not reported to this partition individually.
    /// </summary>
    public void Refresh(IReadOnlyDictionary<Did, AccountRecord> accounts)
    {
        foreach (var (sender, account) in accounts)
        {
            if (senders.TryGetValue(sender, out var queue)) Advance(queue, account);
        }
    }

    /// <summary>What this partition knows of a transaction that is not in a block.</summary>
    public PoolTransactionState Find(in Hash256 id)
    {
        if (PendingOf(id) is { } pending) return new PoolTransactionState(PoolState.Pending, Height) { Pending = pending };
        if (dropped.TryFind(id, out var drop)) return new PoolTransactionState(PoolState.Dropped, Height) { Dropped = drop.Refusal };
        return new PoolTransactionState(expired.Contains(id) ? PoolState.Expired : PoolState.Unknown, Height);
    }

    /// <summary>Whether a transaction waits here.</summary>
    public bool Holds(in Hash256 id) => byId.ContainsKey(id);

    /// <summary>The transactions among these that wait here.</summary>
    public IReadOnlyList<TransactionEnvelope> Read(IEnumerable<Hash256> ids) =>
        [.. ids.Where(byId.ContainsKey).Select(id => byId[id].Transaction.Envelope)];

    private void Insert(Transaction transaction, AccountRecord account, string origin)
    {
        if (!senders.TryGetValue(transaction.Sender, out var queue))
        {
            senders[transaction.Sender] = queue = new SenderQueue(transaction.Sender, account);
            turns.AddLast(queue.Turn);
        }

        foreach (var behind in queue.RegistrationsBehind(transaction.Nonce)) Charge(behind, origin);
        var waiting = new WaitingTransaction(transaction, queue, limits.PlacesOf(transaction));
        Change(queue, () => queue.Add(waiting));
        byId[transaction.Id] = waiting;
        expiries.Add(waiting, tip.Terms.GetLastHeight(transaction));
        waiting.DropSequenceNr = dropped.Remove(transaction.Id);
        Need(waiting.DropSequenceNr);
        if (waiting.IsRegistration && !queue.HasGapBefore(transaction.Nonce)) Charge(waiting, origin);
    }

    private void Charge(WaitingTransaction registration, string origin)
    {
        if (registration.Origin.Length > 0) shares.GiveBack(registration.Origin);
        registration.Origin = origin;
        if (origin.Length > 0) shares.Add(origin);
    }

    /// <summary>A sender's account has gone on.</summary>
    private void Advance(SenderQueue queue, AccountRecord account)
    {
        if (account.Nonce <= queue.Account.Nonce) return;
        IReadOnlyList<WaitingTransaction> settled = [];
        Change(queue, () => settled = queue.Advance(account));
        foreach (var waiting in settled)
        {
            Forget(waiting);
            Settle(waiting);
        }
    }

    /// <summary>Takes a transaction out of the pool; its journal entry is not settled by that.</summary>
    private void TakeOut(WaitingTransaction waiting)
    {
        Change(waiting.Queue, () => waiting.Queue.Remove(waiting));
        Forget(waiting);
        if (waiting.IsRegistration) shares.GiveBack(waiting.Origin);
    }

    private void Forget(WaitingTransaction waiting)
    {
        byId.Remove(waiting.Transaction.Id);
        expiries.Remove(waiting);
        deferred.Remove(waiting.Transaction.Id);
    }

    private void SetSequenceNr(WaitingTransaction waiting, long sequenceNr)
    {
        Settle(waiting);
        waiting.SequenceNr = sequenceNr;
        Need(sequenceNr);
    }

    /// <summary>The journal's entries of a transaction need not be kept for it any more.</summary>
    private void Settle(WaitingTransaction waiting)
    {
        Release(waiting.SequenceNr);
        Release(waiting.DropSequenceNr);
        waiting.DropSequenceNr = 0;
    }

    private void Need(long sequenceNr)
    {
        if (sequenceNr > 0) unsettled[sequenceNr] = unsettled.GetValueOrDefault(sequenceNr) + 1;
    }

    private void Release(long sequenceNr)
    {
        if (sequenceNr > 0 && --unsettled[sequenceNr] == 0) unsettled.Remove(sequenceNr);
    }

    private void Change(SenderQueue queue, Action change)
    {
        space.TakeOut(queue);
        change();
        queue.Judge(tip, Parameters);
        space.PutBack(queue);
        if (queue.Count > 0) return;
        senders.Remove(queue.Sender);
        if (queue.Turn.List is not null) turns.Remove(queue.Turn);
    }

    private void JudgeAll()
    {
        foreach (var queue in senders.Values.ToList()) Change(queue, static () => { });
    }

    /// <summary>Another window begins: of the registrations, only those that wait behind no gap count in it.</summary>
    private void ShareAgain()
    {
        shares.Clear();
        foreach (var waiting in byId.Values.Where(waiting => waiting.IsRegistration && waiting.Origin.Length > 0))
        {
            if (waiting.Queue.HasGapBefore(waiting.Transaction.Nonce)) waiting.Origin = "";
            else shares.Add(waiting.Origin);
        }
    }

    private void RememberExpired(in Hash256 id)
    {
        if (!expired.Add(id)) return;
        expiredOrder.Enqueue(id);
        if (expiredOrder.Count > MaxExpired) expired.Remove(expiredOrder.Dequeue());
    }
}
