using Vivim.Actors.Sharding;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Workers;

/// <summary>When a validator, a pool partition or a block maker that answers has a fault.</summary>
public sealed class EntityHealthTests
{
    private static readonly Refusal Full = new(RefusalReason.PoolFull, "it is full");
    private static readonly ValidatorPosition Waiting = new(SignerRow.Initial, HasDecided: false, Unheard: []);

    private ChainTip tip = new TestChain(validators: TestChain.Validators(4)).Ledger.Tip;
    private ValidatorHealth validator;

    // The tip's rotation stays as it is, so every height is this key's turn.
    public EntityHealthTests() => validator = StartValidator(tip.Proposers.Proposer(0));

    private PublicKey Own => tip.Proposers.Proposer(0);

    [Fact]
    public void A_validator_that_signs_the_blocks_of_an_idle_chain_has_no_fault()
    {
        for (var i = 0; i < 10; i++)
        {
            Pass(seconds: 31);
            Assert.Null(validator.FindFault(Waiting));
            Commit(isCertified: true);
        }
    }

    [Fact]
    public void A_validator_that_signs_no_block_is_degraded_until_it_votes_for_one()
    {
        for (var i = 0; i < 100; i++) Commit(isCertified: false);
        Assert.Null(validator.FindFault(Waiting));
        Pass(seconds: 30);
        Commit(isCertified: false);
        AssertFault(EntityHealth.Degraded, "it has signed none of the last 101 blocks: others decide", validator.FindFault(Waiting));
        var restored = Waiting with { Row = SignerRow.ClosedAt(500) };
        AssertFault(EntityHealth.Degraded, "its signer row is at height 500", validator.FindFault(restored));

        // A distant validator votes, but the certificates have only the fastest.
        var vote = new Vote(VoteType.Prevote, tip.Height + 1, 0, tip.BlockId, Own, default);
        Commit(isCertified: false, row: SignerRow.Initial with { Votes = [vote] });
        Assert.Null(validator.FindFault(Waiting));
    }

    [Fact]
    public void A_validator_whose_proposals_are_never_decided_is_degraded()
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.Null(validator.FindFault(Waiting));
            Pass(seconds: 20);
            Commit(isCertified: true, round: 1);
        }

        AssertFault(EntityHealth.Degraded, "its last 3 turns to propose", validator.FindFault(Waiting));
        Commit(isCertified: true);
        Assert.Null(validator.FindFault(Waiting));
    }

    [Fact]
    public void A_stalled_validator_names_the_silent_ones_and_is_unhealthy_only_if_its_decision_is_lost()
    {
        List<PublicKey> silent = [.. tip.Validators.Keys.Where(key => key != Own).Take(2)];
        Pass(seconds: 61);

        AssertFault(
            EntityHealth.Degraded,
            $"no block for 61 s: it lacks a quorum, since it hears nothing from {Did.OfKey(silent[0])}, {Did.OfKey(silent[1])}",
            validator.FindFault(Waiting with { Unheard = silent }));
        AssertFault(EntityHealth.Degraded, "do not agree", validator.FindFault(Waiting with { Unheard = [silent[0]] }));
        AssertFault(EntityHealth.Unhealthy, "the ledger has not committed", validator.FindFault(Waiting with { HasDecided = true }));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_validator_that_catches_up_or_is_not_in_the_set_has_no_fault(bool isInSet, bool isCatchingUp)
    {
        using var stranger = SigningKey.Generate();
        validator = StartValidator(isInSet ? Own : stranger.PublicKey);
        for (var i = 0; i < 10; i++)
        {
            Pass(seconds: 100, isCatchingUp);
            Assert.Null(validator.FindFault(Waiting));
            Commit(isCertified: false, round: 1);
        }
    }

    [Fact]
    public void A_pool_that_stays_full_is_degraded_until_it_admits_a_new_transaction()
    {
        var pool = new PoolHealth();
        for (var second = 0; second < 30; second++) pool.Note(At(second), isNew: false, Full);
        Assert.Null(pool.FindFault(At(50)));
        pool.Note(At(50), isNew: false, Full);
        pool.Note(At(51), isNew: false, refusal: null);
        AssertFault(EntityHealth.Degraded, "it has turned away the last 31 submissions: it is full", pool.FindFault(At(51)));

        pool.Note(At(52), isNew: true, refusal: null);
        Assert.Null(pool.FindFault(At(52)));
    }

    [Fact]
    public void Invalid_transactions_and_old_failures_are_no_fault_of_a_pool()
    {
        var pool = new PoolHealth();
        for (var second = 0; second < 100; second++) pool.Note(At(second), isNew: false, new Refusal(RefusalReason.NonceGap, ""));
        Assert.Null(pool.FindFault(At(100)));

        foreach (var second in new[] { 100, 120, 140 }) pool.NoteFailure(At(second), "no ledger");
        AssertFault(EntityHealth.Degraded, "no ledger", pool.FindFault(At(200)));
        Assert.Null(pool.FindFault(At(201)));
        pool.NoteFailure(At(201), "no ledger");
        Assert.Null(pool.FindFault(At(201)));
    }

    [Fact]
    public void A_block_maker_is_degraded_by_three_late_blocks_in_a_row()
    {
        var maker = new BlockMakerHealth();
        var second = 0;
        foreach (var elapsed in new[] { 2, 2, 1, 2, 2, 3 })
        {
            Assert.Null(maker.FindFault(At(second)));
            second += 120;
            maker.Note(At(second), At(elapsed), limit: At(1), failure: null);
        }

        AssertFault(EntityHealth.Degraded, "it has missed its last 3 rounds: the last block took 3", maker.FindFault(At(second)));
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);

    private static void AssertFault(EntityHealth status, string part, EntityFault? fault)
    {
        Assert.Equal(status, fault?.Health);
        Assert.Contains(part, fault?.Cause, StringComparison.Ordinal);
    }

    private ValidatorHealth StartValidator(PublicKey key)
    {
        var health = new ValidatorHealth(key);
        health.Commit(tip, SignerRow.Initial);
        return health;
    }

    private void Pass(int seconds, bool isCatchingUp = false)
    {
        for (var i = 0; i < At(seconds) / ValidatorCore.TickInterval; i++) validator.Tick(isCatchingUp);
    }

    private void Commit(bool isCertified, uint round = 0, SignerRow? row = null)
    {
        var own = new CommitSignature((ushort)tip.Validators.IndexOf(Own), default);
        var certificate = new CommitCertificate(tip.Height + 1, round, tip.BlockId, isCertified ? [own] : []);
        tip = tip with { Height = tip.Height + 1, Certificate = certificate };
        validator.Commit(tip, row ?? SignerRow.Initial);
    }
}
