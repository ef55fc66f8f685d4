using Microsoft.Extensions.AI;
using Vivim.Actors.Workers;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Runtime;
using Vivim.Ai.Calls;
using Vivim.Ai.Context;
using Vivim.Ai.Turns;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>A model's work on one task. Tools that only read run at once; all other calls become proposals.</summary>
internal sealed class Conversation(AgentRuntime runtime, ModelAccess models, AgentProfile agent, AgentTask task) : IToolHandler
{
    private const int MaxTurns = 8;
    private const int MaxToolCalls = 16;
    private const int RecalledFeedback = 5;

    private string model = "";
    private long usedTokens;
    private long estimatedTokens;
    private int turns;
    private int toolCalls;

    /// <summary>Whether a read or a refusal has told the model something new, so that it needs another turn.</summary>
    private bool hasNews;

    /// <summary>What has passed the guards.</summary>
    public List<Proposal> Proposals { get; } = [];

    /// <summary>What the guards have refused. The log gets it even if the conversation fails.</summary>
    public List<Proposal> Refused { get; } = [];

    /// <summary>Whether the model was shown a stranger's text, such as a post.</summary>
    public bool HasUntrustedContent { get; private set; }

    /// <summary>Whether the conversation has ended because of what the model has said, or because of its size.</summary>
    public bool HasBadAnswer { get; private set; }

    /// <summary>Keeps those texts out of the log.</summary>
    public QuoteFilter Quotes { get; private set; } = new([]);

    /// <exception cref="CallRefusedException">The model cannot be called, or has exceeded a limit.</exception>
    public async Task Run(
        CallOrder order, IReadOnlyList<Route> routes, IReadOnlyList<Proposal> byRules, CancellationToken cancellation)
    {
        var capability = agent.RequireCapability(task);
        var messages = await CreateMessages(byRules, routes, cancellation);
        var options = new ChatOptions
        {
            MaxOutputTokens = models.Calls.OutputLimit(null),
            Tools = capability.Tools.Count == 0
                ? null
                : [.. capability.Tools.Select(agent.Tools.Require).Select(AgentPrompt.Declare)],
        };
        model = routes[0].Model;
        using var client = new BudgetedChatClient(models, order with { Subject = $"task {task.Id}" })
        {
            Prepare = (prompt, _) => RequireRoom(prompt, options, PromptSize.FindTokenizer(routes)),
            OnRound = Count,
        };
        await ToolLoop.Run(client, messages, options, this, cancellation);
    }

    /// <summary>Throws if the model has wanted to act, and has given up after a refusal. That is no decision against the act.</summary>
    public void RequireValidCall()
    {
        if (Refused.Count > 0 && Proposals.TrueForAll(proposal => proposal.Call is null))
        {
            throw Abort("the model has made no valid call");
        }
    }

    public string? Review(ModelToolCall wanted)
    {
        toolCalls++;
        if (toolCalls > MaxToolCalls) throw Abort($"the model has made more than {MaxToolCalls} calls for one task");
        var proposal = AgentPrompt.ParseProposal(wanted) with { DecidedBy = model };
        proposal = proposal with { Reason = Quotes.Apply(proposal.Reason) };
        var call = Invariant.Present(proposal.Call, "a model's proposal comes from a call");
        if ((proposal.Refusal ?? agent.FindViolation(task, call)) is { } refusal)
        {
            var logged = new ToolCall(call) { Arguments = Quotes.Apply(call.Arguments) };
            Refused.Add(proposal with { Call = logged, Refusal = Quotes.Apply(refusal) });
            hasNews = true;
            return $"refused: {refusal}";
        }

        if (agent.Tools.Require(call.Tool).Effect == ToolEffect.None && !agent.IsCritical(call)) return null;
        if (!Proposals.Exists(earlier => agent.AreAlike(earlier.Call!, call)))
        {
            // A tool may publish its comment under the agent's name, and a post must not dictate that.
            Proposals.Add(proposal with { Call = agent.ReplaceComment(call, "judged by an AI model") });
        }

        return "proposed";
    }

