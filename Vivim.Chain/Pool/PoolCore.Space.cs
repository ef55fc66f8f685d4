using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

// Who gives way when there is no room, what is dropped by an operator or after a restart, and how long that is remembered.
public sealed partial class PoolCore
{
    private readonly DropMemory dropped = new();

    private readonly List<DroppedTransaction> surplus = [];

    // Dropped in memory, but the journal does not say so yet: to everybody else they wait.
    private readonly Dictionary<Hash256, WaitingTransaction> leaving = [];

    /// <summary>Dropped transactions that are remembered.</summary>
    public int RememberedDrops => dropped.Count;

    /// <summary>
    /// Takes in a transaction read back from the journal, unless it is settled by now. <see cref="EndRecovery"/> comes after the last.
    /// </summary>
    /// <param name="nextHeight">See <see cref="TransactionsAdmitted.NextHeight"/>.</param>
    public void Recover(Transaction transaction, AccountRecord account, long sequenceNr, ulong nextHeight = 1)
    {
        dropped.Remove(transaction.Id);
        if (byId.ContainsKey(transaction.Id))
        {
            MoveWaiting([transaction.Id], sequenceNr);
            return;
        }

        if (transaction.Nonce < account.Nonce) return;
        if (tip.Terms.GetLastHeight(transaction) <= Height)
        {
            RememberExpired(transaction.Id);
            return;
        }

        // Of two with one nonce the newer was taken when the older was gone; the journal may not say yet that it was.
        // It never says so of an expiry, which a lagging or restored chain has yet to reach.
        // POOL_FULL makes a client send the same bytes again. NONCE_CONFLICT would make it sign again, and act twice.
        var older = senders.GetValueOrDefault(transaction.Sender)?.Find(transaction.Nonce);
        if (older is not null) surplus.Add(Drop(older, RefusalReason.PoolFull));
        Insert(transaction, account, origin: "");
        Defer(transaction, nextHeight);
        MarkDurable([transaction.Id], sequenceNr);
    }

    /// <summary>Reads back from the journal that transactions were dropped.</summary>
    public void RecoverDropped(IEnumerable<DroppedTransaction> transactions, long sequenceNr)
    {
        foreach (var transaction in transactions)
        {
            if (byId.TryGetValue(transaction.TransactionId, out var waiting)) TakeOut(waiting);
            else if (leaving.Remove(transaction.TransactionId, out waiting))
                surplus.RemoveAll(one => one.TransactionId == transaction.TransactionId);
            if (waiting is not null) Settle(waiting);

            if (transaction.ExpiryHeight > Height) dropped.Add(transaction, sequenceNr);
        }

        SkipTo(sequenceNr);
    }

    /// <summary>
    /// Ends recovery by dropping the transactions that exceed the partition's places. As in normal operation, parked transactions above
    /// their own limits stay until their places are needed. A node that lags keeps the excess, which blocks then take.
    /// </summary>
    /// <returns>What goes, to be journalled before the partition serves.</returns>
    public IReadOnlyList<DroppedTransaction> EndRecovery()
    {
        // The size limit may have fallen while the partition was down. Expiry is not checked: this node's height may lag.
        // No proposal can change this limit. If one could raise it, a node that lags must not drop by its older limit.
        var tooLarge = byId.Values.Where(waiting => waiting.Transaction.Envelope.Body.Length > Parameters.MaxTransactionBytes).ToList();
        surplus.AddRange(tooLarge.Select(waiting => Drop(waiting, RefusalReason.TooLarge)));
        if (IsBehindJournal) return surplus;

        while (space.IsOver) surplus.Add(DropLast(space.MostParked ?? space.Senders.First()));
        return surplus;
    }

    /// <summary>Drops all that a sender has waiting.</summary>
    /// <returns>What is dropped, to be journalled.</returns>
    public IReadOnlyList<DroppedTransaction> DropSender(in Did sender)
    {
        var gone = new List<DroppedTransaction>();
        if (!senders.TryGetValue(sender, out var queue)) return gone;
        while (queue.Count > 0) gone.Add(Drop(queue[queue.Count - 1], RefusalReason.DroppedByOperator));
        return gone;
    }

