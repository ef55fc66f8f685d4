using Vivim.Ledger.Execution.Governance;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using Stage = Vivim.Protocol.V1.ProposalStage;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class ProposalTests
{
    private static readonly Person Proposer = TestChain.ValidatorOf(0);
    private static readonly Person Ann = new("ann");
    private static readonly V1.SubmitProposal Quota = Change("quotaActions", 500);

    private readonly GovernedChain chain = new();

    [Fact]
    public void A_change_needs_the_whole_voting_and_the_whole_timelock_and_runs_once()
    {
        var id = chain.Propose(Quota);
        chain.Vote(id, "yyyy");
        Assert.Equal(Funds - Viv, chain.GetBalance(Proposer.KeyDid));

        chain.Chain.NextTimeMs = chain.GetProposal(id).VotingEndMs - 1;
        Assert.Equal("TOO_EARLY", chain.Execute(id));
        Assert.Equal("VOTING_OVER", chain.Vote(Proposer, id, V1.VoteChoice.No));
        Assert.Equal(Stage.Queued, chain.Advance(id));
        chain.Chain.NextTimeMs = chain.GetProposal(id).ClosedMs + (long)Terms.TimelockMs - 1;
        Assert.Equal("TOO_EARLY", chain.Execute(id));
        Assert.Equal(Stage.Executed, chain.Advance(id));

        Assert.Equal(TestChain.Parameters.QuotaActions, chain.System.Parameters.QuotaActions);
        Assert.Equal("PROPOSAL_ENDED", chain.Execute(id));
        Assert.Equal(
            (500U, chain.Chain.NextHeight), (chain.System.Parameters.QuotaActions, chain.GetProposal(id).EffectiveHeight));
        Assert.Equal(Funds, chain.GetBalance(Proposer.KeyDid));
        Assert.Equal("PROPOSAL_UNKNOWN", chain.Execute(id + 1));
    }

    [Theory]
    [InlineData("quotaActions", "y---", Stage.NoQuorum)]
    [InlineData("quotaActions", "ya--", Stage.Queued)]
    [InlineData("quotaActions", "aaaa", Stage.Rejected)]
    [InlineData("quotaActions", "yynn", Stage.Rejected)]
    [InlineData("quotaActions", "yyv-", Stage.Queued)]
    [InlineData("quotaActions", "yyvv", Stage.Vetoed)]
    [InlineData("quorumPpm", "yy--", Stage.Rejected)]
    [InlineData("quorumPpm", "yyyn", Stage.Queued)]
    public void Votes_decide_and_only_a_veto_takes_the_deposit(string parameter, string votes, Stage expected)
    {
        var id = chain.Propose(Change(parameter, 200_000));
        chain.Vote(id, votes);

        Assert.Equal(expected, chain.Advance(id));
        var lost = expected == Stage.Vetoed ? Viv : 0;
        Assert.Equal((Funds - lost, Funds + lost), (chain.GetBalance(Proposer.KeyDid), chain.Treasury));
    }

    [Fact]
    public void A_later_vote_replaces_the_earlier_one()
    {
        var id = chain.Propose(Quota);
        chain.Vote(id, "yy--");
        chain.Vote(id, "yn--");

        Assert.Equal((1UL, 1UL), (chain.GetProposal(id).Tally.Yes, chain.GetProposal(id).Tally.No));
    }

    [Fact]
    public void A_validator_that_joins_later_has_no_vote()
    {
        var alone = new GovernedChain(validators: 1);
        var newcomer = TestChain.ValidatorOf(1);
        var id = alone.Propose(Quota);
        alone.Send(Proposer, new() { ProposeValidatorChange = new() { Validator = $"{newcomer.KeyDid}", Power = 100 } });
        alone.CommitUpTo(5);

        Assert.Equal("NOT_AN_ELECTOR", alone.Vote(newcomer, id, V1.VoteChoice.Veto));
        alone.Vote(id, "y");
        Assert.Equal(Stage.Queued, alone.Advance(id));
        Assert.Equal("OK", alone.Vote(newcomer, alone.Propose(Quota)));
    }

    [Fact]
    public void A_proposal_keeps_the_thresholds_that_it_began_with()
    {
        var raise = chain.Queue(Change("quorumPpm", 800_000));
        var earlier = chain.Propose(Quota);
        chain.Advance(raise);
        chain.CommitUpTo(chain.Chain.NextHeight);
        var later = chain.Propose(Quota);
        chain.Vote(earlier, "yy--");
        chain.Vote(later, "yy--");

        Assert.Equal((Stage.Queued, Stage.NoQuorum), (chain.Advance(earlier), chain.Advance(later)));
    }

    [Fact]
    public void A_quorum_at_the_last_moment_leaves_time_for_an_answer()
    {
        var id = chain.Propose(Quota);
        chain.Vote(id, "y---");
        var end = chain.GetProposal(id).VotingEndMs;
        chain.Chain.NextTimeMs = end - 1;
        chain.Vote(id, "-y--");
        chain.Vote(id, "--nn");

        Assert.Equal(end + 25_000, chain.GetProposal(id).VotingEndMs);
        Assert.Equal(Stage.Rejected, chain.Advance(id));
    }

    [Fact]
    public void A_chain_that_stood_still_does_not_skip_the_voting()
    {
        var id = chain.Propose(Quota);
        chain.Chain.NextTimeMs += 2 * (long)Terms.VotingMs;

        Assert.Equal("TOO_EARLY", chain.Execute(id));
        Assert.Equal("OK", chain.Vote(Proposer, id));
    }

    [Fact]
    public void An_appointed_person_casts_the_validators_vote_until_it_is_dismissed()
    {
        var id = chain.Propose(Quota);
        var appoint = new V1.TransactionBody { AppointVoter = new() { Voter = $"{Ann.Did}" } };
        Assert.Equal("PERSON_UNKNOWN", chain.Send(Proposer, appoint));
        chain.Register("ann");
        Assert.Equal("NOT_AN_AUTHORITY", chain.Send(Ann, appoint));
        Assert.Equal("NOT_AN_ELECTOR", chain.Vote(Ann, id, validator: Proposer));

        chain.Send(Proposer, appoint);
        chain.Vote(id, "n---");
        Assert.Equal("OK", chain.Vote(Ann, id, validator: Proposer));
        Assert.Equal("NOT_AN_ELECTOR", chain.Vote(Ann, id, validator: chain.Validators[1]));
        Assert.Equal((1UL, 0UL), (chain.GetProposal(id).Tally.Yes, chain.GetProposal(id).Tally.No));

        chain.Send(Proposer, new() { AppointVoter = new() });
        Assert.Equal("NOT_AN_ELECTOR", chain.Vote(Ann, id, validator: Proposer));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_fast_lane_cancels_a_proposal_during_its_voting_or_its_timelock(bool isQueued)
    {
        var theft = Budget(Ann.KeyDid, 100 * Viv);
        var id = isQueued ? chain.Queue(theft) : chain.Propose(theft);

        var cancellation = chain.Enact(new() { Cancel = new() { ProposalId = id }, Expedited = true });

        Assert.Equal((Stage.Executed, Stage.Cancelled), (cancellation.Stage, chain.GetProposal(id).Stage));
        Assert.Equal(20_000, cancellation.EndedMs - cancellation.ProposedMs);
        Assert.Equal("PROPOSAL_ENDED", chain.Execute(id));
        Assert.Equal((Funds, Funds), (chain.GetBalance(Proposer.KeyDid), chain.Treasury));
    }

    [Fact]
    public void A_cancellation_without_two_thirds_takes_the_ordinary_time_and_comes_too_late()
    {
        var id = chain.Queue(Quota);
        var cancellation = chain.Propose(new() { Cancel = new() { ProposalId = id }, Expedited = true });
        chain.Vote(cancellation, "yy--");
        chain.Advance(id);
        Assert.Equal("TOO_EARLY", chain.Execute(cancellation));

        chain.Advance(cancellation);

        Assert.Equal(Stage.Failed, chain.Advance(cancellation));
        Assert.Equal(ReceiptCode.CancelTooLate, chain.GetProposal(cancellation).Failure);
    }

    [Fact]
    public void An_old_decision_lapses_even_if_its_voting_is_closed_late()
    {
        var id = chain.Propose(Quota);
        chain.Vote(id, "yyyy");
        chain.Chain.NextTimeMs = chain.GetProposal(id).LapseMs;

        Assert.Equal((Stage.Queued, Stage.Lapsed), (chain.Advance(id), chain.Advance(id)));
    }

    [Fact]
    public void The_shortest_grace_period_leaves_time_for_its_correction()
    {
        chain.Enact(Change("graceMs", Terms.MinTimelockMs));
        chain.CommitUpTo(chain.Chain.NextHeight);
        var id = chain.Queue(Change("graceMs", Terms.GraceMs));
        chain.Chain.NextTimeMs = chain.GetProposal(id).ExecutableMs + 20_000;

        Assert.Equal(Stage.Executed, chain.Advance(id));
    }

    [Fact]
    public void The_treasury_pays_a_tenth_in_thirty_days_and_rewards_go_to_all_or_none()
    {
        var bob = new Person("bob");
        var rewards = new V1.SubmitProposal
        {
            DistributeRewards = new()
            {
                Recipients = { Budget(Ann.KeyDid, Viv).AllocateBudget, Budget(bob.KeyDid, 40 * Viv).AllocateBudget },
            },
        };
        Assert.Equal("TREASURY_LIMIT", chain.Send(Proposer, Submit(Budget(Ann.KeyDid, (100 * Viv) + 1))));
        Assert.Equal("PERSON_UNKNOWN", chain.Send(Proposer, Submit(Budget(Ann.Did, 1))));
        Assert.Equal(Stage.Executed, chain.Enact(Budget(Ann.KeyDid, 60 * Viv)).Stage);

        Assert.Equal(ReceiptCode.TreasuryLimit, chain.Enact(rewards).Failure);
        Assert.Equal(60 * Viv, chain.GetBalance(Ann.KeyDid));

        chain.Chain.NextTimeMs += (long)TimeSpan.FromDays(30).TotalMilliseconds;
        chain.Enact(rewards);
        Assert.Equal(
            (61 * Viv, 40 * Viv, 899 * Viv), (chain.GetBalance(Ann.KeyDid), chain.GetBalance(bob.KeyDid), chain.Treasury));
    }

    [Theory]
    [InlineData("quotaActions", 0UL, "PARAMETER_INVALID")]
    [InlineData("maxBlockBytes", 1UL, "PARAMETER_INVALID")]
    [InlineData("blockIntervalMs", ulong.MaxValue, "PARAMETER_INVALID")]
    [InlineData("quorumPpm", 1_000_000UL, "PARAMETER_INVALID")]
    [InlineData("timelockMs", 999UL, "PARAMETER_INVALID")]
    [InlineData("minTimelockMs", 1_000UL, "PARAMETER_INVALID")]
    [InlineData("colour", 1UL, "PARAMETER_INVALID")]
    [InlineData("", 1UL, "MALFORMED")]
    [InlineData("votingMs", 9_999UL, "PARAMETERS_CONFLICT")]
    [InlineData("minDeposit", (4 * Funds) + 1, "PARAMETERS_CONFLICT")]
    public void A_value_that_would_stop_the_chain_or_its_governance_gets_a_reason(string name, ulong value, string expected)
    {
        Assert.Equal(expected, chain.Send(Proposer, Submit(Change(name, value))));
        Assert.Equal(Funds, chain.GetBalance(Proposer.KeyDid));
    }

    [Fact]
    public void At_every_bound_of_every_parameter_the_validators_can_still_pass_a_proposal()
    {
        foreach (var parameter in ParameterRegistry.All.Where(parameter => !parameter.IsFixed))
        {
            foreach (var value in new[] { parameter.GetMin(Terms), parameter.Max })
            {
                var alone = new GovernedChain(validators: 1);
                if (alone.Send(Proposer, Submit(Change(parameter.Name, value))) == "PARAMETERS_CONFLICT") continue;
                alone.Vote(1, "y");
                alone.Advance(1);
                alone.Advance(1);
                alone.CommitUpTo(alone.Chain.NextHeight);
                Assert.Equal(value, parameter.Get(new(alone.System.Parameters, alone.System.Governance!)));

                alone.Send(Proposer, new V1.TransactionBody(Submit(Quota)) { Fee = Viv });
                alone.Vote(2, "y");
                Assert.Equal((Stage.Queued, Stage.Executed), (alone.Advance(2), alone.Advance(2)));
            }
        }
    }

    [Fact]
    public void Of_two_changes_that_conflict_only_together_the_second_fails()
    {
        var first = chain.Queue(Change("votingMs", 50_000, height: 500));
        var second = chain.Queue(Change("expeditedVotingMs", 60_000));

        Assert.Equal((Stage.Executed, Stage.Failed), (chain.Advance(first), chain.Advance(second)));
        Assert.Equal(ReceiptCode.ParametersConflict, chain.GetProposal(second).Failure);
        Assert.Equal(500UL, Assert.Single(ParameterSchedule.Read(chain.Chain.Ledger.State)).Height);
        Assert.Equal(
            "SCHEDULE_IMPOSSIBLE", chain.Send(Proposer, Submit(Change("quotaActions", 500, height: ulong.MaxValue))));
    }

    [Fact]
    public void A_proposal_begins_and_ends_the_price_of_a_registration()
    {
        chain.Enact(Change("registrationWorkBits", 2));
        chain.CommitUpTo(chain.Chain.NextHeight);
        Assert.Empty(chain.Chain.Assemble([Ann.Register()]).Transactions);
        Assert.Equal(
            ReceiptCode.Ok, chain.Chain.Commit(Ann.Pay(Ann.Work(chain.System.Work.Anchor, bits: 3))).Receipts[0].Code);

        chain.Enact(Change("registrationWorkBits", 0));
        chain.CommitUpTo(chain.Chain.NextHeight);
        chain.Register("bob");
    }

    [Fact]
    public void A_flood_of_proposals_gets_dearer_and_cannot_keep_a_validators_cancellation_out()
    {
        var cancellation = new V1.SubmitProposal { Cancel = new() { ProposalId = 1 }, Expedited = true };
        var flooders = Enumerable.Range(0, 17).Select(i => chain.Register($"flooder {i}")).ToList();
        for (var i = 0; i < 64; i++)
        {
            var deposit = Viv << (i / 8);
            Assert.Equal("OK", chain.Send(chain.Validators[1 + (i % 3)], Transfer(flooders[i / 4].Did, deposit)));
            if (i == 8) Assert.Equal("DEPOSIT_TOO_LOW", chain.Send(flooders[2], Submit(Quota, deposit - 1)));
            if (i == 4) Assert.Equal("OK", chain.Send(Proposer, Transfer(flooders[0].Did, Viv)));
            if (i == 4) Assert.Equal("TOO_MANY_PROPOSALS", chain.Send(flooders[0], Submit(Quota)));
            Assert.Equal("OK", chain.Send(flooders[i / 4], Submit(Quota, deposit)));
        }

        chain.Send(Proposer, Transfer(flooders[16].Did, 256 * Viv));
        Assert.Equal("TOO_MANY_PROPOSALS", chain.Send(flooders[16], Submit(cancellation, 256 * Viv)));
        Assert.Equal("TOO_MANY_PROPOSALS", chain.Send(Proposer, Submit(Quota, 256 * Viv)));
        Assert.Equal("OK", chain.Send(Proposer, Submit(cancellation, 256 * Viv)));
    }
}
