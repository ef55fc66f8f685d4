using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Pool;

public sealed class PoolFeeTests
{
    private readonly GovernedChain chain = new();
    private readonly PoolCore pool;

    public PoolFeeTests() =>
        pool = new PoolCore(TestChain.ChainId, new PoolLimits(1_000, 1 << 20), PoolTip.Of(chain.Chain.Ledger));

    [Fact]
    public void Higher_fees_come_first_but_never_before_an_earlier_nonce()
    {
        Submit(0, 0, 90);
        Submit(1, 1, 80);
        Submit(2, 7, 3);
        Submit(3, 5);

        Assert.Equal([7UL, 5, 3, 1, 80, 0, 90], Reap(100).Select(transaction => transaction.Fee));
    }

    [Fact]
    public void Fees_cannot_keep_free_transactions_out_of_a_block()
    {
        Submit(0, [.. Enumerable.Repeat(1UL, 200)]);
        var free = Submit(1, 0)[0];

        var reaped = Reap(40);

        Assert.Contains(reaped, transaction => transaction.Id == free.Id);
        Assert.Equal(40, chain.Chain.Assemble(reaped.Select(transaction => transaction.Envelope)).Transactions.Count);
    }

    [Fact]
    public void A_block_maker_gives_fees_half_of_its_bytes_and_keeps_the_order_of_the_rest()
    {
        var free = Submit(0, 0, 0);
        var paying = Submit(1, 1, 1, 1);

        var sorted = FeeOrder.Sort([.. free, .. paying], maxTransactions: 100, maxBytes: 5 * paying[1].Envelope.Size);

        Assert.Equal([paying[0], paying[1], free[0], free[1], paying[2]], sorted);
    }

    [Fact]
    public void A_pool_admits_only_what_the_balance_covers_together()
    {
        Submit(0, GovernedChain.Funds - 2);

        Assert.Equal(RefusalReason.BalanceTooLow, Admit(Sign(0, fee: 1, ahead: 1)).Refusal?.Reason);
        Assert.True(Admit(Sign(0, fee: 0, ahead: 1)).Admit);
    }

    [Fact]
    public void A_higher_minimum_fee_drops_what_pays_less()
    {
        var cheap = Submit(1, 9)[0];
        Submit(2, 10);

        chain.Enact(GovernedChain.Change("minFee", 10));
        chain.CommitUpTo(chain.Chain.NextHeight);
        pool.OnCommitted(PoolTip.Of(chain.Chain.Ledger), new Dictionary<Did, ulong>());

        var dropped = Assert.Single(pool.DropRuledOut());
        Assert.Equal((cheap.Id, RefusalReason.FeeTooLow), (dropped.TransactionId, dropped.Reason));
    }

    /// <summary>Gives the pool one transfer of a unit for each fee.</summary>
    private List<Transaction> Submit(int validator, params ulong[] fees)
    {
        var transactions = fees.Select((fee, ahead) => Sign(validator, fee, (ulong)ahead)).ToList();
        Assert.All(transactions, transaction => Assert.True(Admit(transaction).Admit));
        pool.MarkDurable(transactions.Select(transaction => transaction.Id), sequenceNr: validator + 1);
        return transactions;
    }

    private Transaction Sign(int validator, ulong fee, ulong ahead) =>
        TestChain.Decode(
            chain.Sign(chain.Validators[validator], GovernedChain.Transfer(chain.Validators[0].KeyDid, 1, fee), ahead));

    private Admission Admit(Transaction transaction) =>
        pool.Admit(transaction, new SenderStates(chain.Chain.Ledger.State, chain.Chain.Ledger.Tip).Of(transaction));

    private List<Transaction> Reap(int count) => [.. pool.Reap(count, maxBytes: 1 << 20).Select(TestChain.Decode)];
}
