using Vivim.Chain.BlockMakers;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Pool;

/// <summary>A pool that holds many blocks' worth of transactions.</summary>
public sealed class BacklogTests
{
    private const int BlockTransactions = 80;

    private readonly TestChain chain = new(new ChainParameters { MaxBlockTransactions = BlockTransactions });
    private readonly List<Person> people = [.. Enumerable.Range(0, 9).Select(i => new Person($"person {i}"))];
    private readonly PoolCore[] partitions;
    private int fetched;

    public BacklogTests()
    {
        chain.Commit([.. people.Select(person => person.Register())]);
        partitions = [.. Enumerable.Range(0, PoolPartitions.Count).Select(_ => CreatePartition())];
    }

    [Fact]
    public async Task A_block_maker_fetches_one_block_of_a_backlog()
    {
        foreach (var (i, partition) in partitions.Index()) Submit(partition, people[i], BlockTransactions);

        Assert.Equal(BlockTransactions, (await Collect()).Count);
        Assert.Equal(BlockTransactions, fetched);
    }

    [Fact]
    public async Task One_busy_partition_can_fill_a_block()
    {
        var waiting = Submit(partitions[3], people[0], 2 * BlockTransactions);

        Assert.Equal(waiting.Take(BlockTransactions), await Collect());
    }

    [Fact]
    public void Who_comes_last_with_one_transaction_gets_into_the_next_block()
    {
        foreach (var person in people[..8]) Submit(partitions[0], person, 40);
        var quiet = Submit(partitions[0], people[8], 1);

        Assert.Contains(quiet[0], partitions[0].Reap(BlockTransactions, 1 << 20, shares: PoolPartitions.Count));
    }

    [Fact]
    public async Task Only_a_sender_who_is_blocks_from_its_turn_is_answered_late()
    {
        var (heights, clock) = (new HeightSignal(), new FakeTimeProvider());
        var pressure = new BackPressure(() => chain.Ledger.Tip, new BlockCapacity(), heights, clock);
        Submit(partitions[0], people[0], (BackPressure.AllowedBlocks + 1) * BlockTransactions / PoolPartitions.Count);
        Submit(partitions[0], people[1], 1);

        var busy = WaitAs(people[0]);
        Assert.True(WaitAs(people[1]).IsCompletedSuccessfully);
        heights.Advance(1);
        Assert.False(await busy.EndsWithin(100));
        heights.Advance(2);
        await busy.WaitAsync(TimeSpan.FromSeconds(20));

        // The chain stands still now.
        var stalled = WaitAs(people[0]);
        clock.Advance(TimeSpan.FromSeconds(2));
        await stalled.WaitAsync(TimeSpan.FromSeconds(20));

        Task WaitAs(Person person) => pressure.Wait(partitions[0].CountAhead(person.Did), 250, TimeSpan.FromSeconds(2), default);
    }

    [Fact]
    public void A_block_shrinks_to_what_the_ledger_commits_in_time_and_grows_back()
    {
        var (capacity, parameters) = (new BlockCapacity(), new ChainParameters());
        Assert.Equal(20_000, capacity.GetTransactions(parameters));

        capacity.Observe(10_000, TimeSpan.FromSeconds(2));
        capacity.Observe(3, TimeSpan.FromSeconds(2));
        Assert.Equal(3_500, capacity.GetTransactions(parameters));
        capacity.Observe(3_000, TimeSpan.FromMinutes(1));
        Assert.Equal(BlockCapacity.MinTransactions, capacity.GetTransactions(parameters));

        for (var i = 0; i < 10; i++) capacity.Observe(BlockCapacity.MinTransactions, TimeSpan.FromMilliseconds(10));
        Assert.Equal(20_000, capacity.GetTransactions(parameters));
    }

    private PoolCore CreatePartition() => new(TestChain.ChainId, new PoolLimits(1_000, 1 << 20), PoolTip.Of(chain.Ledger));

    private List<TransactionEnvelope> Submit(PoolCore partition, Person person, int count)
    {
        var envelopes = Enumerable.Range(0, count).Select(nonce => person.Follow(people[0].Did, (ulong)nonce)).ToList();
        foreach (var transaction in envelopes.Select(TestChain.Decode))
        {
            Assert.True(partition.Admit(transaction, new SenderStates(chain.Ledger.State, chain.Ledger.Tip).Of(transaction)).Admit);
            partition.MarkDurable([transaction.Id], sequenceNr: 1);
        }

        return envelopes;
    }

    private async Task<List<TransactionEnvelope>> Collect()
    {
        var reaped = await PoolReaper.Collect(BlockTransactions, 1 << 20, reap =>
        {
            var found = partitions[reap.Partition].Reap(reap.MaxTransactions, reap.MaxBytes, shares: reap.Shares);
            fetched += found.Count;
            return Task.FromResult(new Reaped(found));
        });
        return [.. PoolReaper.Interleave(reaped)];
    }
}
