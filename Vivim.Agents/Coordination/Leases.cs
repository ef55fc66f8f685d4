using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Coordination;

/// <summary>
/// Leases assigned tasks to agents, within one write. A lease covers only the deciding, which has no effect, and ends
/// in the same commit that logs the decisions. So a task that changes hands still takes effect once.
/// </summary>
internal sealed class Leases(AgentTables tables, AgentRegistry registry)
{
    private const int MaxLeases = 5;

    /// <summary>
    /// Orders the capable agents: first who has lost this task least often, is least busy, and is rated best.
    /// </summary>
    public List<AgentProfile> Rank(AgentAssignment assignment)
    {
        var load = tables.Assignments.ListLeased().CountBy(leased => leased.Agent).ToDictionary();
        return
        [
            .. registry.ListCapable(tables, assignment.Task.Capability)
                .OrderBy(agent => assignment.FormerAgents.Count(former => former == agent.Name))
                .ThenBy(agent => load.GetValueOrDefault(agent.Name))
                .ThenByDescending(agent => LearningCore.AdjustPriority(tables.Agents.Get(agent.Name), assignment.Task))
                .ThenByDescending(agent => agent.Definition.Weight),
        ];
    }

    /// <summary>Leases a task to the best agent.</summary>
    /// <returns>False if no capable agent runs. Otherwise the caller saves the assignment.</returns>
    public bool TryLease(AgentAssignment assignment)
    {
        var best = Rank(assignment).FirstOrDefault();
        if (best is null) return false;
        assignment.State = AssignmentState.Leased;
        assignment.Agent = best.Name;
        assignment.DeadlineMs = tables.NowMs + assignment.TimeoutMs;
        return true;
    }

    /// <summary>Returns an assignment if the agent still holds its lease.</summary>
    public AgentAssignment? FindHeld(string id, string agent) =>
        tables.Assignments.Find(id) is { State: AssignmentState.Leased } assignment && assignment.Agent == agent
            ? assignment
            : null;

    /// <summary>Leases each overdue task anew, or abandons it.</summary>
    public void ReassignOverdue()
    {
        foreach (var assignment in tables.Assignments.ListLeased().Where(leased => leased.DeadlineMs <= tables.NowMs))
        {
            if (registry.MayRunElsewhere(assignment.Agent)) continue;
            assignment.FormerAgents.Add(assignment.Agent);
            if (assignment.FormerAgents.Count >= MaxLeases || !TryLease(assignment))
            {
                assignment.State = AssignmentState.Abandoned;
            }

            tables.Assignments.Update(assignment);
        }
    }
}
