using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class UpgradeProposalTests
{
    private static readonly V1.SubmitProposal Upgrade = new() { Upgrade = new() { Version = ExecutionRules.Trial } };

    [Fact]
    public void An_upgrade_waits_for_three_quarters_of_the_signals_and_begins_with_an_epoch()
    {
        var chain = new GovernedChain(rulesVersion: ExecutionRules.Newest);
        var height = chain.Enact(Upgrade).EffectiveHeight;
        var slot = chain.System.Upgrade!.Slot;
        Assert.Equal(1UL, slot % GovernedChain.Terms.EpochHeights);
        Assert.InRange(height - chain.Chain.NextHeight, 8UL, 11UL);

        Signal(chain, 0, 1);
        chain.Chain.HurryTo(slot);
        Assert.Equal(new UpgradePlan(1, ExecutionRules.Trial, slot + 4, Postponements: 1), chain.System.Upgrade);

        Signal(chain, 2);
        chain.Chain.HurryTo(slot + 4);
        chain.Chain.Commit();
        var versions = chain.Chain.Stored().TakeLast(2).Select(stored => stored.Block.Header.RulesVersion);
        Assert.Equal([ExecutionRules.Newest, ExecutionRules.Trial], versions);
        Assert.Null(chain.System.Coming);
    }

    [Fact]
    public void An_upgrade_without_signals_is_dropped_after_eight_more_epochs()
    {
        var chain = new GovernedChain(rulesVersion: ExecutionRules.Newest);
        chain.Enact(Upgrade);
        var slot = chain.System.Upgrade!.Slot;

        chain.Chain.HurryTo(slot + 31);
        Assert.NotNull(chain.System.Upgrade);
        chain.Chain.HurryTo(slot + 32);

        Assert.Null(chain.System.Upgrade);
        Assert.Equal(ExecutionRules.Newest, chain.System.RulesVersion);
    }

    [Fact]
    public void A_program_without_the_rules_knows_of_them_from_the_votes_and_executes_the_last_old_block()
    {
        var chain = new GovernedChain(newestRules: ExecutionRules.Newest, rulesVersion: ExecutionRules.Newest);
        var id = chain.Propose(Upgrade);
        chain.Vote(id, "yy--");
        Assert.Null(chain.System.Coming);
        chain.Vote(id, "--y-");
        Assert.Equal(new ComingRules(id, Height: 0), chain.System.Coming);

        chain.Advance(id);
        chain.Advance(id);
        var height = chain.GetProposal(id).EffectiveHeight;
        Assert.Equal(new ComingRules(id, height), chain.System.Coming);

        Signal(chain, 0, 1, 2);
        chain.Chain.HurryTo(chain.System.Upgrade!.Slot);
        Assert.Throws<RulesVersionUnknownException>(() => chain.Chain.Assemble([]));
    }

    [Theory]
    [InlineData(0U)]
    [InlineData(ExecutionRules.Newest)]
    [InlineData(ExecutionRules.Trial + 1)]
    public void Only_the_next_version_can_be_proposed_or_signalled(uint version)
    {
        var chain = new GovernedChain(rulesVersion: ExecutionRules.Newest);
        var validator = chain.Validators[0];
        var proposal = GovernedChain.Submit(new() { Upgrade = new() { Version = version } });

        Assert.Equal("UPGRADE_IMPOSSIBLE", chain.Send(validator, proposal));
        Assert.Equal("UPGRADE_IMPOSSIBLE", chain.Send(validator, new() { SignalUpgrade = new() { Version = version } }));
    }

    private static void Signal(GovernedChain chain, params int[] validators)
    {
        foreach (var index in validators)
        {
            var signal = new V1.SignalUpgrade { Version = ExecutionRules.Trial };
            Assert.Equal("OK", chain.Send(chain.Validators[index], new() { SignalUpgrade = signal }));
        }
    }
}
