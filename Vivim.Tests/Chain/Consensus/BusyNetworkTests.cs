using Vivim.Chain.Consensus;
using Vivim.Ledger;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Consensus;

/// <summary>A validator does not add to the load of a network that is already slow.</summary>
public sealed class BusyNetworkTests
{
    private const long NowMs = TestChain.GenesisTime + 1_000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ValidatorInput.Elapsed TimeIsUp = new(new ConsensusTimer.StepTimeout(1, 0, Step.Propose));
    private static readonly SigningKey[] Keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"validator-{i}"))];

    private readonly NodeLedger ledger;

    public BusyNetworkTests()
    {
        var validators = Keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1));
        var genesis = TestChain.GenesisWith(new ChainParameters()) with { Validators = [.. validators] };
        ledger = new NodeLedger(genesis, new MemoryChainStore(), new MemoryStateStore(), Ed25519Scheme.Instance);
    }

    [Fact]
    public void A_late_proposal_doubles_the_timeout_for_twenty_heights()
    {
        var core = Start(FindProposer(round: 1));
        core.Apply(TimeIsUp, NowMs);
        Propose(core, TestChain.ChainId);

        for (var i = 0; i < 20; i++) Assert.Equal(2 * Second, CommitAndReadTimeout(core));
        Assert.Equal(Second, CommitAndReadTimeout(core));
    }

    [Fact]
    public void A_proposer_whose_block_is_built_late_gives_itself_more_time()
    {
        var core = Start(FindProposer(round: 0));
        core.Apply(TimeIsUp, NowMs);
        core.Apply(new ValidatorInput.Built(0, Assemble()), NowMs);

        Assert.Equal(2 * Second, CommitAndReadTimeout(core));
    }

    [Fact]
    public void A_proposal_in_time_extends_nothing_when_it_is_repeated()
    {
        var core = Start(FindProposer(round: 1));
        Propose(core, TestChain.ChainId);
        core.Apply(new ValidatorInput.Judged(1, Assemble().Id, null), NowMs);
        Propose(core, TestChain.ChainId);

        Assert.Equal(Second, CommitAndReadTimeout(core));
    }

    [Fact]
    public void Silence_and_a_wrong_signature_extend_nothing()
    {
        var core = Start(FindProposer(round: 1));
        core.Apply(TimeIsUp, NowMs);
        Propose(core, "another-chain");

        Assert.Equal(Second, CommitAndReadTimeout(core));
    }

    [Theory]
    [InlineData(1, 12)]
    [InlineData(200, 4)]
    [InlineData(2_000, 2)]
    public void A_larger_block_is_sent_again_less_often(int kilobytes, int copiesInTwelveTicks)
    {
        var core = Start(FindProposer(round: 0));
        var filler = new TransactionEnvelope(new byte[900], Keys[0].PublicKey, default);
        var block = Assemble() with { Transactions = [.. Enumerable.Repeat(filler, kilobytes)] };
        core.Apply(new ValidatorInput.Built(0, block), NowMs);
        var lacksBlock = new ConsensusMessage.Status(1, 0, (byte)Step.Propose, null, default, default, false);

        var copies = 0;
        for (var tick = 0; tick < 12; tick++)
        {
            core.Apply(new ValidatorInput.Tick(), NowMs);
            var outputs = core.Apply(new ValidatorInput.Received(FindProposer(round: 1).PublicKey, lacksBlock), NowMs);
            copies += outputs.Count(output => output is ValidatorOutput.Send { Message: ConsensusMessage.Proposed });
        }

        Assert.Equal(copiesInTwelveTicks, copies);
    }

    private SigningKey FindProposer(uint round) =>
        Keys.Single(key => key.PublicKey == ledger.Tip.Proposers.Proposer(round));

    private Block Assemble() =>
        ledger.Assemble([], [], 0, NowMs + (long)ledger.Tip.Height, FindProposer(round: 0).PublicKey);

    private ValidatorCore Start(SigningKey key)
    {
        var timeouts = new ConsensusTimeouts(Second, Second, Second);
        var core = new ValidatorCore(TestChain.ChainId, key, SignerRow.Initial, Ed25519Scheme.Instance, timeouts);
        BeginHeight(core);
        return core;
    }

    private IReadOnlyList<ValidatorOutput> BeginHeight(ValidatorCore core)
    {
        core.Apply(new ValidatorInput.TipReached(ledger.Tip, HasUncertifiedState: false, []), NowMs);
        return core.Apply(new ValidatorInput.Elapsed(new ConsensusTimer.BlockDue(core.Height)), NowMs);
    }

    private void Propose(ValidatorCore core, string chainId)
    {
        var block = Assemble();
        var proposal = Proposal.Sign(1, 0, -1, block.Id, chainId, FindProposer(round: 0));
        core.Apply(new ValidatorInput.Received(proposal.Proposer, new ConsensusMessage.Proposed(proposal, block)), NowMs);
    }

    private TimeSpan CommitAndReadTimeout(ValidatorCore core)
    {
        var block = Assemble();
        var signers = Keys.OrderBy(key => ledger.Tip.Validators.IndexOf(key.PublicKey));
        ledger.Commit(block, TestChain.Certify(block.Header, signers), static _ => false);
        return BeginHeight(core).OfType<ValidatorOutput.Schedule>().Single().After;
    }
}
