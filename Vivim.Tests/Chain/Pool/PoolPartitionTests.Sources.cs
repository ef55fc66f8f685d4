using Akka.Actor;
using Vivim.Chain.Pool;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.Pool;

// Transactions of other operators, and of single calls that share a message.
public sealed partial class PoolPartitionTests
{
    [Fact]
    public async Task A_pulled_transaction_reaches_a_block_without_the_journal()
    {
        var partition = await Start();
        FaultyJournal.Fault = JournalFault.Hold;
        var transaction = Registration(person, 0);

        Assert.Null(Assert.Single((await partition.Ask<SubmitOutcomes>(Pulled(transaction), Patience)).Outcomes).Refusal);

        Assert.Equal([transaction], (await partition.Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);
        FaultyJournal.Recover(Sys);
        await End(partition);
        Assert.Equal(PoolState.Unknown, await StateOf(await Start(), transaction));
    }

    [Fact]
    public async Task A_pulled_transaction_is_journalled_before_a_client_hears_that_it_is_durable()
    {
        var partition = await Start();
        var transaction = Registration(person, 0);
        await partition.Ask<SubmitOutcomes>(Pulled(transaction), Patience);
        FaultyJournal.Fault = JournalFault.Hold;

        partition.Tell(Submission(transaction), TestActor);
        partition.Tell(Submission(transaction), TestActor);
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        FaultyJournal.Recover(Sys);
        for (var i = 0; i < 2; i++) Assert.Null(Assert.Single((await ExpectMsgAsync<SubmitOutcomes>(Patience)).Outcomes).Refusal);

        await End(partition);
        Assert.Equal([transaction], (await (await Start()).Ask<Reaped>(new Reap(0, 10, 1 << 20), Patience)).Transactions);
    }

    [Fact]
    public async Task Calls_that_share_a_message_keep_their_own_shares_of_the_registrations()
    {
        var registrations = Enumerable.Range(0, 700).Select(_ =>
        {
            using var key = SigningKey.Generate();
            return Registration(key, 0);
        }).ToList();
        var partition = await Start();
        var outcomes = new List<SubmitOutcome>();

        foreach (var some in registrations.Chunk(100))
        {
            var shared = Submission(some) with
            {
                Origin = SubmitTransactions.SharedOrigin,
                Calls = [.. some.Select(one => new SubmitCall(one == registrations[^1] ? "192.0.2.2" : "192.0.2.1", ""))],
            };
            outcomes.AddRange((await partition.Ask<SubmitOutcomes>(shared, Patience)).Outcomes);
        }

        Assert.Equal(RefusalReason.RegistrationsLimited, outcomes[^2].Refusal?.Reason);
        Assert.Null(outcomes[^1].Refusal);
    }

    private static SubmitTransactions Pulled(TransactionEnvelope transaction) =>
        Submission(transaction) with { Origin = SubmitTransactions.PeerOrigin };
}
