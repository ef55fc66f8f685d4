using Vivim.Simulator.Faults;
using Vivim.Simulator.Runs;

namespace Vivim.Tests.Simulator;

/// <summary>Fixed seeds of the simulator; random ones are for its command line.</summary>
public sealed class SimulationTests
{
    private const ulong Heights = 20;

    [Theory]
    [InlineData(4, 1, 120, false)]
    [InlineData(4, 10_001, 120, true)]
    [InlineData(1, 1, 20, false)]
    [InlineData(7, 1, 15, true)]
    public void No_promise_is_broken_whatever_goes_wrong(int validators, ulong first, int seeds, bool byzantine)
    {
        var report = Run(new RunSettings(
            validators, seeds, first, Heights, byzantine, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false,
            TimeSpan.Zero));
        Assert.True(report.Heights > (ulong)seeds * 10, $"only {report.Heights} heights");
    }

    [Fact]
    public void One_of_three_validators_recovers_its_lost_row_in_every_way()
    {
        var report = Run(new RunSettings(
            3, 80, 1, Heights, Byzantine: false, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero));
        Assert.Superset(
            new HashSet<string> { "recovered-with-lock", "recovered-at-risk", "recovered-safely" }, report.Outcomes.Keys.ToHashSet());
    }

    /// <summary>Slashes would leave keys without a node a third: under stake, and after a switch to authority.</summary>
    [Theory]
    [InlineData(525)]
    [InlineData(1138)]
    public void An_ejection_leaves_the_running_validators_a_quorum(ulong seed)
    {
        var plan = PlanMaker.AddGovernance(PlanMaker.Draw(seed, 3, Heights, byzantine: false), hasStake: true);
        Assert.Null(new Simulation(seed, plan).Run().Violation);
    }

    [Fact]
    public void A_stale_incarnation_does_not_hide_a_lost_signers_vote()
    {
        var plan = FaultPlan.Parse(
            "n3,h1,t7433,b0,RestoredBackup@879+2644:2:4,CrashAfterWrite@965+55:2:2,FailStored@1021+86:0:0,"
            + "SecondIncarnation@5642+1791:2:0,FailStored@6236+57:0:0,LostSigner@6796+87:1:1");
        Assert.Null(new Simulation(1030, plan).Run().Violation);
    }

    [Fact]
    public void No_promise_is_broken_with_real_signatures() =>
        Run(new RunSettings(
            4, 6, 1, Heights, Byzantine: true, SetChanges: false, RealSignatures: true, null, StopsAtFirst: false, TimeSpan.Zero));

    [Fact]
    public void The_set_of_validators_grows_and_shrinks_under_load() =>
        Run(new RunSettings(
            4, 20, 1, Heights, Byzantine: false, SetChanges: true, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero));

    [Theory]
    [InlineData(false, "adoptions")]
    [InlineData(true, "rogues ignored")]
    public void Miners_end_on_one_chain_whatever_goes_wrong(bool hasRogue, string outcome)
    {
        var settings = new RunSettings(
            4, 8, 1, Heights, hasRogue, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero);

        var report = Run(settings with { Work = true });

        Assert.Contains("reorganisations", report.Outcomes.Keys);
        Assert.Contains(outcome, report.Outcomes.Keys);
    }

    /// <summary>After this seed's last adoption, one pool holds several blocks of follows from unregistered senders.</summary>
    [Fact]
    public void Skipped_follows_do_not_keep_their_senders_registrations_out_of_mined_blocks() =>
        Assert.Null(new MiningSimulation(seed: 423, miners: 4, heights: 20, hasRogue: true).Run().Violation);

    [Fact]
    public void Proposals_end_as_the_model_says_whatever_goes_wrong()
    {
        var settings = new RunSettings(
            4, 12, 1, Heights, Byzantine: true, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero);

        var report = Run(settings with { Governance = true });

        Assert.True(report.Outcomes.GetValueOrDefault("executed") >= 12, $"only {string.Join(", ", report.Outcomes)}");
    }

    [Fact]
    public void Stake_and_validator_sets_move_as_the_model_says_whatever_goes_wrong()
    {
        var settings = new RunSettings(
            4, 8, 1, Heights, Byzantine: true, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero);

        var report = Run(settings with { Stake = true });

        Assert.Superset(
            new HashSet<string> { "elected", "withdraw", "escrowed", "capped-without-node" }, report.Outcomes.Keys.ToHashSet());
    }

    [Fact]
    public void Where_nothing_goes_wrong_nothing_stalls_while_the_set_changes()
    {
        var plan = FaultPlan.Parse("n4,h20,t4000,b0,SetChange@500+0:0:0");
        var result = new Simulation(1, plan).Run();
        Assert.Null(result.Violation);
        Assert.True(result.Heights >= 20);
    }

