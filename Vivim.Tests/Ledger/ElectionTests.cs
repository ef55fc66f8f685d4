using Vivim.Ledger.Execution.Elections;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class ElectionTests
{
    [Fact]
    public void A_switch_needs_candidates_and_waits_for_the_first_election_that_reaches_its_height()
    {
        var chain = new StakedChain(votingPower: GenesisFile.ProofOfAuthority);
        var first = chain.Validators[0];
        chain.Expect("CHANGE_IMPOSSIBLE", first, Submit(Switch(V1.VotingPower.Authority)));
        chain.Expect("TOO_FEW_CANDIDATES", first, Submit(Switch(V1.VotingPower.Stake)));
        foreach (var validator in chain.Validators) chain.Expect("OK", validator, Offer(validator));

        chain.Enact(Switch(V1.VotingPower.Stake, height: 27));
        chain.CommitUpTo(27);
        Assert.Equal([1UL, 1, 1, 1], chain.Powers);
        chain.Chain.Commit();

        Assert.Equal(new PolicyRecord(V1.VotingPower.Stake, SinceHeight: 30), chain.System.Policy);
        Assert.Equal([100UL, 100, 100, 100], chain.Powers);
        var change = new V1.ProposeValidatorChange { Validator = $"{first.KeyDid}", Power = 5 };
        chain.Expect("ELECTED_BY_STAKE", first, new() { ProposeValidatorChange = change });
    }

    [Fact]
    public void A_switch_is_dropped_if_its_candidates_have_left_by_then()
    {
        var chain = new StakedChain(votingPower: GenesisFile.ProofOfAuthority);
        foreach (var validator in chain.Validators) chain.Expect("OK", validator, Offer(validator));
        chain.Enact(Switch(V1.VotingPower.Stake, height: 26));

        chain.Expect("OK", chain.Validators[0], Undelegate(chain.Validators[0]));
        chain.CommitUpTo(23);

        Assert.Equal(LedgerEventType.SwitchDropped, Assert.Single(chain.EndEpoch()).Type);
        Assert.Equal(PolicyRecord.Authority, chain.System.Policy);
    }

    [Fact]
    public void Stake_elects_the_largest_pools()
    {
        var chain = new StakedChain(validators: 6, terms: StakeTerms with { MaxValidators = 4 });
        foreach (var validator in chain.Validators.Skip(2)) chain.Expect("OK", validator, Delegate(validator, 1));

        chain.EndEpoch();

        Assert.Equal([0UL, 0, 100, 100, 100, 100], chain.Powers);
    }

    [Theory]
    [InlineData(4, 100)]
    [InlineData(5, 0)]
    public void An_absent_validator_is_jailed_without_a_slash_unless_fewer_than_four_would_be_left(
        int validators, ulong power)
    {
        var chain = new StakedChain(validators);
        var absent = chain.Validators[3];

        chain.CommitBusy(20, absent);
        Assert.Equal(100UL, chain.GetPower(absent));
        chain.CommitBusy(4, absent);

        Assert.Equal(power, chain.GetPower(absent));
        Assert.Equal(SelfStake, chain.GetPool(absent).Tokens);
        chain.Expect(power == 0 ? "OK" : "NOT_JAILED", absent, Unjail(absent));
        chain.EndEpoch();
        Assert.Equal(100UL, chain.GetPower(absent));
    }

    [Fact]
    public void Full_service_gives_a_power_of_51_after_14_samples_and_a_double_signature_takes_it_away()
    {
        var chain = new StakedChain(terms: StakeTerms with { EpochHeights = 21 }, votingPower: GenesisFile.Reputation);

        chain.CommitBusy(14 * 21);
        Assert.Equal([51UL, 51, 51, 51], chain.Powers);
        chain.CommitBusy(21, absent: chain.Validators[1]);
        Assert.Equal([54UL, 49, 54, 54], chain.Powers);

        chain.Punish(chain.Validators[2], chain.Chain.NextHeight);
        chain.EndEpoch();

        // The cap keeps each of the others below a third.
        Assert.Equal([49UL, 49, 1, 49], chain.Powers);
        chain.CommitBusy(2 * 21);
        Assert.Equal(1UL, chain.Powers[2]);
    }

    [Theory]
    [InlineData(new ulong[] { 5, 4, 3, 2, 1 }, new ulong[] { 4, 4, 3, 2, 1 })]
    [InlineData(new ulong[] { 100, 100, 1, 1 }, new ulong[] { 1, 1, 1, 1 })]
    [InlineData(new ulong[] { 100, 1, 1 }, new ulong[] { 100, 1, 1 })]
    public void No_validator_of_four_or_more_gets_a_third_of_the_power_by_reputation(ulong[] powers, ulong[] capped)
    {
        var validators = powers.Select((power, i) => new Validator(TestChain.ValidatorOf(i).Key.PublicKey, power));

        Assert.Equal(capped, ReputationPolicy.Cap([.. validators]).Select(validator => validator.Power));
    }

    [Fact]
    public void A_genesis_by_stake_needs_tokens_and_a_treasury_that_holds_the_first_stakes()
    {
        var genesis = new StakedChain().Chain.Genesis;
        var poor = genesis with { Tokens = genesis.Tokens! with { Treasury = (4 * SelfStake) - 1 } };

        Assert.Equal(genesis.Hash, GenesisFile.FromJson(genesis.ToJson()).Hash);
        Assert.Contains("first stakes, 400 VIV", Refuse(poor));
        Assert.Contains("needs tokens", Refuse(genesis with { Tokens = null }));

        static string Refuse(GenesisFile wrong) =>
            Assert.Throws<InvalidDataException>(() => GenesisFile.FromJson(wrong.ToJson())).Message;
    }
}
