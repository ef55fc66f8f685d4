using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Telemetry;
using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>
/// Carries out an agent's decisions, one at a time: log the start, call the tool, log the outcome.
/// A start without an outcome therefore means that the act may have happened.
/// </summary>
internal sealed class DecisionRunner(AgentRuntime runtime, Incarnation incarnation)
{
    /// <summary>What a call may take beyond its tool's timeout: the wait for a permit, and for its cancellation.</summary>
    private const long DeadlineMarginMs = 5_000;

    private AgentProfile Agent => incarnation.Agent;

    /// <summary>Runs all that is due, and settles what an earlier incarnation has left started.</summary>
    /// <returns>The decisions that have run.</returns>
    public async Task<List<Decision>> RunDue(CancellationToken cancellation)
    {
        List<Decision> finished = [];
        if (runtime.UnloggedOutcomes.TryGetValue(Agent.Name, out var settle))
        {
            if (await runtime.Store.Write(settle) is { } settled) finished.Add(settled);
            runtime.UnloggedOutcomes.TryRemove(KeyValuePair.Create(Agent.Name, settle));
        }

        foreach (var due in await runtime.Store.Read(tables => tables.Decisions.ListRunnable(Agent.Name), cancellation))
        {
            cancellation.ThrowIfCancellationRequested();

            // An outage can leave many tasks to begin again, and each would cost a write here.
            if (due.BeginsTask() && due.HasValidApproval(runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds())) continue;
            var trace = await new TaskTraces(runtime).Resume(due, cancellation);
            if (await Run(due.Id, trace) is { } decision) finished.Add(decision);
        }

        return finished;
    }

    private async Task<Decision?> Run(long id, ActivityContext? trace)
    {
        Decision? attempt = null;
        var outcome = new AttemptOutcome(AttemptEnd.NotBegun, "the database was away");
        try
        {
            // The start may be stored although its commit fails.
            if (await runtime.Store.Write(tables => attempt = TryStart(tables, id)) is not { } started) return null;
            outcome = await CallTool(started, trace);
            return await runtime.Store.Write(tables => Finish(tables, started, outcome));
        }
        catch (DbException) when (attempt is { } open)
        {
            // This node knows what has happened, so no person needs to find that out.
            runtime.UnloggedOutcomes[Agent.Name] = tables => IsUnsettled(tables, open) ? Finish(tables, open, outcome) : null;
            throw;
        }
    }

    private async Task<AttemptOutcome> CallTool(Decision started, ActivityContext? trace)
    {
        using var span = AiSpan.Start("decision run", trace)
            ?.Set("gen_ai.agent.name", Agent.Name)
            .Set("vivim.decision", started.Id);
        var outcome = await new ToolAttempt(runtime, Agent, started, undo => KeepUndo(started, undo)).Run();
        if (outcome.End != AttemptEnd.Done) span?.Fail(UpperSnakeCase.Of($"{outcome.End}"));
        return outcome;
    }

    /// <summary>
    /// After a crash in the trial, the act runs again and finds its own change in place. Only the first attempt's undo
    /// leads back to the former state, so it is stored before the trial.
    /// </summary>
    private async Task KeepUndo(Decision started, ToolCall undo)
    {
        try
        {
            await runtime.Store.Write(tables =>
            {
                var decision = tables.Decisions.Require(started.Id);
                if (decision.Undo is not null || !IsUnsettled(tables, started)) return;
                decision.Undo = undo;
                tables.Decisions.Save(decision, detail: "its trial begins");
            });
        }
        catch (DbException outage)
        {
            // The trial goes on, and its outcome carries the undo too.
            runtime.Log.LogWarning("the undo of decision {Id} is not stored yet: {Cause}", started.Id, outage.Message);
        }
    }