    /// <summary>Drops the transactions that a risen price or a lowered limit rules out. They would only hold their nonces.</summary>
    /// <returns>The drops, to be journalled.</returns>
    public IReadOnlyList<DroppedTransaction> DropRuledOut()
    {
        var isPriced = Parameters.RegistrationWorkBits > 0;
        var areLimitsNew = isFullReviewDue
            || checkedTerms.Parameters != Parameters || checkedTerms.Governance != tip.Terms.Governance;
        checkedTerms = tip.Terms;
        if (!isPriced && !areLimitsNew) return [];
        var gone = new List<DroppedTransaction>();
        foreach (var waiting in byId.Values.Where(waiting => areLimitsNew || waiting.IsRegistration).ToList())
        {
            if (!CanJudge(waiting.Transaction)) continue;
            var reason = waiting.IsRegistration ? CheckPrice(waiting.Transaction) : null;
            if (areLimitsNew) reason ??= InclusionRules.CheckLimits(waiting.Transaction, tip.Terms)?.Reason;
            if (reason is { } cause) gone.Add(Drop(waiting, cause));
        }

        return gone;
    }

    /// <summary>
    /// The waiting transactions that may have lost their funds, in the order of each sender's nonces. A balance falls only by
    /// its owner's transactions, which may have reached the chain through another pool.
    /// </summary>
    /// <param name="spenders">The senders of a block, or null if any may have spent.</param>
    public IReadOnlyList<Transaction> FundsInDoubt(IEnumerable<Did>? spenders) =>
    [
        .. (isFullReviewDue || spenders is null ? senders.Keys : spenders)
            .Select(senders.GetValueOrDefault).OfType<SenderQueue>()
            .Where(queue => queue.Cost > 0)
            .SelectMany(queue => queue.Transactions.Where(transaction => transaction.Cost > 0 && CanJudge(transaction))),
    ];

    /// <summary>
    /// The waiting transactions whose signers a block may have ruled out. Key operations are always among them, because undo windows close.
    /// So is what a did:key does with tokens, because it can lose its seat and its stake.
    /// </summary>
    /// <param name="revokers">The identities that lost a key, or null if any may have.</param>
    public IReadOnlyList<Transaction> SignersInDoubt(IReadOnlyCollection<Did>? revokers) =>
    [
        .. senders.Values
            .Where(queue => isFullReviewDue || queue.Sender.Method == DidMethod.Key || revokers?.Contains(queue.Sender) != false)
            .SelectMany(queue => queue.Transactions)
            .Where(CanJudge)
            .Where(transaction => transaction.Sender.Method == DidMethod.Vivim
                || transaction.Action is not (RegisterIdentityAction or AuthorityAction or InviteAction)),
    ];

    /// <summary>
    /// Drops transactions whose signers or funds are ruled out. A thief's transactions would hold the owner's nonces until they expire.
    /// </summary>
    /// <returns>The drops, to be journalled.</returns>
    public IReadOnlyList<DroppedTransaction> DropUnauthorized(IEnumerable<(Hash256 Id, RefusalReason Reason)> refused) =>
        [.. refused.Where(one => byId.ContainsKey(one.Id)).Select(one => Drop(byId[one.Id], one.Reason))];

    /// <summary>Transactions of a sender that are dropped, and the journal does not say so yet.</summary>
    public int LeavingOf(Did sender) => leaving.Values.Count(waiting => waiting.Transaction.Sender == sender);

    /// <summary>The journal says that these are dropped: who waits for them may be told.</summary>
    public void MarkDropped(IEnumerable<DroppedTransaction> transactions, long sequenceNr)
    {
        foreach (var transaction in transactions)
        {
            if (leaving.Remove(transaction.TransactionId, out var waiting)) Settle(waiting);
            dropped.Add(transaction, sequenceNr);
        }

        SkipTo(sequenceNr);
    }

    /// <summary>
    /// The remembered drops in journal entries up to a sequence number. They must be rewritten before those entries are deleted.
    /// </summary>
    public IReadOnlyList<DroppedTransaction> DropsUpTo(long sequenceNr) => dropped.UpTo(sequenceNr, Height);

