using Google.Protobuf;
using Vivim.Protocol.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using Stage = Vivim.Protocol.V1.ProposalStage;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chains of tokens and proposals.</summary>
internal static class GovernanceStories
{
    private static readonly Person First = TestChain.ValidatorOf(0);
    private static readonly Person Ann = new("ann");
    private static readonly V1.SubmitProposal Quota = Change("quotaActions", 500);

    /// <summary>A chain of version 2 activates version 3, allocates tokens, and spends them.</summary>
    public static TestChain MakeTokens()
    {
        var terms = Terms with { MinFee = 10, EpochHeights = 100, MinSelfStake = Viv };
        var chain = new GovernedChain(validators: 5, terms, hasTokens: false, rulesVersion: 2);
        var offender = chain.Validators[4];
        chain.Chain.Commit([.. chain.Validators.Take(4).Select(validator => validator.Activate(3, height: 4))]);
        chain.Chain.Commit(chain.Chain.Make([offender.Equivocate(1)]));
        chain.Chain.Commit();

        var agreed = new V1.TransactionBody { ApproveAllocation = chain.Allocation.ToMessage() };
        var other = new V1.TransactionBody { ApproveAllocation = (chain.Allocation with { Treasury = 1 }).ToMessage() };
        chain.Expect("OK", First, agreed);
        chain.Expect("OK", chain.Validators[1], agreed);
        chain.Expect("OK", chain.Validators[2], other);
        chain.Expect("TOKENS_MISSING", First, Transfer(Ann.KeyDid, 1));
        chain.Expect("OK", chain.Validators[2], agreed);
        chain.Expect("ALREADY_ALLOCATED", chain.Validators[3], agreed);

        chain.Expect("FEE_TOO_LOW", First, Transfer(Ann.KeyDid, 1, fee: 9));
        chain.Expect("PERSON_UNKNOWN", First, Transfer(Ann.Did, 1, fee: 11));
        chain.Expect("OK", First, Transfer(Ann.KeyDid, 50, fee: 10));
        chain.Register("ann");
        chain.Expect("OK", First, Transfer(Ann.KeyDid, 20, fee: 10));
        chain.Expect("OK", Ann, Transfer(Ann.Did, 5, fee: 10));
        chain.Expect("BALANCE_TOO_LOW", Ann, Transfer(First.KeyDid, 51, fee: 10));
        chain.Expect("OK", Ann, Transfer(First.KeyDid, 50, fee: 10));

        // An offence under version 2 has left no tombstone, so its jailing can end, but not in the same epoch.
        chain.Expect("OK", First, Transfer(Ann.Did, 2 * Viv, fee: 10));
        chain.Expect("OK", Ann, new(StakedChain.OfferFor(Ann, offender, Viv)) { Fee = 10 });
        chain.Expect("STILL_JAILED", Ann, StakedChain.Unjail(offender));

        var post = ByteString.CopyFrom(new byte[32]);
        chain.Expect("POST_UNKNOWN", Ann, new() { React = new() { Post = post, Emoji = new string('+', 64) } });
        chain.Expect("MALFORMED", Ann, new() { React = new() { Post = post, Emoji = new string('+', 65) } });
        return chain.Chain;
    }

    /// <summary>Proposals end in every way that votes and time allow.</summary>
    public static TestChain MakeVotes()
    {
        var chain = new GovernedChain();
        Decide(chain, Quota, "y---", Stage.NoQuorum);
        Decide(chain, Quota, "yn--", Stage.Rejected);
        Decide(chain, Quota, "yv--", Stage.Vetoed);
        Decide(chain, Change("quorumPpm", 200_000), "yy--", Stage.Rejected);
        chain.Advance(Decide(chain, Change("vetoPpm", 340_000), "yyyv", Stage.Queued));
        var forgotten = Decide(chain, Quota, "ya--", Stage.Queued);
        chain.Chain.NextTimeMs = chain.GetProposal(forgotten).LapseMs;
        Assert.Equal(Stage.Lapsed, chain.Advance(forgotten));

        VoteAtTheLastMoment(chain);
        Cancel(chain);
        return chain.Chain;
    }

    /// <summary>A lone validator enacts each kind of proposal that needs no stake.</summary>
    public static TestChain MakeProposals()
    {
        var chain = new GovernedChain(validators: 1);
        chain.Expect("PARAMETERS_CONFLICT", First, Submit(Change("votingMs", 9_999)));
        chain.Expect("SCHEDULE_IMPOSSIBLE", First, Submit(Change("quotaActions", 500, height: 5_000)));
        chain.Enact(Change("quotaActions", 500, height: 12));
        chain.Enact(new() { AddWorker = new() { WorkerId = "gc-2" } });
        chain.Enact(new() { RemoveWorker = new() { WorkerId = "gc-2", Operator = $"{First.KeyDid}" } });
        chain.Enact(new() { StopAgents = new(), Expedited = true });
        SpendTreasury(chain);

        var proposers = new[] { chain.Fund("ann", 10 * Viv), chain.Fund("bob", 10 * Viv) };
        for (var i = 0; i < 8; i++) chain.Expect("OK", proposers[i / 4], Submit(Quota));
        chain.Expect("TOO_MANY_PROPOSALS", Ann, Submit(Quota, 2 * Viv));
        chain.Expect("DEPOSIT_TOO_LOW", First, Submit(Quota, (2 * Viv) - 1));
        chain.Expect("OK", First, Submit(Quota, 2 * Viv));
        return chain.Chain;
    }

