using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Context;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Workers;

/// <summary>
/// The assistant of the chat and of <c>ai ask</c>. A memory worker finds the notes, a context worker fits each prompt,
/// and <see cref="ToolLoop"/> calls the model and its tools. Thread-safe.
/// </summary>
internal sealed class Assistant(ModelAccess models, ModelGate gate, NoteRecall memory, IAiWorkers workers) : IAssistant
{
    private const string Chat = "chat";
    private const string ChatKey = Allocations.Prefix + Chat;
    private const int MaxNotes = 20;

    /// <summary>Stands for every assistant where only the stop matters.</summary>
    private static readonly CallOrder AnyOrder = new("", "", CallPurpose.Chat);

    private readonly ILiveJob<RecallJob, RecallResponse> recall = workers.Define<RecallJob, RecallResponse>(
        AiWorkerType.Memory, "recall", (job, _, cancellation) => Recall(memory, job, cancellation));

    private readonly ILiveJob<ContextJob, PreparedContext> prepare = workers.Define<ContextJob, PreparedContext>(
        AiWorkerType.ContextPrep, "prepare", (job, _, _) => ContextFit.Fit(job));

    public void DeclareBudget(ChatAiOptions options, long dailyMicros)
    {
        var model = options is { Provider.Length: > 0, Model.Length: > 0 } ? $"{options.Provider}/{options.Model}" : options.Model;
        var order = new CallOrder(model, "", CallPurpose.Chat) { Provider = options.Provider, Worker = Chat, VirtualKey = ChatKey };
        models.Budgets.Declare(new DailyBudget("all people's assistants", dailyMicros, order));
    }

    public Task<long> ReadSpent(CancellationToken cancellation) => models.Budgets.ReadSpent(ChatKey, cancellation);

    public Task RequireNoStop(CancellationToken cancellation) => gate.RequireOpen(AnyOrder, cancellation);

    /// <summary>Runs a tool that a model wants. The emergency stop holds it back, and cancels it.</summary>
    /// <inheritdoc cref="Toolbox.Run"/>
    public async Task<string> RunTool(Toolbox tools, ToolJob job, string key, CancellationToken cancellation)
    {
        using var stop = gate.CancelOnStop(AnyOrder, cancellation);
        try
        {
            return await tools.Run(job, key, stop.Token, () => RequireNoStop(stop.Token));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw ErrorReason.AgentsStopped.Because("the emergency stop has cancelled the call");
        }
    }

    public async Task<string> FindModel(PersonOrder order, CancellationToken cancellation) =>
        (await models.Calls.Routes(Convert(order), _ => true, "", cancellation))[0].Model;

    public Task<ModelAnswer> Answer(PersonOrder order, Question question, CancellationToken cancellation) =>
        Answer(Convert(order), question, cancellation);

    /// <inheritdoc cref="IAssistant.Answer"/>
    public async Task<ModelAnswer> Answer(CallOrder order, Question question, CancellationToken cancellation)
    {
        order = order with { Tools = [.. (question.Options.Tools ?? []).Select(tool => tool.Name)] };
        var tokenizer = PromptSize.FindTokenizer(await models.Calls.Routes(order, _ => true, "", cancellation));
        var notes = await FindNotes(question, cancellation);
        var report = new ContextReport();
        var dropped = new ChatContext();
        ModelAnswer? last = null;

        using var model = new BudgetedChatClient(models, order) { Prepare = Fit, OnText = question.OnText, OnRound = Report };
        if (question.Tools is null) await model.Complete(question.Messages, question.Options, cancellation);
        else await ToolLoop.Run(model, question.Messages, question.Options, question.Tools, cancellation);
        return Invariant.Present(last, "a turn has a round");

        async Task<IReadOnlyList<ChatMessage>> Fit(IReadOnlyList<ChatMessage> messages, CancellationToken token)
        {
            var draft = new PromptDraft(question.Instructions, notes, messages);
            var job = draft.CreateJob(question.Options, tokenizer, question.MaxInputTokens);
            var fit = await prepare.Run(job, onText: null, token);
            report = fit.Report;
            dropped = draft.Summarize(fit);
            return draft.Apply(fit);
        }

        void Report(ModelRound round)
        {
            last = round.Answer;
            question.OnRound?.Invoke(new AssistantRound(round.Answer, round.Receipt, report, dropped));
        }
    }

    /// <summary>The newest notes follow the matching ones: an allergy matters to a question that never names it.</summary>
    private static async Task<RecallResponse> Recall(NoteRecall memory, RecallJob job, CancellationToken cancellation)
    {
        var notes = await memory.List(job.Owner, cancellation);
        var matching = notes.Count > 1 ? await memory.Rank(notes, job.Question, cancellation) : [];
        return new RecallResponse { Notes = { matching.Union(notes).Take(MaxNotes) } };
    }

    private async Task<IReadOnlyList<Note>> FindNotes(Question question, CancellationToken cancellation)
    {
        if (question.NotesOwner is not { } owner) return [];
        var text = question.Messages.Last(message => message.Role == ChatRole.User).Text;
        return (await recall.Run(new RecallJob { Owner = owner, Question = text }, onText: null, cancellation)).Notes;
    }

    private CallOrder Convert(PersonOrder order)
    {
        var shared = Invariant.Present(models.Budgets.Find(ChatKey), "the chat has declared its budget").Order;
        var isFree = !order.HasBudget || shared.Model == PersonOrder.Embedded;
        return (isFree ? shared with { Model = PersonOrder.Embedded, VirtualKey = "" } : shared) with
        {
            Caller = order.Person,
            Principal = order.Person,
            Purpose = order.Purpose,
            Permit = order.Permit,
            OnSettled = order.OnSettled,
        };
    }
}
