using Akka.Actor;
using Vivim.Chain.Pool;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.Pool;

public sealed partial class PoolPartitionTests
{
    [Fact]
    public async Task A_request_that_is_too_long_is_refused_and_the_others_go_on()
    {
        var partition = await Start();
        FaultyJournal.Fault = JournalFault.Hold;
        partition.Tell(Submission(Registration(person, 0)));
        await Assert.ThrowsAsync<ArgumentException>(() => partition.Ask<SubmitOutcomes>(
            Submission([.. Enumerable.Repeat(Registration(person, 0), SubmitTransactions.MaxTransactions + 1)]), Patience));
        FaultyJournal.Recover(Sys);
        Assert.Null((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes[0].Refusal);
    }

    [Fact]
    public async Task What_is_dropped_for_want_of_places_is_told_why_also_after_a_restart_and_when_the_journal_is_trimmed()
    {
        var small = settings with { Limits = new PoolLimits(16, 16 * 1_024) };
        using var other = SigningKey.Generate();
        var partition = await Start(small);
        TransactionEnvelope[] many = [.. Enumerable.Range(0, 16).Select(nonce => Registration(person, (ulong)nonce))];
        Assert.All((await partition.Ask<SubmitOutcomes>(Submission(many), Patience)).Outcomes, outcome => Assert.Null(outcome.Refusal));

        // A full pool takes what the next block can include, of whoever has less: the greatest loses its last.
        Assert.Null((await partition.Ask<SubmitOutcomes>(Submission(Registration(other, 0)), Patience)).Outcomes[0].Refusal);
        await IsDropped(partition, many[15], RefusalReason.PoolFull);
        Assert.Equal(PoolState.Pending, await StateOf(partition, many[14]));

        await End(partition);
        partition = await Start(small);
        await IsDropped(partition, many[15], RefusalReason.PoolFull);
        await Commit([.. many[..15], Registration(other, 0)]);
        for (var nonce = 1ul; nonce < 80; nonce++)
        {
            var transaction = Registration(other, nonce);
            await partition.Ask<SubmitOutcomes>(Submission(transaction), Patience);
            await Commit(transaction);
        }

        await End(partition);
        partition = await Start(small);
        await IsDropped(partition, many[15], RefusalReason.PoolFull);
        // The same bytes may be sent again.
        Assert.Null((await partition.Ask<SubmitOutcomes>(Submission(many[15]), Patience)).Outcomes[0].Refusal);
        Assert.Equal(PoolState.Pending, await StateOf(partition, many[15]));
    }

    [Fact]
    public async Task What_an_older_journal_has_too_much_goes_with_a_reason()
    {
        var partition = await Start();
        TransactionEnvelope[] gapped = [.. Enumerable.Range(1, 60).Select(nonce => Registration(person, (ulong)nonce))];
        Assert.All((await partition.Ask<SubmitOutcomes>(Submission(gapped), Patience)).Outcomes, outcome => Assert.Null(outcome.Refusal));
        await End(partition);

        var small = settings with { Limits = new PoolLimits(10, 10 * 1_024) };
        for (var start = 0; start < 2; start++)
        {
            partition = await Start(small);
            Assert.Equal(small.Limits.Places, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);
            for (var i = 0; i < gapped.Length; i++)
            {
                if (i < small.Limits.Places) Assert.Equal(PoolState.Pending, await StateOf(partition, gapped[i]));
                else await IsDropped(partition, gapped[i], RefusalReason.NonceGap);
            }

            await End(partition);
        }
    }

    [Fact]
    public async Task One_transaction_that_waits_for_long_keeps_no_long_journal()
    {
        using var other = SigningKey.Generate();
        var partition = await Start();
        var parked = Registration(other, 1);
        await partition.Ask<SubmitOutcomes>(Submission(parked), Patience);
        // Each is an entry of its own.
        TransactionEnvelope[] others = [.. Enumerable.Range(0, 330).Select(nonce => Registration(person, (ulong)nonce))];
        foreach (var transaction in others) await partition.Ask<SubmitOutcomes>(Submission(transaction), Patience);
        await Commit(others);
        await Eventually.Async(async () =>
        {
            await Commit();
            return await JournalledEntries() < 64;
        });

        await End(partition);
        partition = await Start();
        Assert.Equal(1, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count);
        Assert.Equal(PoolState.Pending, await StateOf(partition, parked));
    }

    [Fact]
    public async Task Signatures_of_one_address_under_verification_keep_no_other_address_out()
    {
        var slow = CreateTestProbe();
        var partition = await Start(settings with { Verifiers = slow });
        var forged = Registration(person, 0) with { Signature = Registration(person, 1).Signature };
        const int Requests = 1_000;
        for (var i = 0; i < Requests; i++) partition.Tell(Submission(forged) with { Origin = "192.0.2.1" });
        partition.Tell(Submission(Registration(person, 0)) with { Origin = "192.0.2.2" });

        const int Places = 432;
        for (var i = Places; i < Requests; i++) Assert.Equal(RefusalReason.PoolFull, await Outcome());
        await partition.Ask<PendingCount>(new CountPending(0), Patience);

        // The flood's first request stays unanswered, and most of the others are not even begun.
        var (first, asker) = (await slow.ExpectMsgAsync<CheckTransactions>(Patience), slow.Sender);
        var before = 1;
        while ((await Verify()).Signature == forged.Signature) before++;
        Assert.InRange(before, 1, 4);
        Assert.Null(await Outcome());

        settings.Verifiers.Tell(first, asker);
        for (var i = before; i < Places; i++) await Verify();
        for (var i = 0; i < Places; i++) Assert.Equal(RefusalReason.BadSignature, await Outcome());

        // The places are free again.
        partition.Tell(Submission(forged) with { Origin = "192.0.2.1" });
        await slow.ExpectMsgAsync<CheckTransactions>(Patience);

        async Task<RefusalReason?> Outcome() => (await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes[0].Refusal?.Reason;

        async Task<TransactionEnvelope> Verify()
        {
            var check = await slow.ExpectMsgAsync<CheckTransactions>(Patience);
            settings.Verifiers.Tell(check, slow.Sender);
            return check.Transactions[0];
        }
    }

    [Fact]
    public async Task A_full_request_takes_the_slots_of_nine_single_ones()
    {
        var partition = await Start(settings with { Verifiers = CreateTestProbe() });
        TransactionEnvelope[] full = [.. Enumerable.Repeat(Registration(person, 0), SubmitTransactions.MaxTransactions)];
        for (var i = 0; i < 49; i++) partition.Tell(Submission(full) with { Origin = "192.0.2.1" });
        partition.Tell(new CountPending(0));
        Assert.Equal(RefusalReason.PoolFull, (await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes[0].Refusal?.Reason);
        await ExpectMsgAsync<PendingCount>(Patience);
    }

    [Fact]
    public async Task Retries_to_a_slow_partition_take_no_places_and_the_request_is_answered()
    {
        var slow = CreateTestProbe();
        var partition = await Start(settings with { Verifiers = slow });
        var request = Submission(Registration(person, 0)) with { Origin = "192.0.2.1" };
        for (var i = 0; i < 1_000; i++) partition.Tell(request);
        await partition.Ask<PendingCount>(new CountPending(0), Patience);

        await VerifyAndExpectAdmission();

        // The answer may have been lost, so a later retry gets its own.
        partition.Tell(request);
        await VerifyAndExpectAdmission();

        async Task VerifyAndExpectAdmission()
        {
            settings.Verifiers.Tell(await slow.ExpectMsgAsync<CheckTransactions>(Patience), slow.Sender);
            Assert.Null((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes[0].Refusal);
        }
    }

    [Fact]
    public async Task Retries_are_ignored_while_the_journal_is_slow()
    {
        var partition = await Start();
        var (registration, retrying) = (Registration(person, 0), CreateTestProbe());
        var request = Submission(registration) with { Origin = "192.0.2.1" };
        using var other = SigningKey.Generate();
        FaultyJournal.Fault = JournalFault.Hold;
        var answer = partition.Ask<SubmitOutcomes>(request, Patience);
        await AwaitAssertAsync(
            async () => Assert.Equal(1, (await partition.Ask<PendingCount>(new CountPending(0), Patience)).Count), Patience);

        partition.Tell(request, retrying);
        partition.Tell(Submission(Registration(other, 0)) with { Origin = request.Origin }, retrying);
        await partition.Ask<PendingCount>(new CountPending(0), Patience);
        FaultyJournal.Recover(Sys);

        Assert.Null((await answer).Outcomes[0].Refusal);
        // One origin's answers keep their order, so an answer to the retry would come first.
        var next = await retrying.ExpectMsgAsync<SubmitOutcomes>(Patience);
        Assert.NotEqual(registration.IdOn(Genesis.ChainId), next.Outcomes[0].TransactionId);
    }

    [Fact]
    public async Task Resent_transactions_wait_for_a_turn_and_delay_no_new_one()
    {
        var committed = Registration(person, 0);
        await Commit(committed);
        var partition = await Start();
        using var other = SigningKey.Generate();
        var turn = await settings.Lookups.Next("192.0.2.3", CancellationToken.None);

        var resent = partition.Ask<SubmitOutcomes>(Submission(committed) with { Origin = "192.0.2.1" }, Patience);
        await AwaitAssertAsync(() => Assert.Equal(1, settings.Lookups.Waiting), Patience);
        var fresh = await partition.Ask<SubmitOutcomes>(Submission(Registration(other, 0)) with { Origin = "192.0.2.2" }, Patience);
        turn.Dispose();

        Assert.Null(fresh.Outcomes[0].Refusal);
        Assert.NotNull((await resent).Outcomes[0].Receipt);
    }
}
