using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger.Golden;
using ActionCase = Vivim.Protocol.V1.TransactionBody.ActionOneofCase;
using ProposalCase = Vivim.Protocol.V1.SubmitProposal.ActionOneofCase;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>
/// Each rules-version has chains that are kept as files. A change of what they replay to changes the rules of every
/// chain there is. Vivim.Tests/fixtures/golden-chain/README.md says when one may be written anew.
/// </summary>
public sealed class GoldenChainTests
{
    private const string Mining = "golden-chain-3/mining";

    private static readonly Dictionary<string, Func<TestChain>> Stories = new()
    {
        ["golden-chain"] = SocialStories.MakeFollows,
        ["golden-chain-2"] = () => SocialStories.MakePosts(rulesVersion: 2),
        ["golden-chain-3/posts"] = () => SocialStories.MakePosts(rulesVersion: 3),
        ["golden-chain-3/tokens"] = GovernanceStories.MakeTokens,
        ["golden-chain-3/votes"] = GovernanceStories.MakeVotes,
        ["golden-chain-3/proposals"] = GovernanceStories.MakeProposals,
        ["golden-chain-3/upgrade"] = GovernanceStories.MakeUpgrade,
        ["golden-chain-3/stake"] = StakeStories.MakeStake,
        ["golden-chain-3/pools"] = StakeStories.MakePools,
        ["golden-chain-3/elections"] = StakeStories.MakeElections,
        ["golden-chain-3/reputation"] = StakeStories.MakeReputation,
        ["golden-chain-3/slashing"] = StakeStories.MakeSlashing,
        ["golden-chain-3/claims"] = ClaimStory.Make,
        ["golden-chain-4/workers"] = GovernanceStories.MakeWorkerSettings,
        ["golden-chain-4/absence"] = StakeStories.MakeAbsence,
        ["golden-chain-4/threads"] = ThreadStory.MakeThreads,
        ["golden-chain-4/deletion"] = ThreadStory.MakeDeletion,
        ["golden-chain-5/friends"] = FriendStory.Make,
        ["golden-chain-5/slots"] = SlotStory.Make,
        ["golden-chain-5/reposts"] = RepostStory.MakeReposts,
        ["golden-chain-5/blocks"] = RepostStory.MakeBlocks,
    };

