using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Coordination;

/// <summary>Enforces deadlines, and keeps the running agents' actors alive. Two nodes may do so at once.</summary>
internal sealed class AgentCoordinator(AgentRuntime runtime)
{
    /// <summary>
    /// Ends what is overdue, and wakes the agents. During an emergency stop it leaves everything as it is.
    /// </summary>
    public async Task Sweep(CancellationToken cancellation)
    {
        if (await runtime.Store.Read(tables => tables.Agents.ReadStop().Stopped, cancellation)) return;
        if (await runtime.Store.Read(IsAnythingOverdue, cancellation)) await runtime.Store.Write(EnforceDeadlines);
        foreach (var (agent, hasWork) in await runtime.Store.Read(ListAgentsToWake, cancellation))
        {
            var isDefined = AgentDefinition.IsDelegate(agent) || runtime.Registry.Find(agent) is not null;
            if (isDefined) runtime.Region.Wake(agent, hasWork);
        }
    }

    private static bool IsAnythingOverdue(AgentTables tables) =>
        tables.Decisions.ListOverdue(DecisionState.AwaitingApproval).Count > 0
        || tables.Decisions.ListOverdue(DecisionState.Voting).Count > 0
        || tables.Assignments.ListLeased().Exists(assignment => assignment.DeadlineMs <= tables.NowMs);

    private static Dictionary<string, bool> ListAgentsToWake(AgentTables tables)
    {
        var busy = tables.Decisions.ListBusyAgents();
        var voters = tables.Decisions.ListInState(DecisionState.Voting)
            .SelectMany(decision => decision.Votes)
            .Where(vote => vote.Signature.IsEmpty)
            .Select(vote => vote.Agent);
        HashSet<string> withWork = [.. busy, .. voters, .. tables.Assignments.ListLeased().Select(leased => leased.Agent)];
        var agents = tables.Agents.ListRunning().ToDictionary(agent => agent, withWork.Contains);

        // A delegate has an actor only while it has work.
        foreach (var agent in busy.Where(AgentDefinition.IsDelegate)) agents[agent] = true;

        // A stopped agent still carries out overrides, and accounts for a call that a crash has interrupted.
        foreach (var agent in busy.Except(agents.Keys).ToList())
        {
            var runnable = tables.Decisions.ListRunnable(agent);
            if (runnable.Exists(decision => decision.IsOverride() || decision.State == DecisionState.Started))
            {
                agents[agent] = true;
            }
        }

        return agents;
    }

    private void EnforceDeadlines(AgentTables tables)
    {
        foreach (var decision in tables.Decisions.ListOverdue(DecisionState.AwaitingApproval))
        {
            decision.MoveTo(DecisionState.Expired, "nobody has approved it in time");
            tables.Decisions.Save(decision);
        }

        new Voting(tables, runtime.Registry).EscalateOverdue(runtime.ChainId);
        new Leases(tables, runtime.Registry).ReassignOverdue();
    }
}
