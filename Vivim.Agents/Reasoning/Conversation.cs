using Microsoft.Extensions.AI;
using Vivim.Actors.Workers;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Runtime;
using Vivim.Ai.Calls;
using Vivim.Ai.Prices;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>A model's work on one task. Tools that only read run at once; all other calls become proposals.</summary>
internal sealed class Conversation(AgentRuntime runtime, AiCalls calls, AgentProfile agent, AgentTask task)
{
    private const int MaxTurns = 8;
    private const int MaxToolCalls = 16;
    private const int RecalledFeedback = 5;

    private string model = "";
    private long usedTokens;
    private int toolCalls;

    /// <summary>What has passed the guards.</summary>
    public List<Proposal> Proposals { get; } = [];

    /// <summary>What the guards have refused. The log gets it even if the conversation fails.</summary>
    public List<Proposal> Refused { get; } = [];

    /// <summary>Whether the model was shown a stranger's text, such as a post.</summary>
    public bool HasUntrustedContent { get; private set; }

    /// <exception cref="CallRefusedException">The model cannot be called, or has exceeded a limit.</exception>
    public async Task Run(
        CallOrder order, IReadOnlyList<Route> routes, IReadOnlyList<Proposal> byRules, CancellationToken cancellation)
    {
        var capability = agent.RequireCapability(task);
        var messages = await CreateMessages(byRules, cancellation);
        var options = new ChatOptions
        {
            MaxOutputTokens = calls.OutputLimit(null),
            Tools = capability.Tools.Count == 0
                ? null
                : [.. capability.Tools.Select(agent.Tools.Require).Select(AgentPrompt.Declare)],
        };
        order = order with { Permit = call => LogAndPermit(DecisionLogKind.ModelCall, $"{call.Model}, call {call.Id}", cancellation) };
        model = routes[0].Model;
        for (var turn = 0; turn < MaxTurns; turn++)
        {
            var bound = routes.Max(route => TokenBound.OfCall(route.Price.Tokenizer, 0, messages, options))
                + options.MaxOutputTokens.Value;
            if (usedTokens + bound > capability.MaxTokens)
            {
                throw Abort($"the task would take more than {capability.MaxTokens} tokens");
            }

            var (response, receipt) = await calls.Chat(order, messages, options, cancellation);
            usedTokens += receipt.Call.Usage is { InputTokens: > 0 } usage ? usage.InputTokens + usage.OutputTokens : bound;
            model = receipt.Call.Model;
            if (await AnswerCalls(response, messages, cancellation)) continue;
            if (Proposals.Count == 0) Proposals.Add(Proposal.NoAction(response.Text) with { DecidedBy = model });
            return;
        }

        throw Abort($"the model has not decided within {MaxTurns} turns");
    }

    private async Task<List<ChatMessage>> CreateMessages(IReadOnlyList<Proposal> byRules, CancellationToken cancellation)
    {
        var content = await agent.Behavior.LoadContent(task, cancellation);
        HasUntrustedContent = content.Length > 0;
        var rated = await runtime.Store.Read(
            tables => tables.Decisions.ListCriticized(agent.Name, RecalledFeedback), cancellation);
        return AgentPrompt.CreateMessages(agent, task, content, byRules, rated);
    }

    /// <returns>Whether an answer tells the model something new, so that it needs another turn.</returns>
    private async Task<bool> AnswerCalls(ChatResponse response, List<ChatMessage> messages, CancellationToken cancellation)
    {
        var needsTurn = false;
        messages.AddRange(response.Messages);
        foreach (var call in response.Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>())
        {
            toolCalls++;
            if (toolCalls > MaxToolCalls) throw Abort($"the model has made more than {MaxToolCalls} calls for one task");
            var proposal = AgentPrompt.ParseProposal(call) with { DecidedBy = model };
            var answer = await Handle(proposal, cancellation);
            needsTurn |= answer is not null;
            messages.Add(new(ChatRole.Tool, [new FunctionResultContent(call.CallId, answer ?? "proposed")]));
        }

        return needsTurn;
    }

    /// <returns>A refusal or a read's result, or null for an accepted proposal.</returns>
    private async Task<string?> Handle(Proposal proposal, CancellationToken cancellation)
    {
        var call = Invariant.Present(proposal.Call, "a model's proposal comes from a call");
        if ((proposal.Refusal ?? agent.FindViolation(task, call)) is { } refusal)
        {
            Refused.Add(proposal with { Refusal = refusal });
            return $"refused: {refusal}";
        }

        if (agent.Tools.Require(call.Tool).Effect == ToolEffect.None && !agent.IsCritical(call))
            return await Read(call, cancellation);
        if (!Proposals.Exists(earlier => agent.AreAlike(earlier.Call!, call)))
        {
            // A tool may publish its comment under the agent's name, and a post must not dictate that.
            Proposals.Add(proposal with { Call = agent.ReplaceComment(call, "judged by an AI model") });
        }

        return null;
    }

    private async Task<string> Read(ToolCall call, CancellationToken cancellation)
    {
        try
        {
            return await agent.Run(call, $"{Guid.NewGuid():n}", Permit, cancellation);
        }
        catch (Exception e) when (e is NothingDoneException or CallRefusedException)
        {
            return $"failed: {e.Message}";
        }

        Task Permit() => LogAndPermit(DecisionLogKind.Read, $"{call.Tool} {call.Arguments}", cancellation);
    }

    private async Task LogAndPermit(DecisionLogKind kind, string detail, CancellationToken cancellation)
    {
        var entry = new DecisionLogEntry
        {
            Kind = kind,
            Agent = agent.Name,
            Detail = PrintableText.Of($"{detail}, for task {task.Id}", DecisionCore.MaxTextLength),
            DailyBudgetMicros = kind == DecisionLogKind.ModelCall ? agent.Definition.DailyBudgetMicros : 0,
        };
        await runtime.Store.Write(tables =>
        {
            tables.Agents.RequireActive(agent.Name);
            tables.Log.Append(entry);
        });
        await runtime.Guard.RequirePermit(agent.Name, isOverride: false, cancellation);
    }

    private CallRefusedException Abort(string reason)
    {
        Refused.Add(new Proposal(null, "", 0) { DecidedBy = model, Refusal = reason });
        return ErrorReason.AiLimited.Because(reason);
    }
}
