using Vivim.Protocol.Genesis;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chains of stake, elections and slashing. Odd amounts pin the rounding.</summary>
internal static class StakeStories
{
    private static readonly Person First = TestChain.ValidatorOf(0);

    /// <summary>A person runs a candidate, earns with it, and leaves.</summary>
    public static TestChain MakeStake()
    {
        var chain = new StakedChain(terms: StakeTerms with { IssuancePpb = 9_999, MaxValidators = 4 });
        var ann = chain.Fund("ann", 300 * Viv);
        var node = TestChain.ValidatorOf(7);
        chain.Expect("CANDIDATE_UNKNOWN", First, Delegate(node, Viv));
        chain.Expect("NO_CONSENT", ann, Offer(node));
        chain.Expect("STAKE_TOO_LOW", ann, OfferFor(ann, node, SelfStake - 1));
        chain.Expect("COMMISSION_TOO_HIGH", ann, OfferFor(ann, node, SelfStake, commissionPpm: 200_001));
        chain.Expect("OK", ann, OfferFor(ann, node, SelfStake, commissionPpm: 200_000));
        chain.Expect("CANDIDATE_EXISTS", ann, OfferFor(ann, node, SelfStake));
        chain.Expect("OK", First, Delegate(node, (50 * Viv) + 999_999));

        chain.Expect("COMMISSION_TOO_HIGH", First, SetCommission(First, 10_001));
        chain.Expect("OK", First, SetCommission(First, 10_000));
        chain.Expect("COMMISSION_TOO_HIGH", First, SetCommission(First, 10_001));
        chain.Expect("NOT_THE_OPERATOR", ann, SetCommission(First, 1));
        chain.Expect("ELECTED_BY_STAKE", node, new() { ProposeValidatorChange = new() { Validator = $"{node.KeyDid}" } });
        chain.Expect("OK", ann, Delegate(node, 7_777_777));

        chain.Expect("NOTHING_TO_WITHDRAW", ann, Withdraw());
        chain.Expect("NOT_ENOUGH_STAKE", ann, Undelegate(node, 2 * SelfStake));
        chain.Expect("OK", ann, Undelegate(node, 3_333_333));
        chain.Expect("OK", ann, Undelegate(node));
        chain.Expect("POOL_CLOSED", First, Delegate(node, Viv));
        chain.CommitUpTo(30);
        chain.Expect("STILL_UNBONDING", ann, Withdraw());
        chain.Expect("OK", ann, Withdraw());
        return chain.Chain;
    }

    /// <summary>The voting power goes from authority to stake, at the second attempt, and on to reputation.</summary>
    public static TestChain MakeElections()
    {
        var chain = new StakedChain(validators: 5, votingPower: GenesisFile.ProofOfAuthority);
        chain.Expect("TOO_FEW_CANDIDATES", First, Submit(Switch(V1.VotingPower.Stake)));
        foreach (var validator in chain.Validators.Take(4)) chain.Expect("OK", validator, Offer(validator));
        chain.Enact(Switch(V1.VotingPower.Stake, height: 18));
        chain.Expect("OK", First, Undelegate(First));
        chain.CommitUpTo(20);
        Assert.Equal(V1.VotingPower.Authority, chain.System.Policy.Current);

        chain.Expect("OK", First, Offer(First));
        chain.Expect("OK", chain.Validators[4], Offer(chain.Validators[4], 123 * Viv));
        chain.Enact(Switch(V1.VotingPower.Stake));
        var absent = chain.Validators[3];
        chain.CommitBusy(36, absent);
        chain.Expect("OK", absent, Unjail(absent));
        chain.EndEpoch();
        chain.EndEpoch();

        chain.Enact(Switch(V1.VotingPower.Reputation));
        chain.CommitBusy(16, absent: chain.Validators[1]);
        chain.Punish(chain.Validators[2], chain.Chain.NextHeight);
        chain.EndEpoch();
        Assert.Equal(V1.VotingPower.Reputation, chain.System.Policy.Current);
        return chain.Chain;
    }

