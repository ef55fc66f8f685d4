using Vivim.Chain.Ledger;
using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain;

public sealed class EventWatchersTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly TemporaryFolder folder = new();
    private readonly SqliteChainStore store;
    private readonly TestChain chain;
    private readonly HeightSignal heights = new();
    private readonly FakeTimeProvider clock = new();
    private readonly Person ann = new("ann");
    private readonly Person bob = new("bob");
    private readonly EventWatchers watchers;

    public EventWatchersTests()
    {
        store = new SqliteChainStore(folder.PathOf("chain.db"));
        chain = new TestChain(chain: store);
        watchers = new EventWatchers(store, heights, clock);
    }

    public void Dispose()
    {
        store.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_block_wakes_every_stream_that_it_concerns_and_the_others_in_turns()
    {
        var idle = Enumerable.Range(0, EventWatchers.MaxIdleWakes + 1).Select(_ => Watch(bob, known: 0)).ToList();
        var concerned = Watch(ann, known: 0);

        Commit(ann.Register());
        await Task.WhenAll([concerned, .. idle[..^1]]).WaitAsync(Timeout);
        Assert.False(idle[^1].IsCompleted);

        Commit();
        await idle[^1].WaitAsync(Timeout);
        Assert.True(Watch(bob, known: 1).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_wait_ends_with_its_time_and_fails_when_the_node_stops()
    {
        var timed = Watch(ann, known: 0);
        clock.Advance(EventQuery.KeepAlive);
        await timed.WaitAsync(Timeout);

        var open = Watch(ann, known: 0);
        heights.Close(ErrorReason.NotReady.Because());

        await Assert.ThrowsAsync<CallRefusedException>(() => open.WaitAsync(Timeout));
        await Assert.ThrowsAsync<CallRefusedException>(() => Watch(ann, known: 0).WaitAsync(Timeout));
    }

    private Task Watch(Person person, ulong known) =>
        watchers.Wait(EventFilter.Involving(person.Did, []), known, EventQuery.KeepAlive, default);

    private void Commit(params TransactionEnvelope[] transactions)
    {
        chain.Commit(transactions);
        heights.Advance(chain.Ledger.Tip.Height);
    }
}
