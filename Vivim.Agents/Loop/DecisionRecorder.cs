using Vivim.Agents.Coordination;
using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>A task, and the agent's claim to it.</summary>
internal sealed record WorkItem(AgentTask Task)
{
    /// <summary>The id of the assignment whose lease the agent holds, if any.</summary>
    public string? Assignment { get; init; }

    /// <summary>The id of the approved decision to begin the task, if any.</summary>
    public long? Permission { get; init; }

    /// <summary>Whether that decision is instead a question to a person, which a model's answer makes needless.</summary>
    public bool IsHandedOver { get; init; }
}

/// <summary>
/// Logs all decisions of a task in one commit, and routes each: to mediation, a vote, a person or its start.
/// </summary>
internal sealed class DecisionRecorder(AgentStore store, AgentRegistry registry, Incarnation incarnation)
{
    private AgentProfile Agent => incarnation.Agent;

    /// <returns>The decisions, or none if the agent has lost its claim meanwhile.</returns>
    public Task<List<Decision>> Record(WorkItem item, Verdict verdict) => Commit(item, (tables, permission) =>
    {
        if (!verdict.Proposals[0].IsFinal) RememberOutage(tables, verdict.Failure);
        var steps = new TaskSteps(tables, Agent);
        if (verdict is not { IsOpen: true, Failure: { } failure })
        {
            if (permission is not null) Close(tables, permission);
            var decisions = Log(tables, item, verdict.Proposals);
            steps.Conclude(item.Task, verdict.Transcript, decisions);
            return decisions;
        }

        steps.Stall(item.Task);

        // The rules' acts do not wait for the model, and are not repeated with each try.
        var isFirstTry = permission is not { FailedReviews: > 0 };
        var settled = verdict.Proposals.Where(one => one.Refusal is not null || (isFirstTry && IsAct(one)));
        return [.. Log(tables, item, settled), new OpenReviews(tables, Agent).Keep(item.Task, permission, failure)];
    });

    /// <summary>Asks a person whether a manual agent may work on a task.</summary>
    public Task<List<Decision>> AskToBegin(WorkItem item) => Commit(item, (tables, _) =>
    {
        var decision = Agent.DraftPermission(item.Task, "the agent asks before it looks into a task");
        Route(tables, decision);
        return [decision];
    });

    /// <summary>Ends a task between two steps.</summary>
    public Task<List<Decision>> Abandon(WorkItem item) => Commit(item, (tables, _) =>
    {
        new TaskSteps(tables, Agent).End(item.Task);
        return [];
    });

    private static bool IsAct(Proposal proposal) => proposal.Call is not null || proposal.Joins != 0;

    private static void Close(AgentTables tables, Decision permission)
    {
        if (permission.State == DecisionState.AwaitingApproval)
        {
            permission.MoveTo(DecisionState.Refused, "the agent has decided the task after all");
        }
        else
        {
            permission.MoveTo(DecisionState.Done, "the task is decided; see: vivim agents list");
        }

        tables.Decisions.Save(permission);
    }

    /// <param name="log">Takes the item's permission, and logs its decisions.</param>
    private Task<List<Decision>> Commit(WorkItem item, Func<AgentTables, Decision?, List<Decision>> log) => store.Write(tables =>
    {
        incarnation.RequireActive(tables);
        var assignment = item.Assignment is { } id ? new Leases(tables, registry).FindHeld(id, Agent.Name) : null;
        if (item.Assignment is not null && assignment is null) return [];
        var permission = item.Permission is { } permitted ? tables.Decisions.Require(permitted) : null;
        var expected = item.IsHandedOver ? DecisionState.AwaitingApproval : DecisionState.Scheduled;
        if (permission is not null && permission.State != expected) return [];

        var decisions = log(tables, permission);
        if (assignment is not null)
        {
            assignment.State = AssignmentState.Decided;
            assignment.Decisions.AddRange(decisions.Select(decision => decision.Id));
            tables.Assignments.Update(assignment);
        }

        return decisions;
    });

    private List<Decision> Log(AgentTables tables, WorkItem item, IEnumerable<Proposal> proposals)
    {
        var memory = tables.Agents.Get(Agent.Name);
        List<Decision> decisions = [];
        foreach (var proposal in proposals)
        {
            var decision = Agent.Draft(item.Task, proposal);
            decision.Confidence = LearningCore.AdjustConfidence(memory, decision, tables.NowMs);
            if (decision.IsOpen()) Route(tables, decision);
            else tables.Decisions.Save(decision);
            proposal.Link?.Invoke(decision.Id);
            decisions.Add(decision);
        }

        return decisions;
    }

    /// <summary>A bad answer is still an answer, and so ends an outage.</summary>
    private void RememberOutage(AgentTables tables, ModelFailure? failure)
    {
        var outage = failure is { Kind: not ModelFailureKind.BadAnswer } ? failure : null;
        if (outage is null && tables.Agents.Get(Agent.Name).ModelFailure is null) return;
        tables.Agents.Update(Agent.Name, record => record.ModelFailure = outage);
    }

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
