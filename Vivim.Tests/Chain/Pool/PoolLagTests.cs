using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Chain.Consensus;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Pool;

public sealed class PoolLagTests
{
    private const ulong Expiry = 500;

    private readonly PoolCore core = new(PoolModel.ChainId, new PoolLimits(200, 200 * 1_024), TipBefore(1));

    [Fact]
    public void Limits_apply_only_from_the_height_of_the_admission()
    {
        var transaction = PoolModel.TransactionOf(0, 0, Expiry, 0);
        core.Recover(transaction, AccountRecord.Empty, sequenceNr: 1, nextHeight: 4);

        Assert.Empty(Reach(3, maxExpiryAhead: 100));
        Assert.Equal(4UL, core.GetJournalHeight(transaction.Id, ledgerHeight: 2));
        Assert.Equal(RefusalReason.ExpiryTooFar, Assert.Single(Reach(4, maxExpiryAhead: 100)).Reason);
    }

    [Fact]
    public void An_entry_without_a_height_waits_until_it_commits_or_expires()
    {
        var transaction = PoolModel.TransactionOf(0, 0, Expiry, 0);
        core.Recover(transaction, AccountRecord.Empty, sequenceNr: 1, nextHeight: 0);

        Assert.Empty(Reach(3, maxExpiryAhead: 100));
        Assert.Single(core.Reap(10, long.MaxValue));
        Reach(Expiry + 1);
        Assert.Equal(PoolState.Expired, core.Find(transaction.Id).State);
    }

    [Fact]
    public void Funds_are_judged_only_from_the_height_of_the_admission()
    {
        var chain = new GovernedChain();
        var payer = chain.Validators[0];
        var transfer = TestChain.Decode(chain.Sign(payer, GovernedChain.Transfer(payer.KeyDid, 1)));
        core.Recover(transfer, AccountRecord.Empty, sequenceNr: 1, nextHeight: 4);

        Reach(3);
        Assert.Empty(core.FundsInDoubt([payer.KeyDid]));
        Reach(4);
        Assert.Equal([transfer], core.FundsInDoubt([]));
    }

    [Fact]
    public void Nothing_gives_way_while_committed_transactions_may_be_taking_the_places()
    {
        for (var nonce = 1UL; nonce <= 210; nonce++)
        {
            core.Recover(PoolModel.TransactionOf(0, nonce, Expiry, 0), AccountRecord.Empty, (long)nonce, nextHeight: 4);
        }

        var newcomer = PoolModel.TransactionOf(1, 0, Expiry, 0);
        var sender = new SenderState(AccountRecord.Empty, TestValidator.Key(1), IsAuthority: false);

        Assert.Empty(core.EndRecovery());
        Assert.Contains("caught up with height 3", core.Admit(newcomer, sender).Refusal?.Message);
        Assert.Equal(210, core.Count);
        Reach(4);
        Assert.True(core.Admit(newcomer, sender).Admit);
        Assert.Equal(200, core.Count);
    }

    private static PoolTip TipBefore(ulong height, uint maxExpiryAhead = 1_000) =>
        new(TestChain.TermsAt(height, new() { MaxExpiryAhead = maxExpiryAhead }), 100, TestValidator.SetOf(1));

    private IReadOnlyList<DroppedTransaction> Reach(ulong nextHeight, uint maxExpiryAhead = 1_000)
    {
        core.OnCommitted(TipBefore(nextHeight, maxExpiryAhead), new Dictionary<Did, ulong>());
        return core.DropRuledOut();
    }
}
