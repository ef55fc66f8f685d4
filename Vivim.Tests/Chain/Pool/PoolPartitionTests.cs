using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Persistence;
using Akka.Routing;
using Vivim.Actors.Sharding;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.Pool;

[Collection(Collection)]
public sealed partial class PoolPartitionTests : ActorTests
{
    private readonly SigningKey person = SigningKey.Generate();
    private readonly PoolSettings settings;

    public PoolPartitionTests()
    {
        var verifiers = Sys.ActorOf(Props.Create(() => new SignatureVerifier(Genesis.ChainId, Verified))
            .WithDispatcher(SignatureVerifier.Dispatcher).WithRouter(new RoundRobinPool(1)));
        settings = new PoolSettings(Ledger, verifiers, ChainReader, new PoolLimits(1_000, 1 << 20), TimeSpan.FromMilliseconds(5));
    }

    [Fact]
    public async Task An_admission_is_acknowledged_only_after_the_journal_has_it_a_repeated_one_too()
    {
        var partition = await Start();
        FaultyJournal.Fault = JournalFault.Hold;
        var transaction = Registration(person, 0);
        partition.Tell(Submission(transaction));
        // An early answer would follow one signature check, which takes a few ms. Each wait allows 500 ms for a busy machine.
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        partition.Tell(Submission(transaction));
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        Assert.Empty((await partition.Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);

        FaultyJournal.Recover(Sys);
        for (var i = 0; i < 2; i++) Assert.Null(Assert.Single((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes).Refusal);
        Assert.Equal([transaction], (await partition.Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);
    }

    [Theory]
    [InlineData("Fail", PoolState.Unknown)]
    [InlineData("Reject", PoolState.Unknown)]
    [InlineData("StoreAndFail", PoolState.Pending)]
    public async Task A_write_that_fails_is_not_acknowledged_and_the_next_incarnation_takes_the_same_bytes(
        string fault, PoolState afterwards)
    {
        var partition = await Start();
        await WatchAsync(partition);
        FaultyJournal.Fault = Enum.Parse<JournalFault>(fault);
        var transaction = Registration(person, 0);
        partition.Tell(Submission(transaction));
        // Nothing but its end: neither an answer to this, nor to the same bytes again.
        partition.Tell(Submission(transaction));
        await ExpectTerminatedAsync(partition, Patience);
        FaultyJournal.Recover(Sys);

        partition = await Start();
        Assert.Equal(afterwards, await StateOf(partition, transaction));
        var outcome = Assert.Single((await partition.Ask<SubmitOutcomes>(Submission(transaction), Patience)).Outcomes);
        Assert.Null(outcome.Refusal);
        await End(partition);
        Assert.Equal(PoolState.Pending, await StateOf(await Start(), transaction));
        // The old incarnation has ended, so any answer from it is already sent. The 100 ms cover only its delivery.
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(100));
    }

    /// <summary>Anybody can copy transactions out of blocks and send them again, as many as there are.</summary>
    [Fact]
    public async Task A_committed_transaction_that_is_sent_again_is_answered_without_reading_its_block()
    {
        TransactionEnvelope[] transactions = [.. Enumerable.Range(0, 3).Select(_ => Registration(SigningKey.Generate(), 0))];
        await Commit(transactions);
        var partition = await Start(settings with { Chain = new ChainWithoutBlocks(ChainReader) });

        var answer = await partition.Ask<SubmitOutcomes>(Submission(transactions), Patience);
        Assert.Equal(transactions.Select(t => t.IdOn(Genesis.ChainId)), answer.Outcomes.Select(outcome => outcome.Receipt!.TransactionId));
        Assert.Equal([0u, 1u, 2u], answer.Outcomes.Select(outcome => outcome.Receipt!.Index).Order());
    }

    [Fact]
    public async Task A_restart_recovers_what_waits_and_drops_what_is_committed()
    {
        var partition = await Start();
        TransactionEnvelope[] transactions = [.. Enumerable.Range(0, 4).Select(nonce => Registration(person, (ulong)nonce))];
        foreach (var transaction in transactions)
            Assert.Null((await partition.Ask<SubmitOutcomes>(Submission(transaction), Patience)).Outcomes[0].Refusal);
        await End(partition);
        await Commit(transactions[0], transactions[1]);

        partition = await Start();
        Assert.Equal(transactions[2..], (await partition.Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);
        Assert.Equal(2, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);
        var receipt = (await partition.Ask<SubmitOutcomes>(Submission(transactions[0]), Patience)).Outcomes[0].Receipt!;
        Assert.Equal((1ul, 0u, ReceiptCode.Ok), (receipt.Height, receipt.Index, receipt.Code));
    }

    /// <summary>A node that was frozen and goes on runs a partition that has long been started elsewhere.</summary>
    [Fact]
    public async Task Once_another_incarnation_serves_the_older_one_acknowledges_nothing_more()
    {
        var stale = await Start();
        Assert.Null((await stale.Ask<SubmitOutcomes>(Submission(Registration(person, 0)), Patience)).Outcomes[0].Refusal);
        var current = await Start();

        await WatchAsync(stale);
        stale.Tell(Submission(Registration(person, 1)));
        await ExpectTerminatedAsync(stale, Patience);
        // The old incarnation has ended, so any answer from it is already sent. The 100 ms cover only its delivery.
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(100));

        Assert.Null((await current.Ask<SubmitOutcomes>(Submission(Registration(person, 1)), Patience)).Outcomes[0].Refusal);
        await End(current);
        Assert.Equal(2, (await (await Start()).Ask<PendingCount>(new CountPending(0), Patience)).Count);
    }

    [Fact]
    public async Task What_refers_to_a_block_that_is_still_to_come_waits_for_it()
    {
        var partition = await Start();
        var first = Registration(person, 0);
        partition.Tell(Submission(Registration(person, 1)) with { Height = 1 });
        // A partition that did not wait would answer after one signature check and one write, well within 300 ms.
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(300));
        await Commit(first);
        Assert.Null(Assert.Single((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes).Refusal);
    }

    [Fact]
    public async Task A_partition_that_moves_answers_what_it_has_begun()
    {
        var partition = await Start();
        await WatchAsync(partition);
        TransactionEnvelope[] transactions = [.. Enumerable.Range(0, 20).Select(nonce => Registration(person, (ulong)nonce))];
        foreach (var transaction in transactions) partition.Tell(Submission(transaction));
        partition.Tell(new LeavePartition());
        for (var i = 0; i < transactions.Length; i++)
            Assert.Null(Assert.Single((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes).Refusal);
        await ExpectTerminatedAsync(partition, Patience);
        Assert.Equal(transactions.Length, (await (await Start()).Ask<PendingCount>(new CountPending(0), Patience)).Count);
    }

    [Fact]
    public async Task A_trimmed_journal_starts_again()
    {
        var partition = await Start();
        // One write each, more than are kept.
        for (var nonce = 0ul; nonce < 70; nonce++)
        {
            var transaction = Registration(person, nonce);
            await partition.Ask<SubmitOutcomes>(Submission(transaction), Patience);
            await Commit(transaction);
        }

        await End(partition);
        partition = await Start();
        Assert.Equal(0, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);
        var next = Registration(person, 70);
        Assert.Null((await partition.Ask<SubmitOutcomes>(Submission(next), Patience)).Outcomes[0].Refusal);
        await End(partition);
        Assert.Equal(PoolState.Pending, await StateOf(await Start(), next));
    }

    [Fact]
    public async Task Wrong_transactions_are_refused_each_with_its_reason_and_cost_the_others_nothing()
    {
        var partition = await Start();
        var good = Registration(person, 0);
        var forged = Registration(person, 1) with { Signature = good.Signature };
        var garbled = good with { Body = new byte[] { 1, 2, 3 } };
        var conflicting = Registration(person, 0) with { };
        var outcomes =
            (await partition.Ask<SubmitOutcomes>(
                Submission(good, forged, garbled, conflicting, Registration(person, 5_000)), Patience)).Outcomes;
        Assert.Equal(
            [null, RefusalReason.BadSignature, RefusalReason.Malformed, null, RefusalReason.NonceTooFar],
            outcomes.Select(o => o.Refusal?.Reason));
    }

    [Fact]
    public async Task A_late_answer_counts_though_the_question_was_put_again()
    {
        var slow = CreateTestProbe();
        var answer = slow.Ref.AskPool<PendingCount>(new CountPending(0), Patience, CancellationToken.None, TimeSpan.FromMilliseconds(50));
        await slow.ExpectMsgAsync<CountPending>(Patience);
        var first = slow.Sender;
        await slow.ExpectMsgAsync<CountPending>(Patience);
        first.Tell(new PendingCount(7));
        Assert.Equal(new PendingCount(7), await answer);
    }

    [Fact]
    public async Task A_failure_that_somebody_sends_restarts_nothing_and_loses_nothing()
    {
        var partition = await Start();
        var before = await partition.Ask<EntityStatus>(new CheckEntity("0"), Patience);
        partition.Tell(new Status.Failure(new IOException("not the partition's")));
        Assert.Equal(before.Incarnation, (await partition.Ask<EntityStatus>(new CheckEntity("0"), Patience)).Incarnation);
    }

    [Fact]
    public async Task An_operator_drops_a_sender_and_who_waits_is_told_once_that_is_durable()
    {
        var partition = await Start();
        using var other = SigningKey.Generate();
        TransactionEnvelope[] own = [.. Enumerable.Range(0, 3).Select(nonce => Registration(person, (ulong)nonce))];
        await partition.Ask<SubmitOutcomes>(Submission([.. own, Registration(other, 0)]), Patience);
        var sender = Did.OfKey(person.PublicKey);
        var listed = (await partition.Ask<SendersListed>(new ListSenders(0, 0, null, 10), Patience)).Senders;
        Assert.Equal((sender, 3, 0), (listed[0].Sender, listed[0].Transactions, listed[0].Parked));
        Assert.Equal(
            [listed[1]],
            (await partition.Ask<SendersListed>(new ListSenders(0, listed[0].Places, listed[0].Sender, 10), Patience)).Senders);

        FaultyJournal.Fault = JournalFault.Hold;
        // Whoever gets no answer in time asks again.
        for (var i = 0; i < 2; i++) partition.Tell(new DropSender(0, sender, "did:key:operator"));
        Assert.Equal(PoolState.Pending, await StateOf(partition, own[0]));
        FaultyJournal.Recover(Sys);
        for (var i = 0; i < 2; i++) Assert.Equal(3, (await ExpectMsgAsync<SenderDropped>(Patience)).Count);
        foreach (var transaction in own) await IsDropped(partition, transaction, RefusalReason.DroppedByOperator);

        await End(partition);
        partition = await Start();
        foreach (var transaction in own) await IsDropped(partition, transaction, RefusalReason.DroppedByOperator);
        Assert.Equal(1, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);
    }

    /// <summary>Two verifiers may answer in any order. A gap that only that has made would be refused.</summary>
    [Fact]
    public async Task What_comes_in_order_is_admitted_in_order_whichever_verifier_is_faster()
    {
        var slow = Sys.ActorOf(Props.Create(() => new LateFirst(settings.Verifiers)));
        var partition = await Start(settings with { Verifiers = slow });
        TransactionEnvelope[] all = [.. Enumerable.Range(0, 300).Select(nonce => Registration(person, (ulong)nonce))];
        partition.Tell(Submission(all[..100]));
        partition.Tell(Submission(all[100..]));
        for (var i = 0; i < 2; i++)
            Assert.All((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes, outcome => Assert.Null(outcome.Refusal));
        Assert.Equal(all, (await partition.Ask<Reaped>(new Reap(0, 1_000, 1 << 20), Patience)).Transactions);
    }

    /// <summary>A block comes each second: whoever sends bad signatures would have them all verified again each time.</summary>
    [Fact]
    public async Task Signatures_are_verified_once_however_many_blocks_come_before_the_answer()
    {
        var asked = new ConcurrentQueue<CheckTransactions>();
        var partition = await Start(settings with { Verifiers = Sys.ActorOf(Props.Create(() => new Witness(settings.Verifiers, asked))) });
        var answer = partition.Ask<SubmitOutcomes>(new SubmitTransactions(0, [Registration(person, 0)], 4), Patience);
        for (var i = 0; i < 4; i++) await Commit();
        Assert.Null(Assert.Single((await answer).Outcomes).Refusal);
        Assert.Single(asked);
    }

    [Fact]
    public async Task What_no_next_block_may_include_wakes_no_validator()
    {
        var partition = await Start();
        var mediator = DistributedPubSub.Get(Sys).Mediator;
        mediator.Tell(new Subscribe(WorkAvailable.Topic, TestActor));
        await ExpectMsgAsync<SubscribeAck>(Patience);

        await partition.Ask<SubmitOutcomes>(Submission(Registration(person, 1), Registration(person, 2)), Patience);
        partition.Tell(new WakePartition(0));
        await partition.Ask<PendingCount>(new CountPending(0), Patience);
        mediator.Tell(new Publish(WorkAvailable.Topic, new Marker()));
        await ExpectMsgAsync<Marker>(Patience);

        await partition.Ask<SubmitOutcomes>(Submission(Registration(person, 0)), Patience);
        await ExpectMsgAsync<WorkAvailable>(Patience);
    }

    /// <summary>
    /// After state sync, a node hears of the last block only. The pool must read the chain, or settled transactions would wait forever.
    /// </summary>
    [Fact]
    public async Task A_partition_that_has_not_heard_of_every_block_reads_its_senders_again()
    {
        var partition = await Start();
        TransactionEnvelope[] own = [Registration(person, 0), Registration(person, 1)];
        await partition.Ask<SubmitOutcomes>(Submission(own), Patience);
        Sys.EventStream.Unsubscribe(partition);
        foreach (var transaction in own) await Commit(transaction);
        Assert.Equal(2, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);

        Sys.EventStream.Subscribe(partition, typeof(BlockCommitted));
        await Commit();
        await Eventually.Async(async () => (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count == 0);
        Assert.Empty((await partition.Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        person.Dispose();
    }

    /// <summary>Writes down what verifiers are asked.</summary>
    private sealed class Witness : ReceiveActor
    {
        public Witness(IActorRef verifiers, ConcurrentQueue<CheckTransactions> asked) => Receive<CheckTransactions>(check =>
        {
            asked.Enqueue(check);
            verifiers.Forward(check);
        });
    }

    private static SubmitTransactions Submission(params TransactionEnvelope[] transactions) => new(0, transactions, 0);

    /// <summary>Starts an incarnation, and waits until it serves.</summary>
    private Task<IActorRef> Start() => Start(settings);

    private async Task<IActorRef> Start(PoolSettings other)
    {
        var partition = Sys.ActorOf(Props.Create(() => new PoolPartition(0, other)));
        await partition.Ask<PendingCount>(new CountPending(0), Patience);
        return partition;
    }

    /// <summary>What a restart would read of the journal.</summary>
    private async Task<int> JournalledEntries()
    {
        var reader = CreateTestProbe();
        var actor = Sys.ActorOf(Props.Create(() => new JournalReader(reader)));
        var count = await reader.ExpectMsgAsync<int>(Patience);
        Sys.Stop(actor);
        return count;
    }

    private async Task<PoolState> StateOf(IActorRef partition, TransactionEnvelope transaction) =>
        (await Find(partition, transaction)).State;

    private async Task IsDropped(IActorRef partition, TransactionEnvelope transaction, RefusalReason reason)
    {
        var found = await Find(partition, transaction);
        Assert.Equal((PoolState.Dropped, reason), (found.State, found.Dropped?.Reason));
    }

    private async Task<PoolTransactionState> Find(IActorRef partition, TransactionEnvelope transaction) =>
        (await partition.Ask<TransactionsFound>(new FindTransactions(0, [transaction.IdOn(Genesis.ChainId)]), Patience)).States[0];

    private sealed record Marker;

    /// <summary>Counts the partition's journal entries.</summary>
    private sealed class JournalReader : ReceivePersistentActor
    {
        private int count;

        public JournalReader(IActorRef to)
        {
            JournalPluginId = "vivim-journals.pool";
            Recover<RecoveryCompleted>(_ => to.Tell(count));
            RecoverAny(_ => count++);
            CommandAny(_ => { });
        }

        public override string PersistenceId => "pool-0";
    }

    /// <summary>Passes the first message on after the second.</summary>
    private sealed class LateFirst : ReceiveActor
    {
        public LateFirst(IActorRef target)
        {
            (object Message, IActorRef Sender)? first = null;
            ReceiveAny(message =>
            {
                if (first is null)
                {
                    first = (message, Sender);
                    return;
                }

                target.Forward(message);
                target.Tell(first.Value.Message, first.Value.Sender);
            });
        }
    }
}
