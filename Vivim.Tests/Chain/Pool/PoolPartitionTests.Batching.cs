using Akka.Actor;
using Vivim.Chain.Pool;

namespace Vivim.Tests.Chain.Pool;

public sealed partial class PoolPartitionTests
{
    private static readonly TimeSpan EndlessBatchDelay = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_caller_with_one_request_at_a_time_never_waits_the_batch_delay()
    {
        var partition = await Start(settings with { BatchDelay = EndlessBatchDelay });

        for (var i = 0; i < 3; i++)
        {
            var answer = await partition.Ask<SubmitOutcomes>(Submission(Registration(person, 0)), Patience);
            Assert.Null(Assert.Single(answer.Outcomes).Refusal);
        }
    }

    [Fact]
    public async Task After_overlapping_requests_the_next_waits_for_others_and_is_answered_when_the_partition_leaves()
    {
        var verifier = CreateTestProbe();
        var partition = await Start(settings with { BatchDelay = EndlessBatchDelay, Verifiers = verifier });
        var transaction = Registration(person, 0);
        var verified = await settings.Verifiers.Ask<TransactionsChecked>(new CheckTransactions([transaction]), Patience);
        var first = await SubmitUnverified();
        var second = await SubmitUnverified();
        // Requests are admitted in their order, so both are admitted together once the first is verified.
        second.Tell(verified);
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        first.Tell(verified);
        for (var i = 0; i < 2; i++) await ExpectMsgAsync<SubmitOutcomes>(Patience);

        (await SubmitUnverified()).Tell(verified);
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(300));
        partition.Tell(new LeavePartition(), TestActor);

        Assert.Null(Assert.Single((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes).Refusal);

        async Task<IActorRef> SubmitUnverified()
        {
            partition.Tell(Submission(transaction), TestActor);
            await verifier.ExpectMsgAsync<CheckTransactions>(Patience);
            return verifier.LastSender;
        }
    }
}
