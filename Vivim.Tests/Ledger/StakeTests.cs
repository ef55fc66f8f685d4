using Google.Protobuf;
using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class StakeTests
{
    [Fact]
    public void A_delegation_gives_power_from_the_next_election_on()
    {
        var chain = new StakedChain();
        var ann = chain.Fund("ann", 60 * Viv);

        chain.Expect("OK", ann, Delegate(chain.Validators[1], (50 * Viv) + 999_999));

        Assert.Equal([1UL, 1, 1, 1], chain.Powers);
        var elected = Assert.Single(chain.EndEpoch());
        Assert.Equal([100UL, 150, 100, 100], chain.Powers);
        Assert.Equal(6UL, elected.Detail?.Extra);
        Assert.Equal(4UL, chain.Chain.Ledger.Tip.Validators.TotalPower);
    }

    [Fact]
    public void An_epoch_in_which_nothing_happens_writes_nothing()
    {
        var chain = new StakedChain();
        chain.EndEpoch();

        for (var i = 0; i < 8; i++) Assert.Empty(chain.Chain.Commit().Changes);
    }

    [Fact]
    public void A_person_operates_a_key_only_with_its_consent_for_that_person()
    {
        var chain = new StakedChain();
        var ann = chain.Fund("ann", 300 * Viv);
        var node = TestChain.ValidatorOf(7);

        chain.Expect("NO_CONSENT", ann, Offer(node));
        chain.Expect("NO_CONSENT", ann, Consented(node.Did, SelfStake));
        chain.Expect("STAKE_TOO_LOW", ann, Consented(ann.Did, SelfStake - 1));
        chain.Expect("BALANCE_TOO_LOW", ann, Consented(ann.Did, 301 * Viv));
        chain.Expect("OK", ann, Consented(ann.Did, 120 * Viv));
        chain.Expect("CANDIDATE_EXISTS", ann, Consented(ann.Did, SelfStake));
        chain.EndEpoch();

        Assert.Equal(120UL, chain.GetPower(node));
        Assert.Equal(180 * Viv, chain.GetBalance(ann.Did));

        V1.TransactionBody Consented(Did person, ulong amount)
        {
            var body = Offer(node, amount);
            body.RegisterCandidate.Consent = ByteString.CopyFrom(
                KeyEndorsement.Operator.Sign(node.Key, person, TestChain.ChainId).Bytes);
            return body;
        }
    }

    [Fact]
    public void A_commission_rises_by_a_percent_in_an_epoch_and_only_by_its_operator()
    {
        var chain = new StakedChain();
        var own = chain.Validators[0];
        chain.EndEpoch();

        chain.Expect("NOT_THE_OPERATOR", chain.Validators[1], Set(1));
        chain.Expect("COMMISSION_TOO_HIGH", own, Set(10_001));
        chain.Expect("OK", own, Set(10_000));
        chain.Expect("COMMISSION_TOO_HIGH", own, Set(10_001));
        chain.Expect("OK", own, Set(20_000));
        chain.Expect("OK", own, Set(0));

        V1.TransactionBody Set(ulong ppm) =>
            new() { SetCommission = new() { Validator = $"{own.KeyDid}", CommissionPpm = ppm } };
    }

    [Fact]
    public void Stake_can_be_withdrawn_in_the_first_block_that_cannot_punish_its_last_vote()
    {
        var chain = new StakedChain(validators: 5);
        var leaver = chain.Validators[4];
        chain.Expect("NOTHING_TO_WITHDRAW", leaver, Withdraw());
        chain.Expect("NOT_ENOUGH_STAKE", leaver, Undelegate(leaver, SelfStake + 1));
        chain.Expect("OK", leaver, Undelegate(leaver));

        // It has left in the epoch that ends at 4, so it votes up to 5, which can be punished up to 15.
        chain.CommitUpTo(14);
        Assert.Equal(0UL, chain.GetPower(leaver));
        Assert.Null(chain.Chain.Ledger.EvidenceProblem(leaver.Equivocate(5)));
        chain.Expect("STILL_UNBONDING", leaver, Withdraw());
        Assert.Contains("more than 10 heights ago", chain.Chain.Ledger.EvidenceProblem(leaver.Equivocate(5)));
        chain.Expect("OK", leaver, Withdraw());

        Assert.Equal(Funds + SelfStake, chain.GetBalance(leaver.KeyDid));
    }

    [Fact]
    public void A_former_validator_can_still_send_the_tokens_that_it_has_withdrawn()
    {
        var chain = new StakedChain(validators: 5);
        var leaver = chain.Validators[4];
        chain.Expect("OK", leaver, Undelegate(leaver));
        chain.CommitUpTo(20);
        chain.Expect("OK", leaver, Withdraw());

        chain.Expect("OK", leaver, Transfer(chain.Validators[0].KeyDid, Viv));
        chain.Expect("OK", leaver, Offer(leaver));
        chain.Expect("SENDER_UNKNOWN", new Person("stranger"), Withdraw());
    }

    [Fact]
    public void Unbonding_also_waits_for_its_time()
    {
        var chain = new StakedChain(terms: StakeTerms with { UnbondingMs = 100_000 });
        var own = chain.Validators[0];
        var releaseMs = chain.Chain.NextTimeMs + 100_000;
        chain.Expect("OK", own, Undelegate(own, Viv));
        chain.CommitUpTo(20);

        chain.Chain.NextTimeMs = releaseMs - 1_000;
        chain.Expect("STILL_UNBONDING", own, Withdraw());
        chain.Expect("OK", own, Withdraw());
    }

    [Fact]
    public void A_longer_evidence_age_makes_no_old_vote_punishable_again()
    {
        var chain = new StakedChain();
        chain.CommitUpTo(20);

        var effective = chain.Enact(Change("maxEvidenceAge", 1_000)).EffectiveHeight;
        chain.CommitUpTo(effective + 20);

        Assert.NotNull(chain.Chain.Ledger.EvidenceProblem(chain.Validators[0].Equivocate(effective - 12)));
        Assert.Null(chain.Chain.Ledger.EvidenceProblem(chain.Validators[0].Equivocate(effective - 10)));
    }

    [Fact]
    public void A_pool_whose_operator_has_left_takes_no_delegation_and_only_fills_a_missing_seat()
    {
        var chain = new StakedChain();
        var ann = chain.Fund("ann", 60 * Viv);
        var validator = chain.Validators[1];
        chain.Expect("CANDIDATE_UNKNOWN", ann, Delegate(ann, Viv));
        chain.Expect("OK", ann, Delegate(validator, 50 * Viv));

        chain.Expect("OK", validator, Undelegate(validator));

        chain.Expect("POOL_CLOSED", ann, Delegate(validator, Viv));
        chain.EndEpoch();
        Assert.Equal([100UL, 50, 100, 100], chain.Powers);
        chain.Expect("OK", ann, Undelegate(validator));
        chain.EndEpoch();
        Assert.Equal([100UL, 1, 100, 100], chain.Powers);
        chain.Expect("OK", validator, Offer(validator, 150 * Viv));
        chain.EndEpoch();
        Assert.Equal([100UL, 150, 100, 100], chain.Powers);
    }

    [Fact]
    public void Candidates_are_underfunded_while_minSelfStake_is_higher_but_keep_the_power_of_their_stake()
    {
        var chain = new StakedChain(validators: 5);
        var id = chain.Queue(Change("minSelfStake", SelfStake + 1));
        chain.Expect("OK", chain.Validators[4], Undelegate(chain.Validators[4], Viv));

        chain.Advance(id);
        chain.EndEpoch();
        chain.EndEpoch();

        Assert.Equal([100UL, 100, 100, 100, 0], chain.Powers);
        chain.Expect("POOL_CLOSED", chain.Validators[0], Delegate(chain.Validators[1], Viv));
    }

    [Fact]
    public void Issuance_pays_commission_and_pool_and_gives_the_rest_to_the_treasury()
    {
        var chain = new StakedChain(
            terms: StakeTerms with { IssuancePpb = 9_999 }, votingPower: GenesisFile.ProofOfAuthority);
        foreach (var validator in chain.Validators)
        {
            chain.Expect("OK", validator, Offer(validator, commissionPpm: 100_000));
        }

        chain.Enact(Switch(V1.VotingPower.Stake));
        while (chain.System.Policy.Current != V1.VotingPower.Stake) chain.Chain.Commit();
        Assert.Equal(Funds, chain.Treasury);

        var rewards = chain.EndEpoch().Where(happened => happened.Type == LedgerEventType.RewardsIssued).ToList();

        // Of 49,995 units the treasury gets 4,999, and each validator a quarter of the rest.
        Assert.Equal(4, rewards.Count(reward => reward.Detail is { Amount: 11_249, Extra: 1_124 }));
        Assert.Equal(new SharePool(SelfStake + 10_125, SelfStake), chain.GetPool(chain.Validators[1]));
        Assert.Equal(Funds - SelfStake + 1_124, chain.GetBalance(chain.Validators[1].KeyDid));
        Assert.Equal(Funds + 4_999, chain.Treasury);
        chain.Expect("STAKE_TOO_LOW", chain.Validators[0], Delegate(chain.Validators[1], 1));
    }

    [SeededProperty]
    public void No_holder_gets_more_from_a_pool_than_it_has_brought(int seed)
    {
        var random = new Random(seed);
        var pool = new SharePool((ulong)random.NextInt64(1, 1L << 50), (ulong)random.NextInt64(1, 1L << 50));
        var amount = (ulong)random.NextInt64(1, 1L << random.Next(1, 12));
        var shares = (ulong)pool.GetShares(amount);

        var grown = pool.Add(amount, shares);

        Assert.InRange(grown.GetValue(shares), 0UL, amount);
        Assert.InRange(grown.GetValue(pool.Shares), pool.Tokens, grown.Tokens);
    }
}
