using System.Data.Common;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>Decides tasks: by rules first, and then by a model if there is one. It has no effects. Thread-safe.</summary>
internal sealed class Reasoner(AgentRuntime runtime, ModelAccess models, BriefingLoader briefings)
{
    /// <summary>A confidence at which no agent acts alone.</summary>
    private const double Disputed = 0.5;

    /// <summary>Returns "rules", or the model that the agent would ask now.</summary>
    public async Task<string> DescribeMethod(AgentProfile agent, CancellationToken cancellation)
    {
        try
        {
            return await FindRoutes(agent, cancellation) is [var route, ..] ? route.Model : AgentDefinition.Rules;
        }
        catch (CallRefusedException)
        {
            return AgentDefinition.Rules;
        }
    }

    /// <summary>Returns why the agent would ask no model now, or null.</summary>
    public async Task<string?> FindLackOfModel(AgentProfile agent, CancellationToken cancellation)
    {
        if (agent.Definition.Model == AgentDefinition.Rules) return $"its setting model is {AgentDefinition.Rules}";
        try
        {
            var routes = await FindRoutes(agent, cancellation);
            return routes.Count > 0 ? null : "no provider has a key; see: vivim keys add --help";
        }
        catch (CallRefusedException e)
        {
            return e.Message;
        }
    }

    /// <summary>Decides a task's next step. The rules speak only in the first.</summary>
    /// <param name="earlier">The task's steps so far, or null.</param>
    /// <exception cref="CallRefusedException">The behavior cannot decide, or AGENTS_STOPPED.</exception>
    public async Task<Verdict> Decide(
        AgentProfile agent, AgentTask task, Transcript? earlier, CancellationToken cancellation)
    {
        var byRules = earlier is null
            ? await agent.Behavior.Decide(agent.Context, task, cancellation)
            : [Proposal.NoAction("rules take no further step")];
        if (byRules.All(rule => rule.IsFinal)) return new Verdict(byRules);
        var needsVerdict = earlier is null && agent.Behavior.NeedsVerdict(task, byRules);
        var transcript = earlier is null ? new Transcript { Task = task } : new Transcript(earlier) { IsStalled = false };
        var conversation = new Conversation(runtime, models, agent, transcript);
        try
        {
            var routes = await FindRoutes(agent, cancellation);
            if (routes.Count == 0) return new Verdict(byRules);
            var briefing = await briefings.Load(agent, transcript, cancellation);
            await conversation.Run(CreateOrder(agent), routes, briefing, byRules, cancellation);
            if (needsVerdict) conversation.RequireValidCall();
            return new Verdict([.. conversation.Refused, .. Reconcile(agent, transcript, byRules, conversation)])
            {
                Transcript = transcript,
            };
        }
        catch (Exception e) when (e is not DbException && (e as CallRefusedException)?.Reason != ErrorReason.AgentsStopped)
        {
            cancellation.ThrowIfCancellationRequested();
            var failure = new ModelFailure
            {
                Kind = conversation.HasBadAnswer ? ModelFailureKind.BadAnswer : Classify(e),
                Cause = PrintableText.Of(conversation.Quotes.Apply(e.Message), DecisionCore.MaxTextLength),
                AtMs = runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds(),
                DailyBudgetMicros = agent.Definition.DailyBudgetMicros,
            };
            var fallback = byRules.Select(
                rule => rule with { Reason = $"{rule.Reason} (no model has decided: {failure.Cause})" });

            // A later step waits out an outage. After a bad answer its task ends, so that it holds up no next round.
            var isOpen = needsVerdict || (earlier is not null && failure.Kind != ModelFailureKind.BadAnswer);
            return new Verdict([.. conversation.Refused, .. fallback]) { Failure = failure, IsOpen = isOpen };
        }
    }

    /// <summary>Creates an order that the agent's budget pays for.</summary>
    public static CallOrder CreateOrder(AgentProfile agent) =>
        new(agent.Definition.Model, $"the agent {agent.Name}", CallPurpose.Agent)
        {
            Agent = agent.Name,
            VirtualKey = DailyBudgets.AgentPrefix + agent.Name,
        };

    /// <summary>What the provider holds against this one request says nothing about the next.</summary>
    private static ModelFailureKind Classify(Exception failure)
    {
        var reason = (failure as CallRefusedException)?.Reason;
        if (reason == ErrorReason.BudgetExceeded) return ModelFailureKind.BudgetSpent;
        var isOwnFault = reason is null || reason == ErrorReason.ModelFailed
            || reason.Code == Grpc.Core.StatusCode.InvalidArgument;
        return isOwnFault ? ModelFailureKind.BadAnswer : ModelFailureKind.Outage;
    }

    /// <summary>
    /// A model can add acts, but cannot drop those of the rules or make them surer. It can cast doubt on them only if
    /// it has read no stranger's text, which might plead for itself. After a forbidden call, it adds nothing unapproved.
    /// </summary>
    private static IEnumerable<Proposal> Reconcile(
        AgentProfile agent, Transcript transcript, IReadOnlyList<Proposal> byRules, Conversation conversation)
    {
        var acts = byRules.Where(rule => rule.Call is not null)
            .Where(rule => !rule.IsSuspicion || !conversation.Proposals.Exists(proposal => Replaces(proposal, rule)))
            .ToList();
        var ceiling = transcript.NeedsApproval ? Disputed : 1;
        var added = conversation.Proposals
            .Where(proposal => proposal.Call is not null || acts.Count == 0)
            .Where(proposal => !acts.Exists(rule => Agree(rule, proposal)))
            .Select(proposal => proposal with { Confidence = Math.Min(proposal.Confidence, ceiling) });
        return byRules.Where(rule => rule.Joins != 0).Concat(acts.Select(Review)).Concat(added);

        bool Replaces(Proposal proposal, Proposal rule) => Agree(rule, proposal)
            || (proposal.Call?.Tool == rule.Call?.Tool && proposal.Confidence > AutonomyCore.ConfidenceThreshold);

        bool Agree(Proposal rule, Proposal proposal) =>
            rule.Call is { } first && proposal.Call is { } second
            && agent.FindViolation(transcript.Task, first) is null && agent.AreAlike(first, second);

        Proposal Review(Proposal rule)
        {
            var agreeing = conversation.Proposals.Find(proposal => Agree(rule, proposal));
            var reviewed = agreeing
                ?? rule with { Reason = $"{rule.Reason} (the model has not proposed this)", Confidence = Disputed };
            var confidence = conversation.HasUntrustedContent
                ? rule.Confidence
                : Math.Min(rule.Confidence, reviewed.Confidence);
            return reviewed with { Call = rule.Call, Confidence = confidence };
        }
    }

    /// <returns>No route if the agent is meant to decide by rules, or there is no provider.</returns>
    private async Task<IReadOnlyList<Route>> FindRoutes(AgentProfile agent, CancellationToken cancellation)
    {
        var model = agent.Definition.Model;
        if (model == AgentDefinition.Rules || (model.Length == 0 && !(await models.Calls.Router(cancellation)).HasProvider))
        {
            return [];
        }

        return await models.Calls.Routes(CreateOrder(agent), route => !route.IsEmbedded, "calls tools", cancellation);
    }
}
