using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Telemetry;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

// From a submission to its acknowledgement: verified beside others, admitted in the order of arrival, journalled in batches.
public sealed partial class PoolPartition
{
    /// <summary>
    /// Slots for requests that wait for verification or are in it: 96 full requests, or 864 single transactions. One address has at
    /// most half of them.
    /// </summary>
    private const int MaxChecking = 96 * (1 + (SubmitTransactions.MaxTransactions / TransactionsPerSlot));

    private const int TransactionsPerSlot = 32;

    /// <summary>Requests that are with the verifiers at once. The others wait here, where addresses take turns.</summary>
    private const int MaxVerifying = 2;

    private const int MaxBatch = 256;

    private static readonly TimeSpan VerifyLimit = TimeSpan.FromSeconds(20);

    /// <summary>What clients have submitted since the last journal write.</summary>
    private readonly List<Transaction> batch = [];

    private readonly List<DroppedTransaction> dropped = [];
    private readonly List<Answer> answers = [];
    private readonly List<Checked> behind = [];
    private readonly ArrivalOrder<Checked> order = new();
    private readonly OriginShares checkingByOrigin = new();
    private readonly CallerTurns verifying = new(MaxVerifying);
    private readonly HashSet<Guid> unanswered = [];
    private int checking;
    private bool isFlushScheduled;

    /// <summary>When the next journal write may begin, by the scheduler's monotonic clock.</summary>
    private TimeSpan nextWriteAt;

    /// <summary>The highest height whose state has admitted anything. The partition may not have heard of it yet.</summary>
    private ulong viewHeight;

    /// <param name="Incarnation">The incarnation that has begun it: after a restart in place its answer comes to the next.</param>
    /// <param name="Number">Its place in the order of arrival.</param>
    private sealed record Checked(
        string Incarnation,
        long Number,
        IActorRef ReplyTo,
        SubmitTransactions Request,
        DateTimeOffset Begun,
        IReadOnlyList<CheckedTransaction> Transactions) : INoSerializationVerificationNeeded
    {
        public SenderView View { get; init; } = new(0, ImmutableDictionary<Hash256, SenderState>.Empty);

        /// <summary>For each transaction whose nonce is used: its receipt, or null if another transaction used the nonce.</summary>
        public ImmutableDictionary<Hash256, Receipt?> Receipts { get; init; } = [];
    }

    private sealed record CheckFailed(string Incarnation, long Number, IActorRef ReplyTo, SubmitTransactions Request, Exception Cause)
        : INoSerializationVerificationNeeded;

    /// <summary>What is to be told when it is durable.</summary>
    private sealed record Answer(SubmitTransactions Request, IActorRef To, SubmitOutcomes Outcomes, DateTimeOffset Begun);

    /// <summary>The senders of a batch as of a height, by transaction id.</summary>
    private sealed record SenderView(ulong Height, IReadOnlyDictionary<Hash256, SenderState> Senders);

    private sealed record FlushBatch : INoSerializationVerificationNeeded;

    private void StartCheck(SubmitTransactions request)
    {
        if (request.Transactions.Count > SubmitTransactions.MaxTransactions)
        {
            var tooMany =
                $"{request.Transactions.Count} transactions in one request, at most {SubmitTransactions.MaxTransactions} are allowed";
            Sender.Tell(new Status.Failure(new ArgumentException(tooMany, nameof(request))));
            return;
        }

        // Retries would use up the address's places just when the partition is slow, and their refusal would overtake the answer.
        if (unanswered.Contains(request.Id)) return;
        if (checkingByOrigin.HasHadItsShare(request.Origin, MaxChecking - checking))
        {
            var busy = checking < MaxChecking
                ? "the pool is busy verifying signatures from your address"
                : "the pool is busy verifying signatures";
            var refusal = new Refusal(RefusalReason.PoolFull, $"{busy}: send again shortly");
            if (checking >= MaxChecking) health.NoteFailure(Now, busy);
            Sender.Tell(new SubmitOutcomes([.. request.Transactions.Select(t => new SubmitOutcome(t.IdOn(chainId), null, refusal))]));
            return;
        }

        TakePlace(request);
        BeginCheck(order.Ask(request.Origin), request, Sender, TransactionTrace.Begin());
    }

