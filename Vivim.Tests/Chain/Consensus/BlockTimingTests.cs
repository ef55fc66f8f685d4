using Vivim.Chain.Consensus;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Consensus;

/// <summary>How long a validator waits before it begins a height, in milliseconds after the last block.</summary>
public sealed class BlockTimingTests
{
    private const long Floor = ChainTip.BlockFloorMs, Interval = 1_000, Idle = 30_000;

    private static readonly ValidatorInput Work = new ValidatorInput.WorkArrived();

    private TestChain chain = null!;
    private ValidatorCore core = null!;

    [Theory]
    [InlineData(4, Interval)]
    [InlineData(5, Floor)]
    public void A_transaction_and_its_proof_wait_only_for_the_floor_from_version_5(uint version, long wait)
    {
        Start(new TestChain(rulesVersion: version, validators: TestChain.Validators(4)));

        Assert.Equal(Idle, Commit());
        Assert.Equal(wait, Apply(Work));
        Assert.Equal(wait, Commit(new Person("ann").Register()));
        Assert.Equal(Idle, Commit());
    }

    [Fact]
    public void Work_that_no_block_takes_soon_gets_only_a_block_in_each_interval()
    {
        Start(new TestChain(rulesVersion: 5, validators: TestChain.Validators(4)));
        Commit();

        var waits = Enumerable.Range(0, 6).Select(_ =>
        {
            var wait = Apply(Work);
            Commit();
            return wait;
        });

        Assert.Equal([Floor, Floor, Floor, Floor, Interval, Interval], waits);
        Apply(Work);
        Assert.Equal(Floor, Commit(new Person("ann").Register()));
    }

    [Theory]
    [InlineData(GenesisFile.ProofOfAuthority, true, Floor)]
    [InlineData(GenesisFile.ProofOfStake, false, Floor)]
    [InlineData(GenesisFile.ProofOfStake, true, Interval)]
    public void Where_signatures_count_a_block_waits_for_the_precommit_of_a_slow_validator_that_runs(string power, bool runs, long wait)
    {
        Start(new StakedChain(votingPower: power, rulesVersion: 5).Chain);
        Commit();
        var slow = TestChain.ValidatorOf(3).Key;
        chain.Absent.Add(slow.PublicKey);
        var status = new ConsensusMessage.Status(chain.NextHeight, 0, 0, null, default, default, false);
        if (runs) Apply(new ValidatorInput.Received(slow.PublicKey, status));

        Assert.Equal(wait, Commit(new Person("ann").Register()));

        if (wait == Floor) return;
        var tip = chain.Ledger.Tip;
        var late = Vote.Sign(VoteType.Precommit, tip.Height, 0, tip.BlockId, TestChain.ChainId, slow);
        Assert.Equal(Floor, Apply(new ValidatorInput.Received(slow.PublicKey, new ConsensusMessage.Voted(late))));
    }

    [Fact]
    public void Nobody_waits_for_the_proposal_of_a_validator_that_has_been_silent_for_five_seconds()
    {
        Start(new TestChain(rulesVersion: 5, validators: TestChain.Validators(4)));
        for (var tick = 0; tick < ValidatorCore.QuietTicks; tick++) Apply(new ValidatorInput.Tick());

        Assert.Equal(TimeSpan.Zero, BeginOthersTurn(isHeard: false));
        Assert.Equal(TimeSpan.FromSeconds(1), BeginOthersTurn(isHeard: true));

        TimeSpan BeginOthersTurn(bool isHeard)
        {
            do Commit();
            while (chain.Ledger.Tip.Proposers.Proposer(0) == TestChain.ValidatorOf(0).Key.PublicKey);
            var status = new ConsensusMessage.Status(chain.NextHeight, 0, 0, null, default, default, false);
            if (isHeard) Apply(new ValidatorInput.Received(chain.Ledger.Tip.Proposers.Proposer(0), status));
            var due = new ValidatorInput.Elapsed(new ConsensusTimer.BlockDue(chain.NextHeight));
            return core.Apply(due, chain.NextTimeMs).OfType<ValidatorOutput.Schedule>().Single().After;
        }
    }

    private void Start(TestChain started)
    {
        chain = started;
        var second = TimeSpan.FromSeconds(1);
        core = new ValidatorCore(
            TestChain.ChainId, TestChain.ValidatorOf(0).Key, SignerRow.Initial, Ed25519Scheme.Instance, new(second, second, second));
        Apply(new ValidatorInput.TipReached(chain.Ledger.Tip, false, []));
    }

    private long? Commit(params TransactionEnvelope[] transactions)
    {
        chain.Commit(transactions);
        return Apply(new ValidatorInput.TipReached(chain.Ledger.Tip, chain.Ledger.HasUncertifiedState, []));
    }

    private long? Apply(ValidatorInput input) => (long?)core.Apply(input, chain.Ledger.Tip.TimeMs)
        .OfType<ValidatorOutput.Schedule>()
        .LastOrDefault(schedule => schedule.Timer is ConsensusTimer.BlockDue)?.After.TotalMilliseconds;
}