    public static TheoryData<string> Certified => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Certified))]
    [InlineData(Mining)]
    public void The_golden_chain_is_executed_to_the_same_roots(string name)
    {
        var golden = new GoldenChain(name);
        var recorded = golden.ReadRoots();

        Assert.NotEmpty(recorded);
        Assert.Equal(2 * recorded.Length, golden.ReadLines().Count());
        foreach (var (expected, actual) in recorded.Zip(golden.Replay()))
        {
            Assert.Equal(expected.Receipts, actual.Roots.Receipts);
            Assert.Equal(expected with { Receipts = [] }, actual.Roots with { Receipts = [] });
        }
    }

    [Theory]
    [MemberData(nameof(Certified))]
    public void The_golden_chain_would_be_made_the_same_today(string name)
    {
        var made = Stories[name]();

        AssertRecorded(name, made.Genesis, made.Chain);
    }

    [Fact]
    public void The_mined_chain_would_be_made_the_same_today() =>
        AssertRecorded(Mining, MinedChain.Genesis, MiningStory.Make().Store);

    [Fact]
    public void The_golden_chain_holds_every_outcome_an_empty_block_evidence_and_changes_of_the_validators()
    {
        var blocks = new GoldenChain("golden-chain").Replay().ToList();

        Assert.Empty(ListRange(ReceiptCode.Ok, ReceiptCode.AlreadyApproved).Except(ListCodes(blocks)));
        Assert.Contains(blocks, one => one.Result.Receipts.Count == 0);
        Assert.Contains(blocks, one => one.Block.Evidence.Count > 0);
        Assert.Equal(3, blocks.Select(one => one.Block.Header.NextValidatorSetHash).Distinct().Count());
        Assert.InRange(ListCodes(blocks).Count(), 60, 1_000);
    }

    [Fact]
    public void The_second_golden_chain_holds_every_action_of_keys_posts_and_moderation()
    {
        var held = ListBodies(new GoldenChain("golden-chain-2").Replay()).Select(body => body.ActionCase);

        Assert.Empty(ListRange(ActionCase.KeyOperation, ActionCase.Appeal).Except(held));
    }

    [Fact]
    public void The_chains_of_version_3_hold_its_actions_proposals_events_and_outcomes()
    {
        var blocks = Stories.Keys.Where(name => name.StartsWith("golden-chain-3/", StringComparison.Ordinal))
            .SelectMany(name => new GoldenChain(name).Replay())
            .ToList();
        var actions = ListBodies(blocks).Select(body => body.ActionCase);
        var proposals = ListBodies(blocks).Select(body => body.SubmitProposal?.ActionCase ?? ProposalCase.None);
        var events = blocks.SelectMany(block => block.Result.Events).Select(happened => happened.Type);

        Assert.Empty(ListRange(ActionCase.ApproveAllocation, ActionCase.UnlinkKey).Except(actions));
        Assert.Empty(ListRange(ProposalCase.ParameterChange, ProposalCase.AppealSlash).Except(proposals));
        Assert.Empty(ListRange(LedgerEventType.AllocationApproved, LedgerEventType.KeyUnlinked).Except(events));
        // The first is only ever the failure of a proposal. The second would take 1,025 candidates.
        Assert.Equal(
            [ReceiptCode.CancelTooLate, ReceiptCode.TooManyCandidates],
            ListRange(ReceiptCode.AlreadyAllocated, ReceiptCode.LinkUnknown).Except(ListCodes(blocks)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_released_version_refuses_the_social_actions_of_version_4_and_says_how_to_go_on(uint version)
    {
        var chain = new TestChain(rulesVersion: version);
        var ann = new Identity(chain, "ann", "ann");
        V1.TransactionBody[] actions = [ThreadStory.Deleting(), ThreadStory.Posting(new() { ReplyLimit = V1.ReplyLimit.Nobody })];

        Assert.All(actions, action =>
        {
            var rules = new InclusionRules(chain.Ledger.State, chain.Ledger.Tip);
            Assert.Contains($"activate-rules {version + 1}", rules.TryInclude(TestChain.Decode(ann.Sign("ann", action)))?.Message);
        });
    }

    /// <summary>First writes the files anew, if <c>VIVIM_WRITE_GOLDEN</c> names their version's folder.</summary>
    private static void AssertRecorded(string name, GenesisFile genesis, IChainStore made)
    {
        var golden = new GoldenChain(name);
        if (Environment.GetEnvironmentVariable("VIVIM_WRITE_GOLDEN") == name.Split('/')[0]) golden.Write(genesis, made);

        Assert.Equal(golden.ReadGenesis().Hash, genesis.Hash);
        Assert.Equal(golden.ReadLines(), GoldenChain.Encode(made));
    }

    private static IEnumerable<T> ListRange<T>(T first, T last)
        where T : struct, Enum =>
        Enum.GetValues<T>().Where(value => value.CompareTo(first) >= 0 && value.CompareTo(last) <= 0);

    private static IEnumerable<ReceiptCode> ListCodes(IEnumerable<ReplayedBlock> blocks) =>
        blocks.SelectMany(block => block.Result.Receipts).Select(receipt => receipt.Code);

    private static IEnumerable<V1.TransactionBody> ListBodies(IEnumerable<ReplayedBlock> blocks) => blocks
        .SelectMany(replayed => replayed.Block.Transactions)
        .Select(envelope => V1.TransactionBody.Parser.ParseFrom(envelope.Body.Span));
}
