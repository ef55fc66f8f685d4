using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Context;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>A model's work on one step of a task. Reads run at once; all other calls become proposals.</summary>
/// <param name="transcript">Holds the earlier steps, and gets this one.</param>
internal sealed class Conversation(AgentRuntime runtime, ModelAccess models, AgentProfile agent, Transcript transcript)
    : IToolHandler
{
    private const int MaxTurns = 8;
    private const int MaxToolCalls = 16;

    private readonly AgentTask task = transcript.Task;
    private string model = "";
    private long usedTokens;
    private long estimatedTokens;
    private int turns;
    private int toolCalls;

    /// <summary>Whether a read or a refusal has told the model something new, so that it needs another turn.</summary>
    private bool hasNews;

    private bool hasInvalidCall;
    private bool hasAskedForConfidence;

    /// <summary>What has passed the guards.</summary>
    public List<Proposal> Proposals { get; } = [];

    /// <summary>What the guards have refused. The log gets it even if the conversation fails.</summary>
    public List<Proposal> Refused { get; } = [];

    /// <summary>Whether the model was shown a stranger's text, such as a post.</summary>
    public bool HasUntrustedContent { get; private set; }

    /// <summary>Whether the conversation has ended because of what the model has said, or because of its size.</summary>
    public bool HasBadAnswer { get; private set; }

    /// <summary>Keeps those texts out of the log.</summary>
    public QuoteFilter Quotes { get; } = new([]);

    /// <exception cref="CallRefusedException">The model cannot be called, or has exceeded a limit.</exception>
    public async Task Run(
        CallOrder order,
        IReadOnlyList<Route> routes,
        Briefing briefing,
        IReadOnlyList<Proposal> byRules,
        CancellationToken cancellation)
    {
        transcript.Steps++;
        var tools = agent.RequireCapability(task).Tools.Where(tool => !agent.IsWithheld(tool)).ToList();
        var messages = await CreateMessages(briefing, byRules, routes, cancellation);
        var options = new ChatOptions
        {
            MaxOutputTokens = models.Calls.OutputLimit(null),
            Tools = tools.Count == 0 ? null : [.. tools.Select(agent.Tools.Require).Select(AgentPrompt.Declare)],
        };
        model = routes[0].Model;
        using var client = new BudgetedChatClient(models, order with { Subject = $"task {task.Id}" })
        {
            Prepare = (prompt, _) => RequireRoom(prompt, options, PromptSize.FindTokenizer(routes)),
            OnRound = Count,
        };
        await ToolLoop.Run(client, messages, options, this, cancellation);
    }

    /// <summary>
    /// Throws if the model has wanted to act, and has given up after a refusal. That is no decision against the act.
    /// </summary>
    public void RequireValidCall()
    {
        if (hasInvalidCall && Proposals.TrueForAll(proposal => proposal.Call is null))
        {
            throw Abort("the model has made no valid call");
        }
    }

    public string? Review(ModelToolCall wanted)
    {
        toolCalls++;
        if (toolCalls > MaxToolCalls) throw Abort($"the model has made more than {MaxToolCalls} calls for one task");
        var proposal = AgentPrompt.ParseProposal(wanted);
        var call = Invariant.Present(proposal.Call, "a model's proposal comes from a call");
        if ((proposal.Refusal ?? agent.FindViolation(task, call)) is not { } refusal) return null;

        // A built-in task binds its arguments, so a wrong one may aim at somebody else.
        var isSlip = agent.Definition.IsCustom && agent.RequireCapability(task).Tools.Contains(call.Tool);
        return Refuse(wanted, isSlip ? CallStanding.Invalid : CallStanding.Forbidden, refusal);
    }

    /// <summary>Runs a read. An act is only screened and kept as a proposal.</summary>
    public Task<string> Run(ModelToolCall wanted, CancellationToken cancellation)
    {
        var call = AgentPrompt.ParseProposal(wanted).Call!;
        return agent.Tools.Require(call.Tool).Effect == ToolEffect.None && !agent.IsCritical(call)
            ? Read(wanted, call, cancellation)
            : Propose(wanted, call, cancellation);
    }

    public Task<bool> EndRound(CancellationToken cancellation) => Task.FromResult(hasNews);

    private async Task<string> Read(ModelToolCall wanted, ToolCall call, CancellationToken cancellation)
    {
        hasNews = true;
        string result;
        try
        {
            result = await agent.Run(call, $"{Guid.NewGuid():n}", () => LogAndPermit(call, cancellation), cancellation);
        }
        catch (Exception e) when (e is NothingDoneException or CallRefusedException)
        {
            result = $"failed: {e.Message}";
        }

        GuardQuotes(transcript.AddCall(wanted, CallStanding.Read, result));
        return result;
    }

    private async Task<string> Propose(ModelToolCall wanted, ToolCall call, CancellationToken cancellation)
    {
        if (Proposals.Exists(earlier => agent.AreAlike(earlier.Call!, call)))
        {
            return transcript.AddCall(wanted, CallStanding.Proposed, "proposed once already").Result;
        }

        if (await CallScreen.FindObstacle(agent, transcript, call, cancellation) is var (standing, obstacle))
        {
            return Refuse(wanted, standing, obstacle);
        }

        // A model that cannot state a confidence is asked only once. After that, a person decides its acts.
        var hasEffect = agent.Tools.Require(call.Tool).Effect != ToolEffect.None;
        if (hasEffect && !hasAskedForConfidence && AgentPrompt.FindConfidenceFault(wanted) is { } fault)
        {
            hasAskedForConfidence = true;
            return Refuse(wanted, CallStanding.Invalid, fault);
        }

        // A tool may publish its comment under the agent's name, and a post must not dictate that.
        var origin = transcript.AddCall(wanted, CallStanding.Proposed, "proposed");
        Proposals.Add(Parse(wanted) with
        {
            Call = agent.ReplaceComment(call, "judged by an AI model"),
            Link = decision => origin.Decision = decision,
        });
        return origin.Result;
    }

    /// <summary>Keeps a refusal, and returns what the model is told. The same bar twice earns it no more turns.</summary>
    private string Refuse(ModelToolCall wanted, CallStanding standing, string refusal)
    {
        var proposal = Parse(wanted) with { Refusal = Quotes.Apply(refusal) };
        if (standing != CallStanding.Barred || !Refused.Exists(earlier => earlier.Refusal == proposal.Refusal))
        {
            var logged = new ToolCall(proposal.Call) { Arguments = Quotes.Apply(proposal.Call!.Arguments) };
            Refused.Add(proposal with { Call = logged });
            hasNews = true;
        }

        hasInvalidCall |= standing != CallStanding.Barred;
        transcript.NeedsApproval |= standing == CallStanding.Forbidden;
        return transcript.AddCall(wanted, standing, $"refused: {refusal}").Result;
    }

    private Proposal Parse(ModelToolCall wanted)
    {
        var proposal = AgentPrompt.ParseProposal(wanted);
        return proposal with { DecidedBy = model, Reason = Quotes.Apply(proposal.Reason) };
    }

    private void GuardQuotes(TranscriptCall read)
    {
        foreach (var text in SocialJson.FindTexts(ToolJson.TryRead(read.Result))) Quotes.Add(text);
    }

    private async Task<List<ChatMessage>> CreateMessages(
        Briefing briefing, IReadOnlyList<Proposal> byRules, IReadOnlyList<Route> routes, CancellationToken cancellation)
    {
        HasUntrustedContent = briefing.Texts.Count > 0;
        foreach (var one in briefing.Texts.Concat(briefing.Rated.SelectMany(past => past.Texts))) Quotes.Add(one.Text);
        foreach (var call in transcript.ListCalls()) GuardQuotes(call);

        var messages = AgentPrompt.CreateMessages(agent, transcript, briefing, byRules);
        if (routes.All(route => route.Price.ImageTokens > 0)
            && await agent.Behavior.LoadPictures(task, cancellation) is { Count: > 0 } pictures)
        {
            messages.Add(AgentPrompt.CreateMessage(pictures));
        }

        return [.. messages, .. AgentPrompt.Replay(transcript)];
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
        var answer = round.Answer;
        if (answer.ToolCalls.Count > 0)
        {
            transcript.Answers.Add(new TranscriptAnswer { Text = answer.Text, Echo = answer.Echo });
            return;
        }

        if (Proposals.Count > 0) return;

        // Some models have nothing to add to an act's result.
        var isSilentEnd = transcript.Steps > 1 && string.IsNullOrWhiteSpace(answer.Text);
        if (isSilentEnd) answer = answer with { Text = "the task is done" };
        if (AnswerCheck.FindFault(answer, agent.RequireCapability(task).Tools) is { } fault) throw Abort(fault);
        Proposals.Add(Proposal.NoAction(Quotes.Apply(answer.Text)) with { DecidedBy = model });
    }

    private async Task LogAndPermit(ToolCall read, CancellationToken cancellation)
    {
        var call = task.IsPrivate ? read.Tool : $"{read.Tool} {read.Arguments}";
        var entry = new DecisionLogEntry
        {
            Kind = DecisionLogKind.Read,
            Agent = agent.Name,
            Detail = PrintableText.Of($"{call}, for task {task.Id}", DecisionCore.MaxTextLength),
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
