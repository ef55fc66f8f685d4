using Akka.Actor;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Pool;
using Vivim.Protocol.Keys;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.BlockMakers;

[Collection(Collection)]
public sealed class BlockDeadlineTests() : ActorTests(validators: 2)
{
    private const int Waiting = BlockMaker.MinCandidates + 100;

    [Theory]
    [InlineData(0, BlockMaker.MinCandidates)]
    [InlineData(3_600, Waiting)]
    public async Task A_proposer_that_runs_out_of_time_proposes_a_smaller_block(int deadlineSeconds, int included)
    {
        var settings = new BlockMakerSettings(Ledger, TestActor, Patience) { StepDeadline = TimeSpan.FromSeconds(deadlineSeconds) };
        var maker = Sys.ActorOf(Props.Create(() => new BlockMaker(ValidatorKey.PublicKey, settings)));
        var waiting = Enumerable.Range(0, Waiting).Select(_ =>
        {
            using var key = SigningKey.Generate();
            return Registration(key, nonce: 0);
        }).ToList();

        var built = maker.Ask<BlockBuilt>(new BuildBlock(ValidatorKey.PublicKey, 1, 0, 5_000, []), Patience);
        for (var i = 0; i < PoolPartitions.Count; i++)
        {
            var reap = await ExpectMsgAsync<Reap>(Patience);
            LastSender.Tell(new Reaped(reap.Partition == 0 ? waiting : []));
        }

        Assert.Equal(waiting.Take(included), (await built).Block.Transactions);
    }

    [Fact]
    public async Task A_partition_that_always_answers_late_gets_into_a_later_block()
    {
        using var key = SigningKey.Generate();
        var late = Registration(key, nonce: 0);
        var settings = new BlockMakerSettings(Ledger, TestActor, TimeSpan.FromMilliseconds(1)) { LongestReapDeadline = Patience };
        var maker = Sys.ActorOf(Props.Create(() => new BlockMaker(ValidatorKey.PublicKey, settings)));
        var round = 0U;

        await Eventually.Async(async () =>
        {
            var built = maker.Ask<BlockBuilt>(new BuildBlock(ValidatorKey.PublicKey, 1, round++, 5_000, []), Patience);
            for (var i = 0; i < PoolPartitions.Count; i++)
            {
                var reap = await ExpectMsgAsync<Reap>(Patience);
                var answer = new Reaped(reap.Partition == 0 ? [late] : []);
                Sys.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(200), LastSender, answer, TestActor);
            }

            return (await built).Block.Transactions.Contains(late);
        });
    }
}
