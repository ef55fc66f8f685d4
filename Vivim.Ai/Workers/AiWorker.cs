using Google.Protobuf;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Agents.Forms.V1;
using Vivim.Ai.Context;
using Vivim.Ai.Prices;
using Vivim.Ai.Stores;
using Vivim.Ai.Tools;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ai.Workers;

/// <summary>A worker whose tasks are <see cref="AiJob"/>s. A refusal is an outcome like any other, so the task is done.</summary>
internal abstract class AiWorker<TRequest>(AiStores stores, JobSignals signals, MessageParser<TRequest> parser) : ServiceWorker
    where TRequest : IMessage<TRequest>
{
    protected AiStores Stores => stores;

    public sealed override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var id = attempt.Argument;
        var request = await stores.Run(() => stores.Jobs.OutcomeOf(id) is null ? stores.Jobs.RequestOf(id) : null, cancellationToken);
        if (request is null) return "its caller has left, or it was answered before";
        var outcome = new JobOutcome();
        try
        {
            outcome.Answer = (await Answer(parser.ParseFrom(request), id, cancellationToken)).ToByteString();
        }
        catch (CallRefusedException refusal) when (!cancellationToken.IsCancellationRequested)
        {
            outcome.Refusal = refusal.ToStored();
        }

        await stores.Run(() => stores.Jobs.Finish(id, outcome.ToByteArray()), CancellationToken.None);
        signals.Publish(id);
        return outcome.Refusal?.Reason ?? "answered";
    }

    public sealed override async Task<WorkerHealth> CheckHealth(CancellationToken cancellationToken)
    {
        await stores.Run(() => stores.Jobs.OutcomeOf(""), cancellationToken);
        return new WorkerHealth(HealthStatus.Healthy, "reads its jobs");
    }

    /// <param name="key">The idempotency key.</param>
    /// <exception cref="CallRefusedException">The caller gets this refusal.</exception>
    protected abstract Task<IMessage> Answer(TRequest request, string key, CancellationToken cancellation);
}

/// <summary>Runs one tool call. Only idempotent tools are retried.</summary>
internal sealed class ToolWorker(AiStores stores, JobSignals signals, Toolbox tools)
    : AiWorker<ToolJob>(stores, signals, ToolJob.Parser)
{
    private const string Once = "run-once", Repeatable = "run";

    public override IReadOnlyList<Job> Jobs => [new(Once, IsIdempotent: false), new(Repeatable, IsIdempotent: true)];

    public static AiJob JobOf(ToolJob job, Toolbox tools) =>
        new(Settings.AiSettings.ToolExec, tools.IsIdempotent(job.Request.Tool) ? Repeatable : Once, job) { Id = job.Request.Id };

    protected override async Task<IMessage> Answer(ToolJob request, string key, CancellationToken cancellation) =>
        new V1.ToolRun { Tool = request.Request.Tool, Result = await tools.Run(request, key, cancellation) };
}

/// <summary>Keeps and deletes notes.</summary>
internal sealed class MemoryWorker(AiStores stores, JobSignals signals)
    : AiWorker<NoteJob>(stores, signals, NoteJob.Parser)
{
    private const string Change = "change";

    public override IReadOnlyList<Job> Jobs => [new(Change, IsIdempotent: true)];

    public static AiJob JobOf(NoteJob job) => new(Settings.AiSettings.Memory, Change, job);

    protected override async Task<IMessage> Answer(NoteJob request, string key, CancellationToken cancellation)
    {
        if (request.Remember is not { } note)
            return new V1.ForgetResponse
            {
                Forgotten =
                (uint)await Stores.Run(() => Stores.Notes.Delete(request.Owner, request.Forget.Id), cancellation)
            };
        await Stores.Run(() => Stores.Notes.Add(request.Owner, note), cancellation);
        return new V1.Note { Id = note.Id, AtMs = note.AtMs };
    }
}

/// <summary>Finds the notes for a question, and fits the prompt into its budget.</summary>
internal sealed class ContextWorker(AiStores stores, JobSignals signals)
    : AiWorker<ContextJob>(stores, signals, ContextJob.Parser)
{
    private const string Prepare = "prepare";
    private const int MaxNotes = 20;

    public override IReadOnlyList<Job> Jobs => [new(Prepare, IsIdempotent: true)];

    public static AiJob JobOf(ContextJob job) => new(Settings.AiSettings.ContextPrep, Prepare, job);

    protected override async Task<IMessage> Answer(ContextJob request, string key, CancellationToken cancellation)
    {
        var notes = await Stores.Run(() => Stores.Notes.List(request.Ask.Owner), cancellation);
        await TokenBound.Load(request.Tokenizer);
        return ContextFit.Fit(request, [.. NoteSearch.Rank(notes, request.Ask.Request.Question).Take(MaxNotes)]);
    }
}
