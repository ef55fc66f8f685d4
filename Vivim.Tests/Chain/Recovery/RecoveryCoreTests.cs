using Vivim.Chain.Consensus;
using Vivim.Chain.Recovery;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Recovery;

/// <summary>Validator 0 has lost its row, at a chain of one block.</summary>
public sealed class RecoveryCoreTests
{
    private const ulong Open = 2;
    private const long AfterAllBlocks = TestChain.GenesisTime + 1_000_000;

    private static readonly SigningKey[] Keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"validator {i}"))];

    private TestChain chain = null!;
    private RecoveryCore core = null!;

    [Fact]
    public void A_key_that_is_not_needed_signs_only_above_a_block_that_was_decided_after_the_loss()
    {
        Begin(validators: 4, acceptsRisk: false);
        Assert.IsType<RecoveryStep.Ask>(Run([1, 2, 3], report => report with { SignedHeight = Open }, ticks: 20));

        // The lost node may have decided this block, and gone on to the next.
        chain.Commit();
        Assert.IsType<RecoveryStep.Ask>(Run([1, 2, 3], ticks: 20));

        chain.Commit();
        var write = Assert.IsType<RecoveryStep.Write>(Run([1, 2, 3]));
        Assert.Null(write.Risks);
        var signer = new Signer(TestChain.ChainId, Keys[0], write.Rows[Keys[0].PublicKey]);
        Assert.Throws<SignerRegressionException>(() => signer.SignVote(VoteType.Prevote, 3, 99, null, Standing.Initial));
        Assert.Equal(4UL, signer.SignVote(VoteType.Prevote, 4, 0, null, Standing.Initial).Height);
    }

    [Theory]
    [InlineData(1, "Any later block is lost")]
    [InlineData(3, "hides a vote")]
    public void A_key_that_is_needed_gets_no_row_until_the_risk_is_accepted(int validators, string risk)
    {
        Begin(validators, acceptsRisk: false);
        Assert.Contains(risk, Assert.IsType<RecoveryStep.Warn>(Run([1, 2])).Risks, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public void A_silent_validator_is_named_and_must_be_left_out_on_purpose(int validators)
    {
        Begin(validators);
        var refusal = Assert.IsType<RecoveryStep.Refuse>(Run([1, 3]));
        Assert.EndsWith($"from: {Did.OfKey(Keys[2].PublicKey)}", refusal.Reason, StringComparison.Ordinal);

        Begin(validators, excluded: [Keys[2].PublicKey]);
        Assert.Contains("comes back", Assert.IsType<RecoveryStep.Write>(Run([1, 3])).Risks, StringComparison.Ordinal);
    }

    [Fact]
    public void Answers_for_another_height_or_another_run_do_not_count()
    {
        Begin(validators: 3);
        Assert.IsType<RecoveryStep.Refuse>(Run([1, 2], report => report with { Height = Open + 1 }));
        Begin(validators: 3);
        Assert.IsType<RecoveryStep.Refuse>(Run([1, 2], report => report with { Id = 7 }));
    }

    [Fact]
    public void A_key_that_one_validator_still_hears_is_refused()
    {
        Begin(validators: 4);
        var step = Run([1, 2, 3], report => report.Validator == Keys[3].PublicKey ? report with { SilentTicks = 1 } : report);
        Assert.Contains("in use elsewhere", Assert.IsType<RecoveryStep.Refuse>(step).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_that_signs_a_new_block_is_refused()
    {
        Begin(validators: 1, startMs: TestChain.GenesisTime);
        chain.Commit();
        Assert.Contains("signed block 2", Assert.IsType<RecoveryStep.Refuse>(Run([])).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_row_repeats_held_votes_adopts_the_highest_lock_and_fills_the_missing_steps()
    {
        Begin(validators: 3);
        var older = Hash256.Of("older"u8);
        var block = chain.Make();
        Vote[] held =
        [
            .. Sign(VoteType.Prevote, 0, older, 0, 1, 2), .. Sign(VoteType.Precommit, 0, older, 0),
            .. Sign(VoteType.Prevote, 1, block.Id, 1, 2), .. Sign(VoteType.Precommit, 1, block.Id, 2),
        ];
        var proposal = Proposal.Sign(Open, 2, 1, block.Id, TestChain.ChainId, Keys[0]);

        var write = Assert.IsType<RecoveryStep.Write>(
            Run([1, 2], report => report with { Votes = held, Proposals = [proposal], Block = block }));

        var row = write.Rows[Keys[0].PublicKey];
        Assert.Equal(block.Id, write.Locked?.Id);
        Assert.Equal(new RoundValue(1, block.Id), row.Standing.Locked);
        Assert.Equal([older, older, block.Id, null, null, null], row.Votes.Select(vote => vote.BlockId));
        Assert.Equal((2U, Step.Precommit), (row.Round, row.Step));
    }

    [Theory]
    [InlineData("no polka")]
    [InlineData("no block")]
    [InlineData("forged")]
    public void A_lock_that_could_never_be_released_is_not_adopted(string flaw)
    {
        Begin(validators: 3);
        var block = chain.Make();
        var precommit = Sign(VoteType.Precommit, 0, block.Id, 1).Single();
        Vote[] held =
        [
            .. Sign(VoteType.Prevote, 0, flaw == "no polka" ? null : block.Id, 1, 2),
            flaw == "forged" ? precommit with { Validator = Keys[2].PublicKey } : precommit,
        ];

        var step = Run([1, 2], report => report with { Votes = held, Block = flaw == "no block" ? null : block });

        Assert.Equal(RoundValue.None, Assert.IsType<RecoveryStep.Write>(step).Rows[Keys[0].PublicKey].Standing.Locked);
    }

    [Fact]
    public void A_truncated_query_or_report_is_malformed()
    {
        var query = new SignerQuery(1, [Keys[0].PublicKey], Hash256.Zero).ToBytes();
        var report = new SignerReport(1, Keys[1].PublicKey, 1, 1) { Votes = [.. Sign(VoteType.Prevote, 0, null, 0)] }.ToBytes();
        for (var size = 0; size < query.Length; size++)
        {
            Assert.Throws<MalformedException>(() => SignerQuery.FromBytes(query.AsSpan(0, size)));
        }

        for (var size = 0; size < report.Length; size++)
        {
            Assert.Throws<MalformedException>(() => SignerReport.FromBytes(report.AsSpan(0, size)));
        }
    }

    private static IEnumerable<Vote> Sign(VoteType type, uint round, Hash256? block, params int[] voters) =>
        voters.Select(voter => Vote.Sign(type, Open, round, block, TestChain.ChainId, Keys[voter]));

    private void Begin(int validators, bool acceptsRisk = true, PublicKey[]? excluded = null, long startMs = AfterAllBlocks)
    {
        chain = new TestChain(validators: TestChain.Validators(validators));
        chain.Commit();
        var options = new RecoveryOptions(acceptsRisk, excluded ?? []);
        core = new RecoveryCore([Keys[0]], options, chain.Ledger.Tip, startMs, Ed25519Scheme.Instance);
    }

    private RecoveryStep Run(int[] answering, Func<SignerReport, SignerReport>? change = null, int ticks = 1_000)
    {
        var tip = chain.Ledger.Tip;
        while (true)
        {
            var step = core.Tick(tip, isBehind: false);
            if (step is not RecoveryStep.Ask ask || --ticks == 0) return step;
            foreach (var validator in answering)
            {
                var report = new SignerReport(ask.Query.Id, Keys[validator].PublicKey, tip.Height, 1_000) { Height = tip.Height + 1 };
                core.Receive(SignerReport.FromBytes((change?.Invoke(report) ?? report).ToBytes()));
            }
        }
    }
}
