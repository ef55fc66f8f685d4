using Vivim.Chain.Branches;
using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Pool;

/// <summary>What a pool gives a miner whose branch has blocks that are not final.</summary>
public sealed class MinedPoolTests
{
    private readonly MinedChain chain = new();
    private readonly Person ann = new("ann");
    private readonly PoolCore pool;
    private readonly List<TransactionEnvelope> follows;

    public MinedPoolTests()
    {
        chain.Execute(ann.Register());
        pool = new PoolCore(TestChain.ChainId, new PoolLimits(100, 1 << 20), PoolTip.Of(chain.Ledger));
        follows =
            [.. Enumerable.Range(0, 3).Select(nonce => ann.Follow(new Person($"{nonce}").Did, (ulong)nonce, expiry: 5))];
        foreach (var transaction in follows.Select(TestChain.Decode)) Admit(transaction);
    }

    [Fact]
    public void It_leaves_out_what_the_branch_has_and_offers_it_again_on_another()
    {
        Assert.Equal(follows[2..], Reap([follows[0]], [follows[1]]));
        Assert.Equal(follows, Reap([], []));
    }

    [Fact]
    public void What_the_branch_will_skip_does_not_count()
    {
        Assert.Equal(follows, Reap([follows[0] with { Signature = follows[1].Signature }]));
        Assert.Equal(follows, Reap([follows[1], follows[2]]));
        Assert.Equal(follows[1..], Reap([follows[1]], [follows[0]]));
    }

    [Fact]
    public void A_sender_that_has_had_its_turn_on_the_branch_comes_after_the_others()
    {
        var registration = new Person("bob").Register(expiry: 5);
        Admit(TestChain.Decode(registration));

        Assert.Equal([.. follows, registration], Reap());
        Assert.Equal([registration, follows[1], follows[2]], Reap([follows[0]]));
    }

    [Fact]
    public void Nothing_is_offered_that_expires_before_the_next_block()
    {
        Assert.Equal(follows, Reap([], [], []));
        Assert.Empty(Reap([], [], [], []));
    }

    private void Admit(Transaction transaction)
    {
        var sender = new SenderStates(chain.Ledger.State, chain.Ledger.Tip).Of(transaction);
        Assert.True(pool.Admit(transaction, sender).Admit);
        pool.MarkDurable([transaction.Id], sequenceNr: 1);
    }

    private IReadOnlyList<TransactionEnvelope> Reap(params TransactionEnvelope[][] blocks)
    {
        var tip = chain.Ledger.Tip;
        var branch = blocks.Select((transactions, i) =>
            new BranchBlock(chain.Head with { Height = tip.Height + (ulong)i + 1 }, chain.Prepare(transactions)));
        return pool.Reap(100, long.MaxValue, new BranchView(tip, [.. branch]));
    }
}