    private void TakePlace(SubmitTransactions request)
    {
        unanswered.Add(request.Id);
        checking += SlotsOf(request);
        checkingByOrigin.Add(request.Origin, SlotsOf(request));
    }

    private void GivePlace(SubmitTransactions request)
    {
        checking -= SlotsOf(request);
        checkingByOrigin.GiveBack(request.Origin, SlotsOf(request));
    }

    /// <summary>By size, so that single calls can wait out a commit. Their refusals and retries would cost more than their admission.</summary>
    private static int SlotsOf(SubmitTransactions request) => 1 + (request.Transactions.Count / TransactionsPerSlot);

    private void BeginCheck(long number, SubmitTransactions request, IActorRef replyTo, DateTimeOffset begun) =>
        TellSelf(number, request, replyTo, Verify(number, request, replyTo, begun));

    /// <summary>Reads the senders again. Verified signatures and found receipts stay as they are.</summary>
    private void ReadAgain(long number, Checked message) =>
        TellSelf(number, message.Request, message.ReplyTo, Read(message with { Incarnation = Incarnation, Number = number }));

    private void TellSelf(long number, SubmitTransactions request, IActorRef replyTo, Task<Checked> check)
    {
        var incarnation = Incarnation;
        check.PipeTo(Self, failure: e => new CheckFailed(incarnation, number, replyTo, request, e));
    }

    private async Task<Checked> Verify(long number, SubmitTransactions request, IActorRef replyTo, DateTimeOffset begun)
    {
        var answer = await verifying.Run(
            OriginShares.CountedAs(request.Origin),
            () => settings.Verifiers.Ask<TransactionsChecked>(new CheckTransactions(request.Transactions), VerifyLimit),
            CancellationToken.None);
        return await Read(new Checked(Incarnation, number, replyTo, request, begun, answer.Transactions));
    }

    private async Task<Checked> Read(Checked check)
    {
        var transactions = check.Transactions.Select(t => t.Transaction).OfType<Transaction>().ToList();
        var view = await ReadSenders(transactions);
        // Anyone can resend committed transactions, so addresses take turns at the lookup, and the partition stays free.
        var resent = transactions.FindAll(t => t.Nonce < view.Senders[t.Id].Account.Nonce && !check.Receipts.ContainsKey(t.Id));
        if (resent.Count == 0) return check with { View = view };
        using var turn = await settings.Lookups.Next(OriginShares.CountedAs(check.Request.Origin), CancellationToken.None);
        var found = resent.Select(t => KeyValuePair.Create(t.Id, settings.Chain.FindReceipt(t.Id)));
        return check with { View = view, Receipts = check.Receipts.SetItems(found) };
    }

    /// <summary>
    /// Reads persons who have sent before from the shared copies. A did:key is read at the ledger, since its rights depend
    /// on a tip that must be of the same height as the state.
    /// </summary>
    private Task<SenderView> ReadSenders(List<Transaction> transactions)
    {
        if (transactions.Exists(transaction => transaction.Sender.Method == DidMethod.Key))
        {
            return settings.Ledger.Read(ledger => new SenderView(ledger.Tip.Height, Describe(transactions, ledger.State, ledger.Tip)));
        }

        var known = chainTip;
        if (settings.Shared.TryRead(state => Describe(transactions, state, known), out var senders, out var height)
            && height >= known.Height)
        {
            return Task.FromResult(new SenderView(height, senders));
        }

        return settings.Ledger.Read(ledger =>
            new SenderView(ledger.Tip.Height, ledger.ReadAndShare(state => Describe(transactions, state, ledger.Tip))));
    }

