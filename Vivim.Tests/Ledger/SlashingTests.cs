using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class SlashingTests
{
    [Fact]
    public void A_double_signature_is_punished_once_also_in_the_stake_that_is_unbonding()
    {
        var chain = new StakedChain(validators: 5);
        var offender = chain.Validators[4];
        var early = chain.Validators[1];
        var late = chain.Validators[2];
        chain.Expect("OK", early, Delegate(offender, 40 * Viv));
        chain.Expect("OK", late, Delegate(offender, 60 * Viv));
        chain.Expect("OK", early, Undelegate(offender));
        chain.CommitUpTo(6);
        chain.Expect("OK", late, Undelegate(offender));
        chain.CommitUpTo(15);
        var treasury = chain.Treasury;

        // No evidence reaches the early one's votes any more. A later offence must not shield the late one's stake.
        var slashed = chain.Punish(offender, height: 15)
            .Events.Single(happened => happened.Type == LedgerEventType.Slashed);

        Assert.Equal(8 * Viv, slashed.Detail?.Amount);
        Assert.Equal(0UL, chain.GetPower(offender));
        Assert.Equal("it has been committed before", chain.Chain.Ledger.EvidenceProblem(offender.Equivocate(15)));
        Assert.Equal([LedgerEventType.EquivocationProven], chain.Punish(offender, height: 8).Events.Select(e => e.Type));
        Assert.Equal(treasury + (8 * Viv), chain.Treasury);
        chain.Expect("TOMBSTONED", offender, Unjail(offender));
        chain.Expect("TOMBSTONED", early, Delegate(offender, Viv));
        chain.CommitUpTo(20);
        chain.Expect("OK", early, Withdraw());
        chain.Expect("OK", late, Withdraw());
        Assert.Equal(Funds, chain.GetBalance(early.KeyDid));
        Assert.Equal(Funds - (3 * Viv), chain.GetBalance(late.KeyDid));
    }

    [Fact]
    public void Stake_that_has_left_in_the_epoch_before_still_answers_for_the_first_height_of_the_next()
    {
        var chain = new StakedChain(validators: 5);
        var offender = chain.Validators[4];
        chain.Expect("OK", offender, Undelegate(offender));
        chain.CommitUpTo(14);

        chain.Punish(offender, height: 5);

        chain.Expect("OK", offender, Withdraw());
        Assert.Equal(Funds + (95 * Viv), chain.GetBalance(offender.KeyDid));
        chain.Expect("TOMBSTONED", offender, Offer(offender));
    }

    [Fact]
    public void A_pool_that_is_slashed_to_nothing_says_so_and_lets_its_holders_go()
    {
        var chain = new StakedChain(terms: StakeTerms with { EquivocationSlashPpm = 1_000_000 });
        var offender = chain.Validators[3];
        var ann = chain.Fund("ann", 20 * Viv);
        chain.Expect("OK", ann, Delegate(offender, 10 * Viv));
        chain.Expect("OK", ann, Undelegate(offender, Viv));

        chain.Punish(offender, height: 1);

        chain.Expect("POOL_EMPTY", ann, Delegate(offender, Viv));
        chain.Expect("POOL_EMPTY", ann, Undelegate(offender, 1));
        chain.Expect("OK", ann, Undelegate(offender));
        chain.CommitUpTo(20);
        chain.Expect("OK", ann, Withdraw());
        Assert.Equal(10 * Viv, chain.GetBalance(ann.Did));
        Assert.Null(chain.State.Get(StakeKey.Holdings(ann.Did)));
        Assert.Equal([100UL, 100, 100, 1], chain.Powers);
    }

    [Fact]
    public void A_slash_by_proposal_reaches_those_who_fled_and_an_appeal_returns_every_unit()
    {
        var chain = new StakedChain(validators: 5, terms: StakeTerms with { UnbondingMs = 1_000_000 });
        var target = chain.Validators[4];
        var ann = chain.Fund("ann", 50 * Viv);
        chain.Expect("OK", ann, Delegate(target, (33 * Viv) + 7));
        var slash = chain.Queue(Slash(target, 123_457));
        chain.Expect("OK", ann, Undelegate(target));
        var treasury = chain.Treasury;

        Assert.Equal(V1.ProposalStage.Executed, chain.Advance(slash));

        Assert.Equal(12_345_700UL + 4_074_081, Escrow.Read(chain.State, target.Key.PublicKey)?.Amount);
        Assert.Equal(0UL, chain.GetPower(target));
        chain.Expect("SLASH_PENDING", target, Unjail(target));
        chain.Expect("SLASH_PENDING", ann, Delegate(target, Viv));
        chain.Expect("SLASH_PENDING", ann, Submit(Slash(target, 1)));

        // The appeal is proposed in time, and keeps the escrow beyond its end.
        chain.Chain.NextTimeMs += 150_000;
        var appeal = chain.Propose(Appeal(slash));
        chain.Vote(appeal, "yyyy-");
        chain.Advance(appeal);
        chain.EndEpoch();
        Assert.Equal(V1.ProposalStage.Executed, chain.Advance(appeal));

        chain.EndEpoch();
        Assert.Equal(100UL, chain.GetPower(target));
        chain.Chain.NextTimeMs += 1_000_000;
        chain.Expect("OK", ann, Withdraw());
        Assert.Equal(50 * Viv, chain.GetBalance(ann.Did));
        Assert.Equal(treasury, chain.Treasury);
        chain.Expect("SLASH_UNKNOWN", ann, Submit(Appeal(slash)));
    }

    [Fact]
    public void Without_an_appeal_the_escrow_goes_to_the_treasury_and_the_validator_may_return()
    {
        var chain = new StakedChain();
        var target = chain.Validators[3];
        var treasury = chain.Treasury;
        var slash = chain.Enact(Slash(target, 200_000));
        chain.EndEpoch();
        Assert.Equal(treasury, chain.Treasury);
        Assert.Equal(1UL, chain.GetPower(target));

        chain.Chain.NextTimeMs += slash.GraceMs;
        chain.Expect("SLASH_UNKNOWN", target, Submit(Appeal(slash.Id)));
        chain.EndEpoch();

        Assert.Equal(treasury + (20 * Viv), chain.Treasury);
        chain.Expect("NOT_THE_OPERATOR", chain.Validators[0], Unjail(target));
        chain.Expect("OK", target, Unjail(target));
        chain.Expect("NOT_JAILED", target, Unjail(target));
        chain.EndEpoch();
        Assert.Equal(80UL, chain.GetPower(target));
    }

    [Fact]
    public void A_slash_needs_a_known_target_a_bounded_share_and_a_supermajority()
    {
        var chain = new StakedChain();
        var proposer = chain.Validators[0];
        var expedited = Slash(chain.Validators[3], 1);
        expedited.Expedited = true;

        chain.Expect("CANDIDATE_UNKNOWN", proposer, Submit(Slash(new Person("nobody"), 1)));
        chain.Expect("MALFORMED", proposer, Submit(Slash(chain.Validators[3], 200_001)));
        chain.Expect("MALFORMED", proposer, Submit(expedited));
        var id = chain.Propose(Slash(chain.Validators[3], 1));
        chain.Vote(id, "yy--");
        Assert.Equal(V1.ProposalStage.Rejected, chain.Advance(id));
    }
}
