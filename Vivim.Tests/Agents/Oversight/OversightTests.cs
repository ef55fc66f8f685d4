using Akka.Actor;
using Vivim.Actors.Messaging;
using Vivim.Agents.Loop;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Oversight;

[Collection(AgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class OversightTests(AgentNode node) : IAsyncLifetime
{
    private AgentOperator Agents => node.Agents;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Agents.AssertAuditPasses();

    [Fact]
    public async Task An_override_undoes_the_act_and_the_same_task_then_needs_a_person()
    {
        Need.Sandbox();
        await Agents.Start("overruled");
        var done = await Agents.Await((await Agents.Propose("overruled", "lock", "exit")).Id, DecisionState.Done);
        await Agents.StopAgentAsync(new() { Name = "overruled" });

        var overridden = await Agents.OverrideDecisionAsync(new() { Id = done.Id, Reason = "it is the fire exit" });

        await Agents.Await(overridden.UndoneBy, DecisionState.Done);
        await Agents.OverrideDecisionAsync(new() { Id = done.Id }).AssertRefused("undoes it already");
        await Agents.Start("overruled");
        var again = Assert.Single(await Agents.Decide("overruled", """lock { "door": "\u0065xit" }"""));
        Assert.Equal(DecisionState.AwaitingApproval, again.State);
        Assert.Equal(["lock", "unlock"], node.World.ListEffects("exit"));
        var rated = await Agents.ListDecisionsAsync(new() { Agent = "overruled", Rated = true });
        Assert.Equal("it is the fire exit", Assert.Single(rated.Decisions).Feedback.Note);
    }

    [Fact]
    public async Task Feedback_reorders_the_next_cycle()
    {
        Need.Sandbox();
        await Agents.Start("learner");
        var before = await DecideTogether("before");
        Assert.True(before.Sweep < before.Polish);

        await Agents.RateDecisionAsync(new() { Id = before.Sweep, Good = false });

        var after = await DecideTogether("after");
        Assert.True(after.Polish < after.Sweep);
        var agent = await Eventually.ValueAsync(
            () => Agents.GetAgentAsync(new() { Name = "learner" }),
            now => now.LastCycle?.Trace.Contains("prioritize: polish-after (50), sweep-after (46)") == true,
            now => $"{now}");
        var steps = agent.LastCycle.Trace.Select(line => line.Split(':')[0]);
        Assert.Equal(["fetch", "prioritize", "execute", "learn", "report", "sleep"], steps);

        async Task<(long Sweep, long Polish)> DecideTogether(string round)
        {
            var busy = node.World.Hold(round);
            await Agents.Propose("sweep", "lock", round);
            await node.World.AwaitEffect(round);
            var sweep = await Agents.AssignTaskAsync(new()
            {
                Id = $"sweep-{round}",
                Capability = "sweep",
                Input = "-",
                Priority = 51,
            });
            var polish = await Agents.AssignTaskAsync(new()
            {
                Id = $"polish-{round}",
                Capability = "polish",
                Input = "-",
                Priority = 50,
            });
            busy.SetResult();
            return ((await Agents.AwaitDecided(sweep)).Decisions[0], (await Agents.AwaitDecided(polish)).Decisions[0]);
        }
    }

    [Fact]
    public async Task The_emergency_stop_cancels_the_running_call_and_holds_back_the_next()
    {
        Need.Sandbox();
        await Agents.Start("halted");
        node.World.Hold("running");
        var calls = await Agents.Decide("halted", OutsideWorld.Call("lock", "running"), OutsideWorld.Call("lock", "next"));
        await node.World.AwaitEffect("running");
        try
        {
            await Agents.StopAllAgentsAsync(new() { Reason = "drill" });

            await Agents.Await(calls[0].Id, DecisionState.InDoubt);
            await Agents.Start("halted").AssertRefused("AGENTS_STOPPED");
            Assert.Empty(node.World.ListEffects("next"));
        }
        finally
        {
            await Agents.ResumeAgentsAsync(new());
        }

        await Agents.Await(calls[1].Id, DecisionState.Done);
        Assert.Single(node.World.ListEffects("running"));
    }

    [Fact]
    public async Task A_slow_database_gives_no_permit()
    {
        await Agents.Start("worker");
        var slow = new LeapingClock();
        using var guard = new StopGuard(node.Runtime.Store, new WorkerBus(node.Actors, slow), slow);

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(
            () => guard.RequirePermit("worker", isOverride: false, default));

        Assert.Equal(ErrorReason.DatabaseUnavailable, refusal.Reason);
    }

    [Fact]
    public async Task A_successor_fences_a_live_incarnation_whose_call_still_ends_the_doubt()
    {
        Need.Sandbox();
        await Agents.Start("fenced");
        var hold = node.World.Hold("contested");
        var decision = await Agents.Propose("fenced", "lock", "contested");
        await node.World.AwaitEffect("contested");
        var runtime = node.Runtime;
        var epoch = await runtime.Store.Read(tables => tables.Agents.Get("fenced").Epoch, default);
        var former = new DecisionRecorder(
            runtime.Store, runtime.Registry, new Incarnation(runtime.Registry.Require("fenced"), epoch));

        node.Actors.ActorSelection("/system/sharding/agents/*/fenced").Tell(PoisonPill.Instance);

        await Agents.Await(decision.Id, DecisionState.InDoubt);
        await Assert.ThrowsAsync<CallRefusedException>(() => former.AskToBegin(new(decision.Task)));
        await Agents.Approve(decision, attempt: 2).AssertRefused("may still run");
        hold.SetResult();
        await Agents.Await(decision.Id, DecisionState.Done);
        Assert.Single(node.World.ListEffects("contested"));
    }

    [Theory]
    [InlineData("DELETE FROM agent_log WHERE sequence = 2", "entries 2 to 2 are missing", "do not match their anchor")]
    [InlineData("UPDATE agent_log SET entry = x'ff' WHERE sequence = 1", "entry 1 is damaged", "do not match their anchor")]
    [InlineData("DELETE FROM agent_log WHERE sequence = (SELECT max(sequence) FROM agent_log)", "do not match their anchor")]
    [InlineData("DELETE FROM agent_log; DELETE FROM agent_anchor", "the log knows 0")]
    public async Task An_omission_breaks_the_anchor(string tampering, params string[] findings)
    {
        await Agents.Start("worker", "careful", "hasty");
        await Agents.AwaitAnchored();
        using var database = AgentData.Tables.OpenFile(Path.Combine(node.Data, "agents.db"));
        database.Execute(
            "CREATE TEMP TABLE log AS SELECT * FROM agent_log; CREATE TEMP TABLE anchors AS SELECT * FROM agent_anchor");
        database.Execute(tampering);

        var report = await Agents.AuditAgentsAsync(new());

        database.Execute("REPLACE INTO agent_anchor SELECT * FROM anchors; REPLACE INTO agent_log SELECT * FROM log");
        Assert.False(report.Passed);

        // Their order depends on where the timer has ended the first anchor.
        var found = string.Join("; ", report.Checks[0].Findings);
        Assert.All(findings, finding => Assert.Contains(finding, found, StringComparison.Ordinal));
    }

    /// <summary>Two seconds pass between any two readings.</summary>
    private sealed class LeapingClock : TimeProvider
    {
        private long now;

        public override long GetTimestamp() => Interlocked.Add(ref now, 2 * TimestampFrequency);
    }
}