    private static Dictionary<Hash256, SenderState> Describe(List<Transaction> transactions, IStateReader state, ChainTip tip) =>
        transactions.DistinctBy(t => t.Id).ToDictionary(t => t.Id, new SenderStates(state, tip).Of);

    private void OnChecked(Checked message)
    {
        // What an incarnation before this one has begun has no number here.
        var isOwn = message.Incarnation == Incarnation;
        if (!isOwn) TakePlace(message.Request);
        if (message.View.Height >= core.Height)
        {
            AdmitAll(isOwn ? order.Answer(message.Number, message) : [message]);
            return;
        }

        // A block came in between; what was read of the senders is out of date.
        ReadAgain(isOwn ? message.Number : order.Ask(message.Request.Origin), message);
    }

    private void OnCheckFailed(CheckFailed failed)
    {
        failed.ReplyTo.Tell(new Status.Failure(failed.Cause));
        health.NoteFailure(Now, $"the verifiers or the ledger have failed: {failed.Cause.GetBaseException().Message}");
        if (failed.Incarnation == Incarnation)
        {
            unanswered.Remove(failed.Request.Id);
            GivePlace(failed.Request);
            AdmitAll(order.Answer(failed.Number, null));
        }

        EndIfDone();
    }

    private void AdmitAll(IReadOnlyList<Checked> due)
    {
        foreach (var message in due)
        {
            if (message.View.Height < message.Request.Height)
            {
                // Who sends this has seen a block that is still to come here: it may be what makes its sender known.
                behind.Add(message);
                continue;
            }

            GivePlace(message.Request);
            Admit(message);
        }

        EndIfDone();
    }

    /// <summary>A block has come: what waited for it, or was read before it, is looked at again.</summary>
    private void CheckAgain()
    {
        foreach (var message in order.TakeWaiting()) ReadAgain(message.Number, message);
        foreach (var message in behind) ReadAgain(order.Ask(message.Request.Origin), message);
        behind.Clear();
    }

    private void Admit(Checked message)
    {
        var request = message.Request;
        if (!request.IsFromPeer && batch.Count + message.Transactions.Count > MaxBatch) Flush();
        viewHeight = Math.Max(viewHeight, message.View.Height);
        var hadWork = core.HasWork;
        var outcomes = message.Transactions.Select((_, index) => Admit(message, index)).ToList();
        var answer = new Answer(request, message.ReplyTo, new SubmitOutcomes(outcomes), message.Begun);
        if (request.IsFromPeer)
        {
            if (!hadWork) AnnounceWork();
            if (dropped.Count > 0) Flush();
            Acknowledge([answer]);
            return;
        }

        answers.Add(answer);
        if (batch.Count >= MaxBatch) Flush();
        else if (!isFlushScheduled) ScheduleFlush();
    }

    /// <summary>
    /// A journal write costs far more than an admission, so a busy partition spaces its writes, and requests share them.
    /// After a write that served one request, the next waits only for those that are in the mailbox already.
    /// </summary>
    private void ScheduleFlush()
    {
        isFlushScheduled = true;
        var delay = nextWriteAt - Now;
        if (delay > TimeSpan.Zero) Timers.StartSingleTimer(nameof(FlushBatch), new FlushBatch(), delay);
        else Self.Tell(new FlushBatch());
    }

    private SubmitOutcome Admit(Checked message, int index)
    {
        var checkedOne = message.Transactions[index];
        if (checkedOne.Transaction is not { } transaction) return new SubmitOutcome(checkedOne.Id, null, checkedOne.Refusal);
        var sender = message.View.Senders[transaction.Id];
        if (message.Receipts.GetValueOrDefault(transaction.Id) is { } receipt) return new SubmitOutcome(transaction.Id, receipt, null);
        var request = message.Request;
        var admission = core.Admit(transaction, sender, request.Calls.Count > 0 ? request.Calls[index].Origin : request.Origin);
        dropped.AddRange(admission.Dropped);
        health.Note(Now, admission.Admit, admission.Refusal);
        if (admission.Refusal is not null) return new SubmitOutcome(transaction.Id, null, admission.Refusal);
        if (sender.Devices.Any(device => device.EndMs > 0)) ending.Add(transaction.Sender);
        if (request.IsFromPeer)
        {
            if (admission.Admit) core.MarkPulled(transaction.Id);
        }
        else if (admission.Admit)
        {
            batch.Add(transaction);
        }
        else if (core.AdoptPulled(transaction.Id) is { } pulled)
        {
            batch.Add(pulled);
        }

        return new SubmitOutcome(transaction.Id, null, null)
        {
            Pending = core.PendingOf(transaction.Id),
            Ahead = core.CountAhead(transaction.Sender),
        };
    }