    /// <summary>The journal has these in a later entry as well.</summary>
    public void MoveDrops(IEnumerable<DroppedTransaction> transactions, long sequenceNr)
    {
        dropped.Move(transactions, sequenceNr);
        SkipTo(sequenceNr);
    }

    /// <summary>The senders by the places they hold, most first.</summary>
    /// <param name="after">From the last page; null for the first.</param>
    public IReadOnlyList<PoolSender> Senders(PoolSender? after, int limit) =>
    [
        .. space.Senders.Select(View)
            .SkipWhile(sender => after is not null && PoolSender.MostPlacesFirst.Compare(sender, after) <= 0)
            .Take(limit),
    ];

    /// <summary>A proposal can begin or end the price, and each kind of chain takes only its own kind of registration.</summary>
    private RefusalReason? CheckPrice(Transaction registration) =>
        (registration.Action is PaidRegistrationAction) == (Parameters.RegistrationWorkBits > 0)
            ? tip.Terms.Work.Check(registration, tip.Terms)?.Reason
            : RefusalReason.RegistrationUnpaid;

    private static PoolSender View(SenderQueue queue) =>
        new(queue.Sender, queue.Count, queue.Parked, queue.Places, queue.Bytes, queue.Account.Nonce, queue.WhyLastIsParked);

    /// <summary>
    /// Makes room for a transaction. Parked transactions are dropped first. Then the sender with the most places loses its last
    /// transactions. A parked transaction can displace only other parked transactions.
    /// </summary>
    /// <returns>What is dropped; null where there is no room, and then nothing is.</returns>
    private List<DroppedTransaction>? MakeRoom(Transaction transaction, SenderQueue? queue, bool isParked)
    {
        if (isParked && queue?.Gapped >= PoolLimits.MaxGappedOfSender) return null;
        var places = limits.PlacesOf(transaction);
        var missing = space.Missing(places, isParked);
        if (missing <= 0) return [];
        if (IsBehindJournal) return null;
        SenderQueue? giver = null;
        var count = 0;
        if (isParked || space.Parked < missing)
        {
            if (space.GiverFor(queue, places, missing, isParked) is not { } found) return null;
            (giver, count) = found;
        }

        var gone = new List<DroppedTransaction>();
        while (!isParked && space.Missing(places, isParked) > 0 && space.MostParked is { } parked) gone.Add(DropLast(parked));
        for (; count > 0; count--) gone.Add(DropLast(Invariant.Present(giver, "places are taken from a sender")));
        return gone;
    }

    private Refusal NoRoom(Transaction transaction, AccountRecord account, SenderQueue? queue, bool isParked)
    {
        if (IsBehindJournal)
        {
            var behind = $"this partition of the pool has no room until its node has caught up with height {journalHeight - 1}";
            return new Refusal(RefusalReason.PoolFull, $"{behind}: send again shortly");
        }

        if (!isParked)
        {
            var full =
                $"this partition of the pool holds {Count} transactions and is full, and no sender has enough more of it than this one";
            return new Refusal(RefusalReason.PoolFull, $"{full}: send again after the next block");
        }

        var gap =
            $"nonce {transaction.Nonce} does not follow what is known, the next on the chain is {account.Nonce}, and no more can wait";
        return new Refusal(RefusalReason.NonceGap, $"{gap}: send the missing nonce first") { Metadata = NoncesOf(account, queue) };
    }

    /// <summary>Drops a sender's last transaction: because the next block could not include it, else because the pool is full.</summary>
    private DroppedTransaction DropLast(SenderQueue queue) =>
        Drop(queue[queue.Count - 1], queue.WhyLastIsParked ?? RefusalReason.PoolFull);

    private DroppedTransaction Drop(WaitingTransaction waiting, RefusalReason reason)
    {
        TakeOut(waiting);
        leaving[waiting.Transaction.Id] = waiting;
        return new DroppedTransaction(waiting.Transaction.Id, waiting.LastHeight, reason);
    }
}