    public async Task<string> Run(ModelToolCall wanted, CancellationToken cancellation)
    {
        hasNews = true;
        var call = AgentPrompt.ParseProposal(wanted).Call!;
        try
        {
            return await agent.Run(call, $"{Guid.NewGuid():n}", () => LogAndPermit(call, cancellation), cancellation);
        }
        catch (Exception e) when (e is NothingDoneException or CallRefusedException)
        {
            return $"failed: {e.Message}";
        }
    }

    public Task<bool> EndRound(CancellationToken cancellation) => Task.FromResult(hasNews);

    private async Task<List<ChatMessage>> CreateMessages(
        IReadOnlyList<Proposal> byRules, IReadOnlyList<Route> routes, CancellationToken cancellation)
    {
        var texts = await agent.Behavior.LoadTexts(task, cancellation);
        var rated = await runtime.Store.Read(
            tables => tables.Decisions.ListCriticized(agent.Name, RecalledFeedback), cancellation);
        foreach (var past in rated) past.Texts.AddRange(await agent.Behavior.LoadTexts(past.Task, cancellation));

        HasUntrustedContent = texts.Count > 0;
        Quotes = new QuoteFilter(texts.Concat(rated.SelectMany(past => past.Texts)).Select(one => one.Text));
        var messages = AgentPrompt.CreateMessages(agent, task, texts, byRules, rated);
        if (routes.All(route => route.Price.ImageTokens > 0)
            && await agent.Behavior.LoadPictures(task, cancellation) is { Count: > 0 } pictures)
        {
            messages.Add(AgentPrompt.CreateMessage(pictures));
        }

        return messages;
    }

    private async Task<IReadOnlyList<ChatMessage>> RequireRoom(
        IReadOnlyList<ChatMessage> prompt, ChatOptions options, string knownTokenizer)
    {
        if (turns == MaxTurns) throw Abort($"the model has not decided within {MaxTurns} turns");
        var maxTokens = agent.RequireCapability(task).MaxTokens;
        var texts = prompt.SelectMany(PromptSize.ListTexts).Concat(PromptSize.ListTexts(options)).ToList();
        var overhead = PromptSize.CountOverhead(options) + options.MaxOutputTokens.GetValueOrDefault();
        var tokenizer = await PromptSize.LoadTokenizer(knownTokenizer, texts, maxTokens - usedTokens - overhead);
        estimatedTokens = overhead + PromptSize.Count(tokenizer, texts);
        return usedTokens + estimatedTokens <= maxTokens
            ? prompt
            : throw Abort($"the task would take more than {maxTokens} tokens");
    }

    private void Count(ModelRound round)
    {
        var call = Invariant.Present(round.Receipt, "only a stream is broken off").Call;
        usedTokens += call.Usage is { InputTokens: > 0 } usage ? usage.InputTokens + usage.OutputTokens : estimatedTokens;
        model = call.Model;
        turns++;
        hasNews = false;
        if (round.Answer.ToolCalls.Count > 0 || Proposals.Count > 0) return;
        if (AnswerCheck.FindFault(round.Answer, agent.RequireCapability(task).Tools) is { } fault) throw Abort(fault);
        Proposals.Add(Proposal.NoAction(Quotes.Apply(round.Answer.Text)) with { DecidedBy = model });
    }

    private async Task LogAndPermit(ToolCall read, CancellationToken cancellation)
    {
        var entry = new DecisionLogEntry
        {
            Kind = DecisionLogKind.Read,
            Agent = agent.Name,
            Detail = PrintableText.Of($"{read.Tool} {read.Arguments}, for task {task.Id}", DecisionCore.MaxTextLength),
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
        HasBadAnswer = true;
        Refused.Add(new Proposal(null, "", 0) { DecidedBy = model, Refusal = reason });
        return ErrorReason.AiLimited.Because(reason);
    }
}
