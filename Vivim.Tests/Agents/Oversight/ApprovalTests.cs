using Vivim.Agents.Decisions;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Oversight;

[Collection(AgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class ApprovalTests(AgentNode node) : IAsyncLifetime
{
    private AgentOperator Agents => node.Agents;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Agents.AssertAuditPasses();

    [Fact]
    public async Task One_task_gets_five_behaviours()
    {
        Need.Sandbox();
        await Agents.Start("manual", "advisory", "assisted", "autonomous", "full");

        Assert.Equal(["begin_task asks"], await Describe("manual"));
        Assert.Equal(["lock asks", "demolish asks"], await Describe("advisory"));
        Assert.Equal(["lock waits", "demolish asks"], await Describe("assisted"));
        Assert.Equal(["lock runs", "demolish asks"], await Describe("autonomous"));
        Assert.Equal(["lock runs", "demolish runs"], await Describe("full"));
        Assert.Equal(["lock", "lock", "demolish"], node.World.ListEffects("levels"));

        await Agents.Approve(Assert.Single(await Agents.AwaitDecisions("manual", 1)));
        var manual = await Agents.AwaitDecisions("manual", 3);
        Assert.Equal(
            [DecisionState.Done, DecisionState.AwaitingApproval, DecisionState.AwaitingApproval],
            manual.Select(one => one.State));

        async Task<List<string>> Describe(string agent)
        {
            List<string> behaviours = [];
            string[] task = [OutsideWorld.Call("lock", "levels"), OutsideWorld.Call("demolish", "levels")];
            foreach (var decision in await Agents.Decide(agent, task))
            {
                var verb = decision.State == DecisionState.AwaitingApproval ? "asks"
                    : decision.DueMs > decision.CreatedMs ? "waits" : "runs";
                if (verb == "runs") await Agents.Await(decision.Id, DecisionState.Done);
                behaviours.Add($"{decision.Call.Tool} {verb}");
            }

            return behaviours;
        }
    }

    [Fact]
    public async Task An_assisted_act_begins_after_its_delay()
    {
        Need.Sandbox();
        await Agents.Start("prompt");

        var done = await Agents.Await((await Agents.Propose("prompt", "lock", "delayed")).Id, DecisionState.Done);

        var log = await Agents.ReadDecisionLogAsync(new() { Decision = done.Id });
        Assert.True(
            log.Entries.Single(entry => entry.Decision.State == DecisionState.Started).AtMs >= done.CreatedMs + 200);
    }

    [Fact]
    public async Task An_approval_fits_one_call_and_works_once()
    {
        Need.Sandbox();
        await Agents.Start("careful");
        var shed = await Agents.Propose("careful", "demolish", "shed");
        var house = await Agents.Propose("careful", "demolish", "house");
        await Agents.ApproveDecisionAsync(new() { Id = house.Id, Digest = shed.Digest }).AssertRefused("DECISION_CONFLICT.*digest");

        var refusals = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => Record.ExceptionAsync(() => Agents.Approve(shed)).AsTask()));

        await Agents.Await(shed.Id, DecisionState.Done);
        Assert.Single(refusals, refusal => refusal is null);
        Assert.Equal([shed.Digest], node.World.ListKeys("shed"));
        Assert.Empty(node.World.ListEffects("house"));
    }

    [Fact]
    public async Task A_proposal_expires()
    {
        await Agents.Start("hasty");

        var expired = await Agents.Await((await Agents.Propose("hasty", "lock", "late")).Id, DecisionState.Expired);

        await Agents.Approve(expired).AssertRefused("is expired");
    }

    [Theory]
    [InlineData("lock", 0, DecisionState.Expired)]
    [InlineData("restart_worker", 1, DecisionState.Refused)]
    [InlineData("lock", 1, DecisionState.Scheduled)]
    public async Task An_approval_counts_only_in_time_and_within_todays_grant(
        string tool, long remainingMs, DecisionState state)
    {
        var decision = new Decision
        {
            Task = new() { Capability = "careful" },
            Call = new() { Tool = tool, Arguments = """{"door":"x"}""" },
            State = DecisionState.Scheduled,
        };

        await node.Runtime.Store.Write(tables =>
        {
            decision.Approval = new() { Digest = decision.ComputeDigest(), ExpiresMs = tables.NowMs + remainingMs };
            new ApprovalGate(tables, node.Runtime.Registry.Require("careful")).Confirm(decision);
        });

        Assert.Equal(state, decision.State);
    }

    [Fact]
    public async Task Beyond_its_hourly_limit_an_agent_asks()
    {
        await Agents.Start("limited");

        Assert.Matches("limit of 0 acts", (await Agents.Propose("limited", "lock", "surplus")).Note);
    }

    [Fact]
    public async Task After_a_failure_only_an_idempotent_call_is_repeated_without_a_person()
    {
        Need.Sandbox();
        await Agents.Start("worker");
        var paint = await Agents.Propose("worker", "paint", "fails-once-a");
        var doubtful = await Agents.Propose("worker", "lock", "fails-once-b");

        await Agents.Await(paint.Id, DecisionState.Done);
        await Agents.Await(doubtful.Id, DecisionState.InDoubt);
        await Agents.Approve(doubtful).AssertRefused("may have happened");
        Assert.Equal([paint.Digest, paint.Digest], node.World.ListKeys("fails-once-a"));
        Assert.Single(node.World.ListEffects("fails-once-b"));

        await Agents.Approve(doubtful, attempt: 2);
        Assert.Equal(2u, (await Agents.Await(doubtful.Id, DecisionState.Done)).Attempts);
    }

    [Fact]
    public async Task A_bad_request_is_told_its_fault()
    {
        await Agents.Start("nobody\0").AssertRefused("AGENT_UNKNOWN.*there are: advisory");
        await Agents.ListDecisionsAsync(new() { Agent = "nobody" }).AssertRefused("AGENT_UNKNOWN");
        await Agents.ReadDecisionLogAsync(new() { Limit = 101 }).AssertRefused("at most 100");
        await Agents.DenyDecisionAsync(new() { Id = -1 }).AssertRefused("DECISION_UNKNOWN");
        await Agents.Decide("juggling", "three balls").AssertRefused("NO_CAPABLE_AGENT");
        await Agents.Decide("worker", new string('語', 4_001)).AssertRefused("1 to 4000 characters");
    }
}
