using Microsoft.Extensions.Logging;
using Vivim.Agents.Coordination;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Moderation;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Review;

namespace Vivim.Agents.Oversight;

/// <summary>
/// Lets people read, approve, deny, override and rate decisions, as agents.proto describes.
/// <c>by</c> is the calling operator's DID. Thread-safe.
/// </summary>
public sealed class DecisionReview : IDecisionReview
{
    private const int MaxListedTextLength = 500;

    private readonly AgentRuntime runtime;

    internal DecisionReview(AgentRuntime runtime) => this.runtime = runtime;

    /// <summary>Shows one decision, with the texts that it is about.</summary>
    public async Task<Decision> Get(long id, CancellationToken cancellation)
    {
        var decision = await runtime.Store.Read(tables => tables.Decisions.Require(id), cancellation);
        decision.Texts.AddRange(await LoadTexts(decision, cancellation));
        return decision;
    }

    /// <summary>Lists decisions, newest first. The open ones have the beginnings of their texts.</summary>
    public async Task<ListDecisionsResponse> List(ListDecisionsRequest request, CancellationToken cancellation)
    {
        var page = await runtime.Store.Read(
            tables =>
            {
                ValidateAgentFilter(tables, request.Agent);
                return new ListDecisionsResponse
                {
                    Decisions = { tables.Decisions.List(request, RequestFields.ValidateLimit(request.Limit)) },
                };
            },
            cancellation);
        foreach (var decision in page.Decisions.Where(decision => decision.IsOpen()))
        {
            var texts = await LoadTexts(decision, cancellation);
            decision.Texts.AddRange(
                texts.Select(one => new TaskText(one) { Text = PrintableText.Of(one.Text, MaxListedTextLength) }));
        }

        return page;
    }

    Task<WaitingStamp> IDecisionReview.ReadWaitingStamp(CancellationToken cancellation) =>
        runtime.Store.ReadForCaller(tables => tables.Decisions.ReadWaitingStamp(), cancellation);

    Task<List<long>> IDecisionReview.ListWaitingIds(CancellationToken cancellation) =>
        runtime.Store.ReadForCaller(tables => tables.Decisions.ListWaitingIds(), cancellation);

    Task<Decision?> IDecisionReview.Find(long id, CancellationToken cancellation) =>
        runtime.Store.ReadForCaller(tables => tables.Decisions.Find(id), cancellation);

    async Task<ListDecisionsResponse> IDecisionReview.ListClosedOfModeration(
        ListClosedDecisionsRequest request, CancellationToken cancellation)
    {
        var limit = RequestFields.ValidateLimit(request.Limit);
        List<Decision> closed = [];
        foreach (var agent in runtime.Registry.All.Where(agent => agent.Behavior is ModerationBehavior))
        {
            var filter = new ListDecisionsRequest
            {
                Agent = agent.Name,
                Before = request.Before,
                Closed = true,
                SkipNoAction = true,
            };
            closed.AddRange(await runtime.Store.Read(tables => tables.Decisions.List(filter, limit), cancellation));
        }

        return new() { Decisions = { closed.OrderByDescending(decision => decision.Id).Take(limit) } };
    }

    /// <summary>Reads the log, newest first.</summary>
    public Task<ReadDecisionLogResponse> ReadLog(ReadDecisionLogRequest request, CancellationToken cancellation) => runtime.Store.Read(
        tables =>
        {
            ValidateAgentFilter(tables, request.Agent);
            return new ReadDecisionLogResponse
            {
                Entries = { tables.Log.List(request, RequestFields.ValidateLimit(request.Limit)) },
                DeletedThrough = tables.Segments.FindDeletedEnd(),
            };
        },
        cancellation);

    /// <summary>Permits one run of a call.</summary>
    public Task<Decision> Approve(ApproveDecisionRequest request, string by) => Change(request.Id, (tables, decision) =>
    {
        RequireOwnAgent(decision);
        var approval = CreateApproval(tables, runtime.Registry.Require(decision.Agent), request.Digest, by);
        decision.Approve(approval, request.Attempt, tables.NowMs);
        SaveWithFeedback(tables, decision, new() { By = by, Good = true });
        new Mediator(tables, runtime.Registry).Settle(decision, by);
    });

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    public Task<Decision> Deny(DenyDecisionRequest request, string by) => Change(request.Id, (tables, decision) =>
    {
        // Declining to repeat an act says nothing against the act.
        var wasInDoubt = decision.State == DecisionState.InDoubt || decision.Attempts > 0;
        decision.Deny(RequestFields.ValidateNote(request.Reason));
        if (wasInDoubt) tables.Decisions.Save(decision, by);
        else SaveWithFeedback(tables, decision, new() { By = by, Note = request.Reason });
    });

