using Vivim.Agents.Behaviors;
using Vivim.Agents.Coordination;
using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>A task, and the agent's claim to it.</summary>
internal sealed record WorkItem(AgentTask Task)
{
    /// <summary>The id of the assignment whose lease the agent holds, if any.</summary>
    public string? Assignment { get; init; }

    /// <summary>The id of the approved decision to begin the task, if any.</summary>
    public long? Permission { get; init; }
}

/// <summary>
/// Logs all decisions of a task in one commit, and routes each: to mediation, a vote, a person or its start.
/// </summary>
internal sealed class DecisionRecorder(AgentStore store, AgentRegistry registry, Incarnation incarnation)
{
    private AgentProfile Agent => incarnation.Agent;

    /// <returns>The decisions, or none if the agent has lost its claim meanwhile.</returns>
    public Task<List<Decision>> Record(WorkItem item, IEnumerable<Proposal> proposals) =>
        Commit(item, [.. proposals.Select(proposal => Agent.Draft(item.Task, proposal))]);

    /// <summary>Asks a person whether a manual agent may work on a task.</summary>
    public Task<List<Decision>> AskToBegin(WorkItem item)
    {
        var decision = Agent.Draft(item.Task, Proposal.NoAction("the agent asks before it looks into a task"));
        decision.State = DecisionState.Unspecified;
        decision.Call = new ToolCall { Tool = DecisionCore.BeginTask, Arguments = "{}" };
        decision.Effect = ToolEffect.None;
        decision.Target = item.Task.Id;
        return Commit(item, [decision]);
    }

    private static bool TryUsePermission(AgentTables tables, long id)
    {
        var permission = tables.Decisions.Require(id);
        if (permission.State != DecisionState.Scheduled) return false;
        permission.MoveTo(DecisionState.Done, "the task is decided; see: vivim agents list");
        tables.Decisions.Save(permission);
        return true;
    }

    private Task<List<Decision>> Commit(WorkItem item, List<Decision> decisions) => store.Write(tables =>
    {
        var memory = incarnation.RequireActive(tables);
        var assignment = item.Assignment is { } id ? new Leases(tables, registry).FindHeld(id, Agent.Name) : null;
        if (item.Assignment is not null && assignment is null) return [];
        if (item.Permission is { } permission && !TryUsePermission(tables, permission)) return [];

        foreach (var decision in decisions)
        {
            decision.Confidence = LearningCore.AdjustConfidence(memory, decision);
            if (decision.IsOpen()) Route(tables, decision);
            else tables.Decisions.Save(decision);
        }

        if (assignment is not null)
        {
            assignment.State = AssignmentState.Decided;
            assignment.Decisions.AddRange(decisions.Select(decision => decision.Id));
            tables.Assignments.Update(assignment);
        }

        return decisions;
    });

    private void Route(AgentTables tables, Decision decision)
    {
        tables.Decisions.Identify(decision);
        var rivals = new Mediator(tables, registry).Mediate(decision);
        if (decision.State == DecisionState.Unspecified)
        {
            if (Agent.IsCritical(decision.Call)) new Voting(tables, registry).Open(Agent, decision);
            else new ApprovalGate(tables, Agent).Admit(decision);
        }

        tables.Decisions.Save(decision);
        rivals.ForEach(rival => tables.Decisions.Save(rival));
    }
}
