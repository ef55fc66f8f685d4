using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents;

/// <summary>What the tests do as an operator.</summary>
internal static class AgentSteps
{
    public static async Task Start(this AgentOperator agents, params string[] names)
    {
        foreach (var name in names) await agents.StartAgentAsync(new() { Name = name });
    }

    /// <param name="settings">Each as KEY=VALUE.</param>
    public static Task<Agent> Define(this AgentOperator agents, string name, params string[] settings) =>
        agents.DefineAgentAsync(new()
        {
            Name = name,
            Settings = { settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]) },
        });

    /// <summary>Assigns a task, and returns its decisions as the agent first logged them.</summary>
    public static async Task<List<Decision>> Decide(this AgentOperator agents, string capability, params string[] lines)
    {
        var leased = await agents.AssignTaskAsync(new() { Capability = capability, Input = string.Join('\n', lines) });
        List<Decision> decisions = [];
        foreach (var id in (await agents.AwaitDecided(leased)).Decisions)
        {
            decisions.Add((await agents.ReadDecisionLogAsync(new() { Decision = id })).Entries[^1].Decision);
        }

        return decisions;
    }

    public static async Task<Decision> Propose(this AgentOperator agents, string capability, string tool, string door) =>
        Assert.Single(await agents.Decide(capability, OutsideWorld.Call(tool, door)));

    public static Task<AgentAssignment> AwaitDecided(this AgentOperator agents, AgentAssignment assignment) => Eventually.ValueAsync(
        () => agents.GetAssignmentAsync(new() { Id = assignment.Id }), now => now.State == AssignmentState.Decided, now => $"{now}");

    public static Task<Decision> Await(this AgentOperator agents, long id, DecisionState state, TimeSpan? limit = null) =>
        Eventually.ValueAsync(
            () => agents.GetDecisionAsync(new() { Id = id }), now => now.State == state, now => $"{now}", limit);

    /// <summary>Waits until an agent has a number of decisions, and returns them oldest first.</summary>
    public static Task<List<Decision>> AwaitDecisions(this AgentOperator agents, string agent, int count) => Eventually.ValueAsync(
        async () => (await agents.ListDecisionsAsync(new() { Agent = agent })).Decisions.Reverse().ToList(),
        all => all.Count >= count,
        all => string.Join('\n', all));

    public static Task<Decision> Approve(this AgentOperator agents, Decision decision, uint attempt = 0) =>
        agents.ApproveDecisionAsync(new() { Id = decision.Id, Digest = decision.Digest, Attempt = attempt });

    public static Task AwaitAnchored(this AgentOperator agents) => Eventually.ValueAsync(
        () => agents.AuditAgentsAsync(new()), now => now.AnchoredEntries == now.Entries, now => $"{now}");

    public static async Task AssertAuditPasses(this AgentOperator agents)
    {
        var report = await agents.AuditAgentsAsync(new());
        Assert.True(report.Passed, $"{report}");
    }

    public static async Task AssertRefused(this Task call, string pattern)
    {
        var refusal = await Assert.ThrowsAsync<VivimException>(() => call);
        Assert.Matches(pattern, $"{refusal.Reason}: {refusal.Message}");
    }
}