    /// <summary>Cancels a decision, or schedules the call that undoes or compensates it.</summary>
    public Task<Decision> Override(OverrideDecisionRequest request, string by) => Change(request.Id, (tables, decision) =>
    {
        RequireOwnAgent(decision);
        RequestFields.ValidateNote(request.Reason);
        if (decision.State == DecisionState.Started) throw decision.Conflict("its call must end first");
        if (decision.UndoneBy > 0 && tables.Decisions.Require(decision.UndoneBy).State <= DecisionState.Done)
            throw decision.Conflict($"decision {decision.UndoneBy} undoes it already");

        if ((request.Compensation ?? decision.Undo) is { } call)
        {
            decision.UndoneBy = ScheduleUndo(tables, decision, call, request.Reason, by);
        }
        else if (!decision.IsPending() || decision.Attempts > 0)
        {
            throw decision.Conflict(
                $"it has no undo: name a compensating tool, or run: vivim agents feedback {decision.Id} bad");
        }

        decision.MoveTo(DecisionState.Overridden, request.Reason);
        SaveWithFeedback(tables, decision, new() { By = by, Note = request.Reason });
    });

    /// <summary>Gives feedback on a decision.</summary>
    public Task<Decision> Rate(RateDecisionRequest request, string by) => Change(request.Id, (tables, decision) =>
    {
        RequireOwnAgent(decision);
        var feedback = new DecisionFeedback
        {
            By = by,
            Good = request.Good,
            Note = RequestFields.ValidateNote(request.Note),
        };
        SaveWithFeedback(tables, decision, feedback, request.Good ? "rated good" : "rated bad");
    });

    /// <summary>An operator may keep a delegate from acting, but never make it act in its owner's name.</summary>
    private static void RequireOwnAgent(Decision decision)
    {
        if (AgentDefinition.IsDelegate(decision.Agent))
        {
            throw decision.Conflict("it belongs to a person's grant: an operator can only deny it");
        }
    }

    private static DecisionApproval CreateApproval(AgentTables tables, AgentProfile agent, string digest, string by) =>
        new() { By = by, Digest = digest, ExpiresMs = tables.NowMs + agent.Definition.ApprovalTimeoutMs };

    private static void SaveWithFeedback(
        AgentTables tables, Decision decision, DecisionFeedback feedback, string detail = "")
    {
        feedback.AtMs = tables.NowMs;

        // The answer to an agent's question says nothing about its judgement.
        if (decision.FailedReviews == 0)
        {
            tables.Agents.Update(decision.Agent, record => LearningCore.Rate(record, decision, feedback));
        }

        tables.Decisions.Save(decision, feedback.By, detail);
    }

    /// <summary>A person must be able to see and deny a decision even while the feeds are behind.</summary>
    private async Task<IReadOnlyList<TaskText>> LoadTexts(Decision decision, CancellationToken cancellation)
    {
        try
        {
            return runtime.Registry.Find(decision.Agent) is { } agent
                ? await agent.Behavior.LoadTexts(decision, cancellation)
                : [];
        }
        catch (CallRefusedException e)
        {
            return [new TaskText { Relation = "unreadable", Text = e.Message }];
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // One extension's fault must not hide the decisions of all agents.
            runtime.Log.LogError(e, "the agent {Agent} cannot load the texts of decision {Decision}", decision.Agent, decision.Id);
            return [new TaskText { Relation = "unreadable", Text = "the agent has failed to load them: see the node's log" }];
        }
    }

    private long ScheduleUndo(AgentTables tables, Decision decision, ToolCall call, string reason, string by)
    {
        var agent = runtime.Registry.Require(decision.Agent);
        var granted = agent.Capabilities.SelectMany(capability => capability.Tools).Distinct().ToList();
        if (call.Tool != decision.Undo?.Tool && !granted.Contains(call.Tool))
            throw ErrorReason.ToolForbidden.Because($"the tools of the agent {agent.Name} are: {string.Join(", ", granted)}");

        var undo = agent.DraftUndo(decision, call, reason, tables.NowMs);
        tables.Decisions.Identify(undo);
        undo.DecidedBy = by;
        undo.Approval = CreateApproval(tables, agent, undo.Digest, by);
        tables.Decisions.Save(undo, by);
        return undo.Id;
    }

    private async Task<Decision> Change(long id, Action<AgentTables, Decision> change)
    {
        var changed = await runtime.Store.Write(tables =>
        {
            var decision = tables.Decisions.Require(id);
            change(tables, decision);
            return decision;
        });
        var hasWork = changed.State is DecisionState.Scheduled or DecisionState.Overridden or DecisionState.Denied;
        if (hasWork && runtime.Registry.Find(changed.Agent) is not null) runtime.Region.Wake(changed.Agent);
        return changed;
    }

    /// <summary>The log of an agent that is no longer defined stays readable.</summary>
    private void ValidateAgentFilter(AgentTables tables, string name)
    {
        if (name.Length == 0 || AgentDefinition.IsDelegate(RequestFields.ValidateName("agent", name))) return;
        if (tables.Keys.Find(name) is null) runtime.Registry.Require(name);
    }
}
