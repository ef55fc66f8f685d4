using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Workers;

/// <summary>A job for a worker of a type.</summary>
internal sealed record AiJob(string WorkerType, string Name, IMessage Request)
{
    /// <summary>The idempotency key. If empty, the job is deleted as soon as its caller has the answer or has left.</summary>
    public string Id { get; init; } = "";

    /// <summary>Whose notes the answer may quote.</summary>
    public string Owner { get; init; } = "";
}

/// <summary>Gives a job to an AI worker anywhere in the cluster, as a durable task, and waits for its outcome. Thread-safe.</summary>
/// <param name="region">Returns the workers' shard region, which starts after this object is created.</param>
internal sealed class AiJobs(AiStores stores, JobSignals signals, Func<IActorRef> region, TimeProvider clock)
{
    /// <summary>How long the outcome of a job with an idempotency key is kept, at least.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    /// <summary>How often a job is checked, in case its signal was lost, or its task has failed or is in doubt.</summary>
    private static readonly TimeSpan TaskInterval = TimeSpan.FromSeconds(2);

    /// <exception cref="CallRefusedException">The job's own refusal, or the task cannot be done.</exception>
    public async Task<T> Run<T>(AiJob job, MessageParser<T> answer, CancellationToken cancellation)
        where T : IMessage<T>
    {
        var (id, request) = ($"{job.WorkerType}-{(job.Id.Length > 0 ? job.Id : $"{Guid.NewGuid():n}")}", job.Request.ToByteArray());
        try
        {
            await stores.Run(() => Add(id, job.Owner, request), cancellation);
            var outcome = JobOutcome.Parser.ParseFrom(await Await(new SubmitTask(job.WorkerType, id, job.Name, id, 0), cancellation));
            return outcome.Refusal is { } refusal ? throw refusal.ToException() : answer.ParseFrom(outcome.Answer);
        }
        finally
        {
            if (job.Id.Length == 0) await stores.Run(() => stores.Jobs.Delete(id), CancellationToken.None);
        }
    }

    private void Add(string id, string owner, byte[] request)
    {
        stores.Jobs.Add(id, owner, clock.GetUtcNow().ToUnixTimeMilliseconds(), request);
        if (!request.AsSpan().SequenceEqual(stores.Jobs.RequestOf(id)))
            throw ErrorReason.TaskIdTaken.Because("another request has this id: choose another id");
    }

    private async Task<byte[]> Await(SubmitTask submit, CancellationToken cancellation)
    {
        WorkerTask? task = null;
        while (true)
        {
            // Listening begins before the read, so that no signal falls between the two.
            using var listener = signals.Listen(submit.Id);
            if (await stores.Run(() => stores.Jobs.OutcomeOf(submit.Id), cancellation) is { } outcome) return outcome;
            ThrowIfEnded(task);
            task = await Submit(submit, cancellation);
            if (task.Phase is TaskPhase.Intended or TaskPhase.Started)
            {
                await listener.Signalled.WaitAsync(TaskInterval, clock, cancellation)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellation.ThrowIfCancellationRequested();
            }
        }
    }

    /// <summary>A worker stores the outcome before its task ends, so nothing is left to wait for.</summary>
    private static void ThrowIfEnded(WorkerTask? task)
    {
        switch (task?.Phase)
        {
            case TaskPhase.InDoubt or TaskPhase.Failed:
                throw ErrorReason.NotAnswered.Because(
                    $"the task {task.Id} has failed or is in doubt (see vivim workers tasks): {task.Outcome}");
            case TaskPhase.Done:
                throw ErrorReason.TaskIdTaken.Because("the answer for this id is gone: choose another id");
        }
    }

    /// <summary>Submitting a task again returns its state.</summary>
    private async Task<WorkerTask> Submit(SubmitTask submit, CancellationToken cancellation)
    {
        var answer = await region().Ask<TaskAnswer>(submit, AnswerLimit, cancellation);
        return answer.Task ?? throw (answer.Refusal switch
        {
            TaskRefusal.QueueFull => ErrorReason.WorkerBusy,
            TaskRefusal.IdTaken => ErrorReason.TaskIdTaken,
            _ => ErrorReason.WorkerAway,
        }).Because(answer.Message);
    }
}
