using Vivim.Ledger;
using Vivim.Ledger.Engines;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Ledger.Engines;

public sealed class WorkEngineTests
{
    private const int Depth = MinedChain.Depth;

    private readonly MinedChain chain = new();
    private readonly Person ann = new("ann");
    private readonly Person bob = new("bob");

    [Fact]
    public void A_transaction_that_may_not_be_included_is_skipped_and_can_come_again()
    {
        chain.Execute(ann.Register());
        var follow = ann.Follow(bob.Did, nonce: 0);
        var forged = follow with { Signature = bob.Register().Signature };
        var garbage = follow with { Body = new byte[] { 0xff } };
        var afterGap = ann.Unfollow(bob.Did, nonce: 1);

        var first = chain.Execute(garbage, forged, afterGap, ann.Register(), bob.Register(), bob.Follow(ann.Did, nonce: 0));
        var second = chain.Execute(follow, afterGap);

        Assert.Equal([(IdOf(bob.Register()), 0U)], first.Select(receipt => (receipt.TransactionId, receipt.Index)));
        Assert.Equal([IdOf(follow), IdOf(afterGap)], second.Select(receipt => receipt.TransactionId));
        Assert.All(second, receipt => Assert.Equal(ReceiptCode.Ok, receipt.Code));
    }

    [Fact]
    public void The_miner_gets_the_subsidy_and_the_fees_and_a_second_spend_is_skipped()
    {
        var payer = new Person("validator");
        var transfer = GovernedChain.Transfer(ann.KeyDid, MinedChain.ValidatorUnits - 7, fee: 7);
        var treasury = TreasuryRecord.Read(chain.Ledger.State)!;

        chain.Mine(payer.Sign(transfer.Clone(), payer.KeyDid, nonce: 0));
        var again = chain.Execute(payer.Sign(transfer, payer.KeyDid, nonce: 1));

        var issued = 2 * MinedChain.Genesis.Work!.Subsidy;
        Assert.Empty(again);
        Assert.Equal(issued + 7, chain.Ledger.State.GetBalance(Did.OfKey(chain.Miner)));
        Assert.Equal(treasury with { Supply = treasury.Supply + issued }, TreasuryRecord.Read(chain.Ledger.State));
    }