    /// <summary>Conduct grows and decays over three samples, and a double signature then lowers the cap of all.</summary>
    public static TestChain MakeReputation()
    {
        var chain = new StakedChain(terms: StakeTerms with { EpochHeights = 21 }, votingPower: GenesisFile.Reputation);
        chain.CommitBusy(50);
        chain.CommitBusy(13, absent: chain.Validators[1]);
        chain.Punish(chain.Validators[2], chain.Chain.NextHeight);
        chain.EndEpoch();
        return chain.Chain;
    }

    /// <summary>A slash is refunded, another is forfeited, and a double signature ends the validator.</summary>
    public static TestChain MakeSlashing()
    {
        var chain = new StakedChain(validators: 5, terms: StakeTerms with { UnbondingMs = 1_000_000 });
        var target = chain.Validators[4];
        var ann = chain.Fund("ann", 50 * Viv);
        chain.Expect("OK", ann, Delegate(target, (33 * Viv) + 7));
        var slash = chain.Queue(Slash(target, 123_457));
        chain.Expect("OK", ann, Undelegate(target, 11 * Viv));
        chain.Advance(slash);
        chain.Expect("SLASH_PENDING", target, Unjail(target));
        var appeal = chain.Propose(Appeal(slash));
        chain.Vote(appeal, "yyyy-");
        chain.Advance(appeal);
        chain.Advance(appeal);
        chain.Expect("SLASH_UNKNOWN", ann, Submit(Appeal(slash)));
        chain.EndEpoch();
        chain.EndEpoch();

        var graceMs = chain.Enact(Slash(target, 200_000)).GraceMs;
        chain.Chain.NextTimeMs += graceMs;
        chain.EndEpoch();
        chain.Expect("OK", target, Unjail(target));
        chain.Expect("NOT_JAILED", target, Unjail(target));

        chain.Expect("OK", ann, Undelegate(target));
        chain.Punish(target, chain.Chain.NextHeight - 9);
        chain.Expect("TOMBSTONED", target, Unjail(target));
        chain.Chain.NextTimeMs += 1_000_000;
        chain.Expect("OK", ann, Withdraw());
        return chain.Chain;
    }

    /// <summary>Two candidates have no node. One gets it later, and the other stays absent through two switches.</summary>
    public static TestChain MakeAbsence()
    {
        var chain = new StakedChain(validators: 1, rulesVersion: 4);
        var late = chain.OfferAbsent(7, 300 * Viv);
        chain.OfferAbsent(8, 400 * Viv);
        chain.CommitUpTo(8);
        chain.Enact(Switch(V1.VotingPower.Reputation));
        chain.EndEpoch();
        chain.Enact(Switch(V1.VotingPower.Stake));
        chain.EndEpoch();
        chain.Chain.Absent.Remove(late.Key.PublicKey);
        chain.EndEpoch();
        Assert.Equal(300UL, chain.GetPower(late));
        return chain.Chain;
    }

    /// <summary>A person holds stake in as many pools as one may, and a pool is slashed to nothing.</summary>
    public static TestChain MakePools()
    {
        var terms = StakeTerms with { EpochHeights = 100, MinSelfStake = Viv, EquivocationSlashPpm = 1_000_000 };
        var chain = new StakedChain(terms: terms);
        var ann = chain.Fund("ann", 20 * Viv);
        var offers = Enumerable.Range(0, 16)
            .Select(i => chain.Sign(ann, OfferFor(ann, new Person($"node {i}"), Viv), ahead: (ulong)i));
        chain.Chain.Commit([.. offers]);
        chain.Expect("TOO_MANY_DELEGATIONS", ann, Delegate(First, Viv));

        var offender = chain.Validators[3];
        chain.Expect("OK", First, Delegate(offender, Viv));
        chain.Punish(offender, height: 1);
        chain.Expect("POOL_EMPTY", First, Undelegate(offender, 1));
        chain.Expect("OK", First, Undelegate(offender));
        return chain.Chain;
    }

    private static V1.TransactionBody SetCommission(Person validator, ulong ppm) =>
        new() { SetCommission = new() { Validator = $"{validator.KeyDid}", CommissionPpm = ppm } };
}