    /// <summary>Clocks run an hour ahead, and one is corrected later than the others. A liar proposes blocks with future times.</summary>
    [Theory]
    [InlineData("n4,h20,t8000,b0,ClocksAhead@500+3000:0:3600000")]
    [InlineData("n4,h20,t8000,b1,ClocksAhead@500+3000:0:3600000,InvalidBlock@100+8000:2:0")]
    [InlineData("n1,h20,t8000,b0,ClocksAhead@500+3000:0:3600000")]
    public void A_chain_whose_clocks_were_ahead_and_are_set_right_goes_on(string plan)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var violation = new Simulation(seed, FaultPlan.Parse(plan)).Run().Violation;
            Assert.True(violation is null, $"seed {seed}: {violation}");
        }
    }

    /// <summary>A transaction expires, another takes its nonce, and the node's chain goes back to before the expiry.</summary>
    [Fact]
    public void A_chain_restored_to_before_an_expiry_loses_no_transaction()
    {
        const ulong seed = 7_712_249;
        var shrunk = FaultPlan.Parse("n4,h1,t2225,b1,Partition@1038+589:2:13,RestoredBackup@2147+78:0:6");
        Assert.Null(new Simulation(seed, shrunk).Run().Violation);
        Assert.Null(new Simulation(seed, PlanMaker.Draw(seed, 4, Heights, true)).Run().Violation);
    }

    [Fact]
    public void Too_many_liars_fork_the_chain_and_are_named()
    {
        var report = Run(new RunSettings(
            4, 100, 500, Heights, Byzantine: true, SetChanges: false, RealSignatures: false, null, StopsAtFirst: false, TimeSpan.Zero));
        Assert.True(report.Disagreements >= 5, $"only {report.Disagreements} forks");
        Assert.True(report.Culprits >= report.Disagreements);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(8, true)]
    public void A_seed_means_the_same_every_time(ulong seed, bool byzantine)
    {
        var plan = PlanMaker.Draw(seed, 4, Heights, byzantine);
        var first = new Simulation(seed, plan, keepsText: true).Run();
        var second = new Simulation(seed, FaultPlan.Parse(plan.ToString()), keepsText: true).Run();
        Assert.Equal(first.TraceHash, second.TraceHash);
        Assert.Equal(first.Trace, second.Trace);
        Assert.NotEqual(first.TraceHash, new Simulation(seed + 1, plan).Run().TraceHash);
    }

    /// <summary>Two of four lie, but the oracle is told that the chain must hold: a violation that is certain to come.</summary>
    [Fact]
    public void A_violation_is_shrunk_and_replays_to_the_letter()
    {
        const string noise = "Crash@700+400:0:0,Delay@900+900:0:200,Skew@100+800:2:500,SlowDisk@600+800:3:60,Loss@400+900:0:80";
        var plan = FaultPlan.Parse($"n4,h20,t8000,b1,Fork@1000+8000:1:0,Fork@1000+8000:2:0,{noise}");
        var violation = new Simulation(5, plan).Run().Violation;
        Assert.Equal("agreement", violation?.Check);
        var shrunk = new Shrinker(5, realSignatures: false, TimeSpan.FromSeconds(20)).Shrink(plan, violation!);
        Assert.All(shrunk.Faults, fault => Assert.Equal(FaultKind.Fork, fault.Kind));
        var first = new Simulation(5, FaultPlan.Parse(shrunk.ToString()), keepsText: true).Run();
        var second = new Simulation(5, FaultPlan.Parse(shrunk.ToString()), keepsText: true).Run();
        Assert.Equal("agreement", first.Violation!.Check);
        Assert.Equal(first.Violation, second.Violation);
        Assert.Equal(first.Trace, second.Trace);
    }

    [Theory]
    [InlineData("")]
    [InlineData("n4,h20")]
    [InlineData("n4,h20,t100,b0,Crash@1+2:3")]
    [InlineData("n4,h20,t100,b0,Crush@1+2:3:4")]
    public void What_is_not_a_plan_is_refused(string text) => Assert.Throws<FormatException>(() => FaultPlan.Parse(text));

    private static SeedReport Run(RunSettings settings)
    {
        var report = new SeedRunner(settings).Run(static _ => { }, CancellationToken.None);
        Assert.True(
            report.Violation is null,
            $"seed {report.Violation?.Seed}: {report.Violation?.Check}: {report.Violation?.Message}; {report.Violation?.Replay}");
        Assert.Equal(settings.Seeds, report.Seeds);
        return report;
    }
}
