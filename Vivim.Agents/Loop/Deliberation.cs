using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Telemetry;
using Vivim.Agents.Coordination;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>Turns an agent's reasoning into logged decisions and votes.</summary>
internal sealed class Deliberation(AgentRuntime runtime, Reasoner reasoner, Incarnation incarnation)
{
    private readonly DecisionRecorder recorder = new(runtime.Store, runtime.Registry, incarnation);
    private readonly TaskTraces traces = new(runtime);

    private AgentProfile Agent => incarnation.Agent;

    /// <summary>Decides a task, or its next step, and logs the decisions.</summary>
    /// <exception cref="CallRefusedException">A temporary refusal, or AGENTS_STOPPED.</exception>
    public async Task<List<Decision>> Decide(WorkItem item, CancellationToken cancellation)
    {
        var earlier = Agent.Definition.IsCustom
            ? await runtime.Store.Read(tables => new TaskSteps(tables, Agent).Find(item.Task), cancellation)
            : null;
        if (item.Permission is null)
        {
            // A person has denied the stalled step's next try, or has let it expire.
            if (earlier is { IsStalled: true }) return await recorder.Abandon(item);
            if (earlier is null && Agent.Definition.Level == AutonomyLevel.Manual) return await recorder.AskToBegin(item);
        }

        var trace = await traces.BeginStep(Agent.Name, item.Task, isFirst: earlier is null, cancellation);
        var decisions = await recorder.Record(item, await Propose(item.Task, earlier, trace, cancellation));
        foreach (var vote in decisions.SelectMany(decision => decision.Votes)) runtime.Region.Wake(vote.Agent);
        return decisions;
    }

    /// <summary>Votes on each critical decision that waits for this agent.</summary>
    public async Task Vote(CancellationToken cancellation)
    {
        var awaiting = await runtime.Store.Read(
            tables => new Voting(tables, runtime.Registry).ListAwaiting(Agent.Name), cancellation);
        foreach (var decision in awaiting)
        {
            var key = await runtime.Keys.Open(Agent.Name, cancellation);
            var ballot = await FormOpinion(decision, cancellation);
            await runtime.Store.Write(tables =>
            {
                incarnation.RequireActive(tables);
                if (ballot is null) EndVote(tables, decision.Id);
                else new Voting(tables, runtime.Registry).Cast(decision.Id, ballot, key, runtime.ChainId);
            });
            runtime.Region.Wake(decision.Agent);
        }
    }

    private static bool IsTransient(Exception failure) => failure is DbException
        || (failure is CallRefusedException { Reason: var reason }
            && (reason.IsTemporary || reason == ErrorReason.AgentsStopped));

    /// <summary>
    /// A voter without an opinion must not count against the act, so the vote times out now, and a person decides.
    /// </summary>
    private void EndVote(AgentTables tables, long id)
    {
        if (tables.Decisions.Require(id) is not { State: DecisionState.Voting } decision) return;
        decision.MoveTo(DecisionState.Voting, $"the model of {Agent.Name} has given no answer", tables.NowMs);
        tables.Decisions.Save(decision);
    }

    /// <summary>A voter decides the task without seeing the proposal, and approves if it reaches the same act.</summary>
    /// <returns>Null if its model has given no answer.</returns>
    private async Task<Ballot?> FormOpinion(Decision decision, CancellationToken cancellation)
    {
        if (decision.Agent == Agent.Name) return new Ballot(Agent.Name, Approves: true, "it is the proposer");
        var trace = await traces.Resume(decision, cancellation);
        var verdict = await Propose(decision.Task, earlier: null, trace, cancellation);
        if (verdict.IsOpen) return null;
        var proposals = verdict.Proposals;
        if (proposals.Where(proposal => proposal.Refusal is not null).ToList() is { Count: > 0 } refused)
        {
            var vote = new WorkItem(new AgentTask(decision.Task) { Id = $"vote/{decision.Id}" });
            await recorder.Record(vote, verdict with { Proposals = refused, Transcript = null });
        }

        var drafts = proposals.Select(proposal => Agent.Draft(decision.Task, proposal)).ToList();
        if (drafts.Find(Supports) is { } agreeing)
            return new Ballot(Agent.Name, Approves: true, agreeing.Reason);
        return new Ballot(Agent.Name, Approves: false, drafts[0].Note.Length > 0 ? drafts[0].Note : drafts[0].Reason);

        bool Supports(Decision own) => own.IsOpen() && Agent.AreAlike(own.Call, decision.Call)
            && (own.Confidence > AutonomyCore.ConfidenceThreshold || own.Confidence >= decision.Confidence);
    }

    private async Task<Verdict> Propose(
        AgentTask task, Transcript? earlier, ActivityContext? trace, CancellationToken cancellation)
    {
        using var span = AiSpan.StartOperation("invoke_agent", Agent.Name, trace)
            ?.Set("gen_ai.agent.name", Agent.Name)
            .Set("vivim.capability", task.Capability);
        try
        {
            var verdict = await Reason(task, earlier, cancellation);
            if (verdict.Failure is { } failure) span?.Fail(UpperSnakeCase.Of($"{failure.Kind}"));
            return verdict;
        }
        catch (Exception e)
        {
            span?.Fail(e);
            throw;
        }
    }

    /// <summary>
    /// A task that can never be decided is refused or left to a person, so that it does not block those behind it.
    /// </summary>
    private async Task<Verdict> Reason(AgentTask task, Transcript? earlier, CancellationToken cancellation)
    {
        using var stop = runtime.Guard.CancelOnStop(Agent.Name, cancellation);
        try
        {
            return await reasoner.Decide(Agent, task, earlier, stop.Token);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            throw ErrorReason.AgentsStopped.Because();
        }
        catch (Exception e) when (!IsTransient(e))
        {
            runtime.Log.LogWarning(e, "the agent {Agent} cannot decide the task {Task}", Agent.Name, task.Id);
            return new Verdict([new Proposal(null, "the task cannot be decided", 0) { Refusal = e.Message }])
            {
                Failure = new ModelFailure { Kind = ModelFailureKind.BadAnswer, Cause = e.Message },
                IsOpen = Agent.Behavior.NeedsVerdict(task, byRules: []),
            };
        }
    }
}