    /// <summary>One upgrade is dropped for lack of signals. The chain ends with the last block before another.</summary>
    public static TestChain MakeUpgrade()
    {
        var chain = new GovernedChain(terms: Terms with { EpochHeights = 2 });
        var upgrade = new V1.SubmitProposal { Upgrade = new() { Version = 4 } };
        var signal = new V1.TransactionBody { SignalUpgrade = new() { Version = 4 } };
        chain.Expect("UPGRADE_IMPOSSIBLE", First, Submit(new() { Upgrade = new() { Version = 5 } }));
        var height = chain.Enact(upgrade).EffectiveHeight;
        foreach (var validator in chain.Validators.Take(2)) chain.Expect("OK", validator, signal);
        chain.CommitUpTo(height + 15);
        Assert.Null(chain.System.Upgrade);

        height = chain.Enact(upgrade).EffectiveHeight;
        chain.Expect("OK", chain.Validators[2], signal);
        chain.CommitUpTo(height - 1);
        Assert.Equal(4U, chain.System.RulesVersion);
        return chain.Chain;
    }

    /// <summary>A chain refuses a worker's settings under version 3, activates version 4, and takes the valid ones.</summary>
    public static TestChain MakeWorkerSettings()
    {
        var chain = new GovernedChain();
        var valid = Order(("priority", 10), ("timeout", 1_000), ("retry.jitter-percent", 0));
        chain.Expect("MALFORMED", First, Submit(new() { AddWorker = valid }));
        chain.Expect("MALFORMED", First, Submit(new() { RemoveWorker = valid }));
        chain.Chain.Commit([.. chain.Validators.Select(validator => validator.Activate(4, height: 3))]);
        chain.CommitUpTo(2);

        V1.WorkerOrder[] invalid =
            [Order(("priority", 11)), Order(("timeout", 999)), Order(("colour", 1)), Order(("priority", 1), ("priority", 2))];
        foreach (var order in invalid) chain.Expect("MALFORMED", First, Submit(new() { AddWorker = order }));
        Assert.Equal(Stage.Executed, chain.Enact(new() { AddWorker = valid }).Stage);
        Assert.Equal(Stage.Executed, chain.Enact(new() { RemoveWorker = valid }).Stage);
        return chain.Chain;

        static V1.WorkerOrder Order(params (string Name, ulong Value)[] settings) => new()
        {
            WorkerId = "assistant-2",
            Settings = { settings.Select(one => new V1.WorkerSettingEntry { Name = one.Name, Value = one.Value }) },
        };
    }

    private static ulong Decide(GovernedChain chain, V1.SubmitProposal action, string votes, Stage expected)
    {
        var id = chain.Propose(action);
        chain.Vote(id, votes);
        Assert.Equal(expected, chain.Advance(id));
        return id;
    }

    private static void VoteAtTheLastMoment(GovernedChain chain)
    {
        var id = chain.Propose(Quota);
        chain.Register("ann");
        Assert.Equal("NOT_AN_ELECTOR", chain.Vote(Ann, id, validator: First));
        chain.Expect("OK", First, new() { AppointVoter = new() { Voter = $"{Ann.Did}" } });
        chain.Vote(id, "n---");
        Assert.Equal("OK", chain.Vote(Ann, id, validator: First));
        chain.Expect("OK", First, new() { AppointVoter = new() });

        // A late quorum extends the voting.
        chain.Chain.NextTimeMs = chain.GetProposal(id).VotingEndMs - 1;
        chain.Vote(id, "-y--");
        chain.Chain.NextTimeMs = chain.GetProposal(id).VotingEndMs - 1;
        Assert.Equal("TOO_EARLY", chain.Execute(id));
        chain.Chain.NextTimeMs = chain.GetProposal(id).VotingEndMs;
        Assert.Equal("VOTING_OVER", chain.Vote(First, id));
        chain.Advance(id);
        chain.Chain.NextTimeMs = chain.GetProposal(id).ExecutableMs - 1;
        Assert.Equal("TOO_EARLY", chain.Execute(id));
        Assert.Equal(Stage.Executed, chain.Advance(id));
        Assert.Equal("PROPOSAL_ENDED", chain.Execute(id));
    }

    private static void Cancel(GovernedChain chain)
    {
        var id = chain.Propose(Quota);
        var cancellation = new V1.SubmitProposal { Cancel = new() { ProposalId = id }, Expedited = true };
        var second = chain.Queue(cancellation);
        chain.Enact(cancellation);
        Assert.Equal(Stage.Cancelled, chain.GetProposal(id).Stage);
        chain.Advance(second);
        Assert.Equal(ReceiptCode.CancelTooLate, chain.GetProposal(second).Failure);
    }

    private static void SpendTreasury(GovernedChain chain)
    {
        var payments = new[] { Budget(Ann.KeyDid, 1), Budget(First.KeyDid, 40 * Viv) };
        var rewards = new V1.SubmitProposal
        {
            DistributeRewards = new() { Recipients = { payments.Select(payment => payment.AllocateBudget) } },
        };
        chain.Expect("TREASURY_LIMIT", First, Submit(Budget(Ann.KeyDid, (100 * Viv) + 1)));
        chain.Enact(Budget(Ann.KeyDid, 60 * Viv));
        chain.Chain.NextTimeMs += 29 * TimeSpan.MillisecondsPerDay;
        Assert.Equal(ReceiptCode.TreasuryLimit, chain.Enact(rewards).Failure);
        chain.Chain.NextTimeMs += TimeSpan.MillisecondsPerDay;
        Assert.Equal(Stage.Executed, chain.Enact(rewards).Stage);
    }
}