    /// <summary>A partition that leaves ends when what it has begun is journalled and answered.</summary>
    private void EndIfDone()
    {
        if (!isLeaving || checking > 0) return;
        Flush();
        DeferAsync(PartitionStarted.Instance, _ => Context.Stop(Self));
    }

    /// <summary>
    /// Journals the batch and then what was dropped for it, then acknowledges. Answers without anything new wait their turn too: what they
    /// know may be in a write before.
    /// </summary>
    private void Flush()
    {
        Timers.Cancel(nameof(FlushBatch));
        var waiting = answers.ToList();
        answers.Clear();
        isFlushScheduled = false;
        if (batch.Count > 0)
        {
            var ids = batch.ConvertAll(transaction => transaction.Id);
            var admitted = new TransactionsAdmitted([.. batch.Select(t => t.Envelope)], viewHeight + 1);
            batch.Clear();
            var isShared = waiting.Count > 1 || waiting.Exists(answer => answer.Request.Calls.Count > 1);
            nextWriteAt = Now + (isShared ? settings.BatchDelay : TimeSpan.Zero);
            PersistAsync(admitted, _ => OnAdmitted(ids));
        }

        // After the batch: what goes may have come with it.
        if (dropped.Count > 0) PersistAllAsync(TransactionsDropped.Of(dropped), e => core.MarkDropped(e.Transactions, LastSequenceNr));
        dropped.Clear();
        if (waiting.Count > 0) DeferAsync(waiting, Acknowledge);
    }

    private void OnAdmitted(List<Hash256> ids)
    {
        var hadWork = core.HasWork;
        core.MarkDurable(ids, LastSequenceNr);
        if (!hadWork) AnnounceWork();
        settings.Announce?.Invoke(partition, ids);
    }

    private void Acknowledge(List<Answer> waiting)
    {
        foreach (var answer in waiting)
        {
            answer.To.Tell(answer.Outcomes);
            var request = answer.Request;
            unanswered.Remove(request.Id);
            Trace(request.TraceParent, answer.Outcomes.Outcomes, answer.Begun);
            foreach (var (call, outcome) in request.Calls.Zip(answer.Outcomes.Outcomes)) Trace(call.TraceParent, [outcome], answer.Begun);
        }
    }

    /// <summary>Starts tracing admitted transactions. This runs after the acknowledgement, so no caller waits for it.</summary>
    private void Trace(string traceParent, IReadOnlyList<SubmitOutcome> outcomes, DateTimeOffset begun)
    {
        if (!TransactionTrace.IsSampled(traceParent) && !(traceParent.Length > 0 && log.IsDebugEnabled)) return;
        var admitted = outcomes.Where(outcome => outcome.Refusal is null && outcome.Receipt is null)
            .Select(outcome => outcome.TransactionId).ToList();
        var span = TransactionTrace.Record(
            "pool admit", traceParent, begun,
            new("vivim.partition", partition), new("vivim.admitted", admitted.Count), new("vivim.submitted", outcomes.Count));
        foreach (var id in admitted) traced.Add(id, span, core);
        log.Debug(
            "pool partition {Partition} has admitted {Admitted} of {Submitted} transactions, correlation {CorrelationId}",
            partition, admitted.Count, outcomes.Count, TransactionTrace.CorrelationOf(span));
    }
}