    /// <summary>The deadline tells a start that was never stored from another node's start with the same number.</summary>
    private static bool IsUnsettled(AgentTables tables, Decision started) =>
        tables.Decisions.Find(started.Id) is { State: DecisionState.Started } stored
        && stored.Attempts == started.Attempts && stored.DueMs == started.DueMs;

    private Decision? TryStart(AgentTables tables, long id)
    {
        var isRunning = incarnation.RequireActive(tables, isOverride: true).Running;
        var decision = tables.Decisions.Require(id);
        if (decision.State == DecisionState.Started)
        {
            // The first call may still be running on another node.
            decision.Interrupt("the agent was interrupted during the call", endsMs: decision.DueMs);
            Save(tables, decision);
            return null;
        }

        if (decision.State != DecisionState.Scheduled || !(isRunning || decision.IsOverride())) return null;
        if (!new ApprovalGate(tables, Agent).Confirm(decision))
        {
            Save(tables, decision);
            return null;
        }

        // The loop takes a permission to begin as a task.
        if (decision.BeginsTask()) return null;
        var timeout = Agent.Tools.Names.Contains(decision.Call.Tool)
            ? Agent.Tools.Require(decision.Call.Tool).Timeout
            : TimeSpan.Zero;
        decision.Start(tables.NowMs + (long)timeout.TotalMilliseconds + DeadlineMarginMs);
        Save(tables, decision);
        return decision;
    }

    /// <summary>Neither a stop nor a later incarnation bars this write: what has happened belongs in the log.</summary>
    private Decision Finish(AgentTables tables, Decision started, AttemptOutcome outcome)
    {
        var decision = tables.Decisions.Require(started.Id);
        var isConclusive = outcome.End is AttemptEnd.Done or AttemptEnd.Failed;
        if (isConclusive)
        {
            decision.Result = PrintableText.Of(outcome.Result.ReplaceLineEndings(" "), DecisionCore.MaxTextLength);
            decision.Undo ??= outcome.Undo;
        }

        var isAwaited = decision.State == DecisionState.Started || (isConclusive && decision.IsOpen());
        if (!isAwaited || decision.Attempts != started.Attempts)
        {
            tables.Decisions.Save(
                decision, detail: $"attempt {started.Attempts} has ended late: {KebabCase.Of($"{outcome.End}")}");
            return decision;
        }

        switch (outcome.End)
        {
            case AttemptEnd.NotBegun:
                decision.Postpone(outcome.Note, tables.NowMs);
                break;
            case AttemptEnd.Unknown:
                decision.Interrupt(outcome.Note, tables.NowMs);
                break;
            default:
                decision.MoveTo(outcome.End == AttemptEnd.Done ? DecisionState.Done : DecisionState.Failed, outcome.Note);
                break;
        }

        if (!decision.IsOpen() && decision.Undoes == 0) Conclude(tables, decision);
        Save(tables, decision);
        return decision;
    }

    /// <summary>Learns from the outcome, and rolls back an act that has failed its verification.</summary>
    private void Conclude(AgentTables tables, Decision decision)
    {
        var tool = decision.Call.Tool;
        if (!(Agent.Tools.Names.Contains(tool) && Agent.Tools.Require(tool).DependsOnOthers))
        {
            tables.Agents.Update(Agent.Name, record => LearningCore.RecordOutcome(record, decision, tables.NowMs));
        }

        if (decision is not { State: DecisionState.Failed, Undo: { } undo }) return;
        var rollback = Agent.DraftUndo(decision, undo, $"the act has not worked: {decision.Note}", tables.NowMs);
        tables.Decisions.Save(rollback);
        decision.UndoneBy = rollback.Id;
    }

    private void Save(AgentTables tables, Decision decision)
    {
        tables.Decisions.Save(decision);
        if (decision.State == DecisionState.InDoubt)
        {
            runtime.Log.LogWarning(
                "decision {Id} of the agent {Agent} is in doubt: {Note}", decision.Id, Agent.Name, decision.Note);
        }
    }
}
