using Akka.Actor;
using Akka.Event;
using Vivim.Chain.Ledger;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Actors;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain;

[Collection(Collection)]
public sealed class LedgerActorTests : ActorTests
{
    [Fact]
    public async Task A_large_block_is_valid_only_if_all_its_signatures_are()
    {
        var envelopes = Enumerable.Range(0, 100).Select(_ =>
        {
            using var key = SigningKey.Generate();
            return Registration(key, 0);
        }).ToList();
        Assert.Null(await Judge(envelopes));
        envelopes[70] = envelopes[70] with { Signature = envelopes[0].Signature };
        Assert.Equal("transaction 70 has a signature that does not verify", await Judge(envelopes));
    }

    [Fact]
    public async Task Blocks_wait_while_the_disk_is_a_flush_behind()
    {
        var source = new TestChain();
        for (var i = 0; i < 3; i++) source.Commit();
        using var writes = new SemaphoreSlim(0);
        var values = new MemoryStateStore { BeforeWrite = () => writes.Wait(Patience) };
        var ledger = new TestChain(values: values).Ledger;
        var props = Props.Create(() => new LedgerActor(ledger, Verified, 0, 1)).WithDispatcher(LedgerActor.Dispatcher);
        var flushingEachHeight = Sys.ActorOf(props);
        var flushes = CreateTestProbe();
        Sys.EventStream.Subscribe<StateFlushed>(flushes);

        foreach (var (block, certificate) in source.Stored()) flushingEachHeight.Tell(new CommitBlock(block, certificate));
        await ExpectMsgAsync<BlockCommitted>(Patience);
        await ExpectMsgAsync<BlockCommitted>(Patience);
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(200));

        writes.Release();
        Assert.Equal(3UL, (await ExpectMsgAsync<BlockCommitted>(Patience)).Tip.Height);
        writes.Release(2);
        for (var height = 1UL; height <= 3; height++) await flushes.ExpectMsgAsync(new StateFlushed(height) { ClosedSlot = height }, Patience);
    }

    private async Task<string?> Judge(List<TransactionEnvelope> envelopes)
    {
        var candidates = envelopes.ConvertAll(envelope => Transaction.TryDecode(envelope, out var one, out _) ? one : null!);
        return await Ledger.Judge(await Ledger.Read(l => l.Assemble(candidates, [], 0, l.Tip.TimeMs + 1, ValidatorKey.PublicKey)));
    }
}