    [Theory]
    [InlineData("shallow", "has 2 blocks on top, and is final with 3")]
    [InlineData("unlinked", "does not follow block")]
    [InlineData("wrong root", "height 4 has a wrong state root")]
    [InlineData("certificate", "a certificate ends no mined block")]
    public void A_block_is_final_only_under_valid_work(string fault, string expected)
    {
        chain.MineEmpty(Depth);
        var next = chain.Prepare();
        var top = MinedChain.Solve(
            fault == "wrong root" ? next with { Header = next.Header with { StateRoot = next.Id } } : next);
        List<BlockHeader> successors = [chain.Blocks[1].Header, chain.Blocks[2].Header, top.Header];
        Finality finality = fault switch
        {
            "shallow" => new Finality.Buried(successors[..2]),
            "unlinked" => new Finality.Buried([successors[0], successors[2], successors[1]]),
            "certificate" => new Finality.Certified(TestChain.Certify(chain.Blocks[0])),
            _ => new Finality.Buried(successors),
        };

        var refusal = Assert.Throws<InvalidBlockException>(() => chain.Ledger.Commit(chain.Blocks[0], finality, _ => false));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0UL, chain.Ledger.Tip.Height);
    }

    [Fact]
    public void Work_ends_no_block_of_a_chain_with_validators()
    {
        var certified = new TestChain();

        Assert.Throws<InvalidBlockException>(
            () => certified.Ledger.Commit(certified.Make(), new Finality.Buried([]), _ => false));
    }

    [Fact]
    public void A_chain_goes_on_from_its_file_at_every_height_and_executes_again_alike()
    {
        var folder = Directory.CreateTempSubdirectory("vivim-mined-");
        using (var store = new SqliteChainStore(Path.Combine(folder.FullName, "chain.db")))
        {
            var stored = new MinedChain(store);
            for (var i = 0; i < 4 * Depth; i++)
            {
                var registration = new Person($"person {i}").Register();
                stored.Restart();
                Assert.Equal(chain.Mine(registration).Id, stored.Mine(registration).Id);
            }

            using var scratch = new ScratchState(folder.FullName);
            var verifier = new ChainVerifier(MinedChain.Genesis, scratch.Store, treeBudget: 0);
            for (var height = 1UL; store.Read(height) is { } record; height++) verifier.Add(record);
            Assert.Equal(chain.Ledger.Tip.StateRoot, verifier.StateRoot);
            Assert.Equal(chain.Ledger.Tip.Mined!.Checkpoint, verifier.Checkpoint);
            Assert.NotNull(verifier.AuditSupply());
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public void The_verifier_refuses_a_seal_that_claims_more_work()
    {
        chain.Execute();
        var record = chain.Store.Read(1)!;
        var seal = WorkSeal.FromBytes(record.Certificate);
        var forged = seal with { Checkpoint = seal.Checkpoint with { TotalWork = 1_000_000 } };

        Assert.Throws<InvalidBlockException>(
            () => new ChainVerifier(MinedChain.Genesis).Add(record with { Certificate = forged.ToBytes() }));
    }

    [Fact]
    public void A_state_is_provable_once_the_header_with_its_root_is_final()
    {
        var key = StateKey.Identity(ann.Did);
        chain.Execute(ann.Register());
        chain.MineEmpty(Depth);
        Assert.Null(Link(chain.Ledger.Prove([key])!).Verify(MinedChain.Genesis).ValueOf(key));

        chain.Mine();
        var facts = ProofFile.FromBytes(Link(chain.Ledger.Prove([key])!).ToBytes()).Verify(MinedChain.Genesis);

        Assert.NotNull(facts.ValueOf(key));
        Assert.Equal(1UL, facts.Height);
        Assert.Equal(chain.Ledger.Tip.Mined!.Checkpoint, facts.Checkpoint);
    }

    [Fact]
    public void A_node_that_has_just_started_proves_nothing_until_its_next_block()
    {
        chain.MineEmpty(10);
        chain.Restart();

        Assert.Throws<ProofPrunedException>(() => chain.Ledger.Prove([]));
        chain.Mine();
        Assert.Equal(8UL, chain.Ledger.Prove([])!.Header.Height);
    }

    [Theory]
    [InlineData("no ancestors", "needs a checkpoint of a height from 6 to 7, not 0")]
    [InlineData("other branch", "do not pass the checkpoint")]
    [InlineData("false base", "do not pass the checkpoint")]
    [InlineData("shallow", "is final with 3")]
    [InlineData("other root", "header of height")]
    [InlineData("validators", "the header is mined")]
    public void A_proof_is_refused_unless_work_links_it_to_the_checkpoint(string fault, string expected)
    {
        chain.MineEmpty(10);
        var file = chain.Ledger.Prove([StateKey.RulesVersion])!;
        var work = file.Work!;
        Assert.Equal(3UL, file.Verify(MinedChain.Genesis, work.Base).Height);

        var refusal = Assert.Throws<ProofException>(() => fault switch
        {
            "no ancestors" => file.Verify(MinedChain.Genesis),
            "other branch" => Link(file).Verify(MinedChain.Genesis, MinedChain.Fork(2, "other", 2).Head),
            "false base" => (file with { Work = work with { Base = work.Base with { TotalWork = 1 } } }).Verify(
                MinedChain.Genesis, work.Base),
            "shallow" => (file with { Work = work with { Successors = [work.Successors[0]] } }).Verify(
                MinedChain.Genesis, work.Base),
            "other root" => (file with { Header = file.Header with { StateRoot = Hash256.Zero } }).Verify(
                MinedChain.Genesis, work.Base),
            _ => file.Verify(new TestChain().Genesis),
        });

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static Hash256 IdOf(TransactionEnvelope envelope) => envelope.IdOn(TestChain.ChainId);

    private ProofFile Link(ProofFile file)
    {
        var ancestors = chain.Blocks.Take((int)file.Header.Height - 1).Select(block => block.Header);
        return file with { Work = file.Work! with { Base = MinedChain.Rules.Genesis, Ancestors = [.. ancestors] } };
    }
}
