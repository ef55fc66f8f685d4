using Google.Protobuf;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Workers;

/// <summary>What the AI workers need of their node.</summary>
internal sealed record AiWorkerContext(AiStores Stores, JobSignals Signals, LiveJobs LiveJobs);

/// <summary>An AI worker that runs only live jobs, as the type context-prep does.</summary>
internal class AiWorker(AiWorkerContext context) : ServiceWorker
{
    protected AiStores Stores => context.Stores;

    protected JobSignals Signals => context.Signals;

    internal sealed override Task<ReadOnlyMemory<byte>> Serve(
        WorkerCall request, Action<ReadOnlyMemory<byte>> emit, CancellationToken cancellationToken) =>
        context.LiveJobs.Serve(request, emit, cancellationToken);

    public sealed override async Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        await Stores.Run(() => Stores.Jobs.OutcomeOf(""), cancellationToken);
        return new HealthResult(HealthStatus.Healthy, "reads its jobs");
    }
}

/// <summary>A worker whose tasks are <see cref="AiJob"/>s. A refusal is an outcome like any other, so the task is done.</summary>
internal abstract class AiWorker<TRequest>(AiWorkerContext context, MessageParser<TRequest> parser) : AiWorker(context)
    where TRequest : IMessage<TRequest>
{
    public sealed override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var id = attempt.Argument;
        var request = await Stores.Run(() => Stores.Jobs.OutcomeOf(id) is null ? Stores.Jobs.RequestOf(id) : null, cancellationToken);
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

        await Stores.Run(() => Stores.Jobs.Finish(id, outcome.ToByteArray()), CancellationToken.None);
        Signals.Publish(id);
        return outcome.Refusal?.Reason ?? "answered";
    }

    /// <param name="key">The idempotency key.</param>
    /// <exception cref="CallRefusedException">The caller gets this refusal.</exception>
    protected abstract Task<IMessage> Answer(TRequest request, string key, CancellationToken cancellation);
}

/// <summary>Runs one tool call. Only idempotent tools are retried.</summary>
internal sealed class ToolWorker(AiWorkerContext context, ToolShelf tools, Assistant assistant)
    : AiWorker<ToolJob>(context, ToolJob.Parser)
{
    private const string Once = "run-once", Repeatable = "run";

    public override IReadOnlyList<Job> Jobs => [new(Once, IsIdempotent: false), new(Repeatable, IsIdempotent: true)];

    public static AiJob JobOf(ToolJob job, Toolbox tools) =>
        new(Settings.AiSettings.ToolExec, tools.IsIdempotent(job.Request.Tool) ? Repeatable : Once, job) { Id = job.Request.Id };

    protected override async Task<IMessage> Answer(ToolJob request, string key, CancellationToken cancellation)
    {
        var toolbox = await tools.Require([request.Request.Tool], cancellation);
        try
        {
            var result = request.IsByModel
                ? await assistant.RunTool(toolbox, request, key, cancellation)
                : await toolbox.Run(request, key, cancellation);
            return new V1.ToolRun { Tool = request.Request.Tool, Result = result };
        }
        catch (NothingDoneException e)
        {
            // The caller waits, and must learn the cause.
            throw ErrorReason.ToolFailed.Because(e.Message);
        }
    }
}

/// <summary>Keeps and deletes notes.</summary>
internal sealed class MemoryWorker(AiWorkerContext context)
    : AiWorker<NoteJob>(context, NoteJob.Parser)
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
