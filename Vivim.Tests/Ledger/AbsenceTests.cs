using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Elections;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class AbsenceTests
{
    [Fact]
    public void A_newcomer_has_the_power_1_until_it_signs_and_the_idle_state_rests_meanwhile()
    {
        var chain = new StakedChain(validators: 1, rulesVersion: 4);
        var newcomer = chain.OfferAbsent(7, 900 * Viv);
        chain.CommitUpTo(4);
        while (chain.Chain.NextHeight <= 24) Assert.Empty(chain.Chain.Commit().Changes);
        Assert.Equal(1UL, chain.GetPower(newcomer));
        Assert.Equal([newcomer.Key.PublicKey], CappedValidators.Read(chain.State));

        chain.Chain.Absent.Clear();
        chain.EndEpoch();

        Assert.Equal(900UL, chain.GetPower(newcomer));
        Assert.Empty(CappedValidators.Read(chain.State));
    }

    [Fact]
    public void Absent_candidates_take_no_seat_from_a_signer_until_they_sign()
    {
        var chain = new StakedChain(validators: 5, terms: StakeTerms with { MaxValidators = 5 }, rulesVersion: 4);
        var rich = Enumerable.Range(0, 5).Select(i => chain.OfferAbsent(5 + i, 900 * Viv, operatorNumber: i)).ToList();
        chain.CommitUpTo(16);
        Assert.Equal([100UL, 100, 100, 100, 100], chain.Powers);
        Assert.Equal([1UL, 1, 1, 1, 1], rich.Select(chain.GetPower));

        chain.Chain.Absent.Clear();
        chain.EndEpoch();

        Assert.Equal([0UL, 0, 0, 0, 0], chain.Powers);
    }

    [Fact]
    public void The_only_signer_keeps_a_quorum_after_it_has_unbonded_everything()
    {
        var chain = new StakedChain(validators: 1, rulesVersion: 4);
        chain.OfferAbsent(7, 400 * Viv);
        chain.OfferAbsent(8, 400 * Viv);
        chain.Expect("OK", chain.Validators[0], Undelegate(chain.Validators[0]));

        chain.CommitUpTo(16);

        Assert.Equal([5UL], chain.Powers);
        Assert.Equal(7UL, chain.Chain.Ledger.Tip.Validators.TotalPower);
    }

    [Fact]
    public void A_key_without_a_node_loses_its_seat_with_its_stake()
    {
        var chain = new StakedChain(validators: 1, rulesVersion: 4);
        var spare = chain.OfferAbsent(7, SelfStake);
        chain.EndEpoch();
        chain.Expect("OK", chain.Validators[0], Undelegate(spare));

        chain.EndEpoch();

        Assert.Equal(0UL, chain.GetPower(spare));
    }

    [Fact]
    public void Every_switch_leaves_the_signer_a_quorum()
    {
        var chain = new StakedChain(validators: 1, votingPower: GenesisFile.ProofOfAuthority, rulesVersion: 4);
        var spare = chain.OfferAbsent(7, 800 * Viv);
        V1.VotingPower[] tour =
        [
            V1.VotingPower.Stake, V1.VotingPower.Reputation, V1.VotingPower.Authority,
            V1.VotingPower.Reputation, V1.VotingPower.Stake, V1.VotingPower.Authority,
        ];
        chain.Expect("OK", chain.Validators[0], Offer(chain.Validators[0]));

        foreach (var policy in tour)
        {
            chain.Enact(Switch(policy));
            chain.CommitUpTo(chain.Chain.NextHeight);
            chain.EndEpoch();
            Assert.Equal(policy, chain.System.Policy.Current);
            Assert.InRange(2 * chain.GetPower(spare), 2UL, chain.Powers[0] - 1);
        }
    }

    [Theory]
    [InlineData(4)]
    [InlineData(10)]
    [InlineData(25)]
    public void A_member_that_has_stopped_keeps_its_share_and_gains_nothing(ulong epochHeights)
    {
        var chain = new StakedChain(terms: StakeTerms with { EpochHeights = epochHeights }, rulesVersion: 4);
        var stopped = chain.Validators[3];
        chain.CommitUpTo((2 * epochHeights) - Math.Min(10, epochHeights) - 1);
        chain.Chain.Absent.Add(stopped.Key.PublicKey);
        chain.Chain.Commit();
        chain.Expect("OK", chain.Validators[0], Delegate(stopped, 900 * Viv));

        chain.EndEpoch();

        Assert.Equal([100UL, 100, 100, 100], chain.Powers);
    }

    [Theory]
    [InlineData(22, 26)]
    [InlineData(23, 30)]
    [InlineData(24, 30)]
    public void A_switch_from_authority_waits_for_two_more_certificates(ulong executedAt, ulong since)
    {
        var chain = new StakedChain(votingPower: GenesisFile.ProofOfAuthority, rulesVersion: 4);
        var id = chain.Queue(Switch(V1.VotingPower.Reputation));
        chain.CommitUpTo(executedAt - 1);
        chain.Advance(id);

        chain.CommitUpTo(28);

        Assert.Equal(new PolicyRecord(V1.VotingPower.Reputation, since), chain.System.Policy);
    }

    [Fact]
    public void Jailing_a_signer_between_elections_leaves_the_absent_below_a_third()
    {
        var chain = new StakedChain(validators: 5, rulesVersion: 4);
        chain.Expect("OK", chain.Validators[0], Delegate(chain.Validators[0], 500 * Viv));
        chain.Expect("OK", chain.Validators[1], Delegate(chain.Validators[1], 200 * Viv));
        chain.EndEpoch();
        chain.Chain.Absent.Add(chain.Validators[1].Key.PublicKey);
        chain.EndEpoch();

        chain.Punish(chain.Validators[0], height: 8);

        Assert.Equal([0UL, 149, 100, 100, 100], chain.Powers);
        Assert.Equal([chain.Validators[1].Key.PublicKey], CappedValidators.Read(chain.State));
    }

    [Fact]
    public void Evidence_does_not_remove_the_last_signer_from_among_absent_keys()
    {
        var chain = new StakedChain(validators: 1, terms: StakeTerms with { MaxValidators = 5 }, rulesVersion: 4);
        for (var i = 0; i < 4; i++) chain.OfferAbsent(5 + i, SelfStake);
        chain.CommitUpTo(12);
        Assert.Equal(5, chain.Chain.Ledger.Tip.Validators.Count);

        chain.Punish(chain.Validators[0], height: 12);
        chain.CommitUpTo(24);

        Assert.True(chain.Chain.Ledger.Tip.Validators.HasQuorumAmong([chain.Validators[0].Key.PublicKey]));
    }

    [Fact]
    public void The_first_block_of_version_4_can_hold_an_election()
    {
        var chain = new StakedChain(validators: 1);
        chain.Expect("OK", chain.Validators[0], new() { ActivateRules = new() { Version = 4, Height = 4 } });
        var spare = chain.OfferAbsent(7, 900 * Viv);

        chain.EndEpoch();

        Assert.Equal([100UL], chain.Powers);
        Assert.Equal(1UL, chain.GetPower(spare));
    }

    [Fact]
    public void A_node_that_restarts_before_each_block_computes_the_same_roots()
    {
        var original = Golden.StakeStories.MakeAbsence();
        var blocks = new MemoryChainStore();
        var values = new MemoryStateStore();

        foreach (var (block, certificate) in original.Stored())
        {
            var ledger = new NodeLedger(original.Genesis, blocks, values, Ed25519Scheme.Instance);
            Assert.Equal(block.Header.StateRoot, ledger.Tip.StateRoot);
            ledger.Commit(block, certificate, static _ => false);
        }
    }

    [Fact]
    public void The_signers_have_a_quorum_whatever_the_powers()
    {
        ulong[] powers = [1, 2, 3, 4, 5, 1_000, ValidatorSet.MaxTotalPower / 8];
        var keys = Enumerable.Range(0, 6).Select(i => TestChain.ValidatorOf(i).Key.PublicKey).ToList();
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var signers = keys.Take(random.Next(1, 6)).ToHashSet();
            var cap = new AbsenceCap(signers);

            var set = new ValidatorSet(cap.KeepBelowThird(cap.LimitGains(Draw(), new ValidatorSet(Draw()))));

            Assert.True(set.IsQuorum(set.SumPower(signers.Contains)));
        }

        List<Validator> Draw() => keys.ConvertAll(key => new Validator(key, powers[random.Next(powers.Length)]));
    }

    [Theory]
    [InlineData(3, 96_000, 100)]
    [InlineData(4, 96_000, 2_500)]
    [InlineData(4, 400, 100)]
    public void A_genesis_of_version_4_bonds_a_tenth_of_the_supply(uint rulesVersion, ulong treasury, ulong each)
    {
        var chain = new StakedChain(rulesVersion: rulesVersion);

        var stake = GenesisPolicy.GetStakePerPower(chain.Chain.Genesis, chain.Allocation with { Treasury = treasury * Viv });

        Assert.Equal(each * Viv, stake);
    }
}
