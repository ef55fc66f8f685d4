using Akka.Actor;
using Grpc.Core;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Workers;

/// <summary>vivim.v1.Workers, for operators. Its .proto file describes each call.</summary>
internal sealed class WorkersService(Offered<NodeWorkers> workers, TimeProvider clock) : V1.Workers.WorkersBase
{
    private const int DefaultPage = 100;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PingLimit = TimeSpan.FromSeconds(10);

    public override async Task<V1.ListWorkersResponse> List(V1.ListWorkersRequest request, ServerCallContext context)
    {
        var response = new V1.ListWorkersResponse();
        var ids = await workers.Value.Ids(context.CancellationToken);
        var told =
            await PromptAnswers.Gather([.. ids.Select(id => Describe(id, context.CancellationToken))], clock, context.CancellationToken);
        response.Workers.AddRange(ids.Zip(told, (id, worker) => worker ?? Silent(id, "does not answer")));
        return response;
    }

    public override async Task<V1.ShowWorkerResponse> Show(V1.ShowWorkerRequest request, ServerCallContext context)
    {
        var report = await Ask<WorkerReport>(new ReadWorker(request.WorkerId), context.CancellationToken);
        var response = new V1.ShowWorkerResponse { Worker = WorkerMessageForms.Of(report), Config = WorkerMessageForms.Of(report.Config) };
        response.Controls = report.Controls;
        response.Schedules.AddRange(report.Schedules.Select(WorkerMessageForms.Of));
        response.Changes.AddRange(report.Changes.Select(WorkerMessageForms.Of));
        return response;
    }

    public override async Task<V1.RestartWorkerResponse> Restart(V1.RestartWorkerRequest request, ServerCallContext context)
    {
        var by = context.Caller().Name;
        if (request.Reset)
        {
            await Untune(request.WorkerId, by, context.CancellationToken);
            var order = new OrderWorker(request.WorkerId, WorkerOrdered.None with { By = by });
            var reset = await Ask<WorkerReport>(order, context.CancellationToken);
            // Dropping an order or a pause has begun the restart.
            if (reset.State is WorkerState.Starting or WorkerState.Stopping)
            {
                return new V1.RestartWorkerResponse { Worker = WorkerMessageForms.Of(reset) };
            }
        }

        var report = await Ask<WorkerReport>(new RestartWorker(request.WorkerId, by), context.CancellationToken);
        return new V1.RestartWorkerResponse { Worker = WorkerMessageForms.Of(report) };
    }

    public override async Task<V1.CrashWorkerResponse> Crash(V1.CrashWorkerRequest request, ServerCallContext context)
    {
        var report = await Ask<WorkerReport>(new CrashWorker(request.WorkerId, context.Caller().Name), context.CancellationToken);
        return new V1.CrashWorkerResponse { Worker = WorkerMessageForms.Of(report) };
    }

    public override async Task<V1.PingWorkerResponse> Ping(V1.PingWorkerRequest request, ServerCallContext context)
    {
        await RequireKnown(request.WorkerId, context.CancellationToken);
        var start = clock.GetTimestamp();
        var ping = new WorkerMessage(
            Guid.NewGuid().ToString("n"), "gateway", request.WorkerId, ServiceWorker.Ping, default, MessagePriority.Normal, PingLimit,
            null, clock.GetUtcNow());
        try
        {
            await workers.Value.Bus.Request(ping).WaitAsync(context.CancellationToken);
        }
        catch (WorkerRequestException e) when (e.Failure is RequestFailure.InboxFull or RequestFailure.Busy)
        {
            throw ErrorReason.WorkerBusy.Because(e.Message);
        }
        catch (WorkerRequestException e)
        {
            throw ErrorReason.WorkerAway.Because(e.Message);
        }

        return new V1.PingWorkerResponse { TookUs = (ulong)clock.GetElapsedTime(start).TotalMicroseconds };
    }

    public override async Task<V1.ScaleWorkersResponse> Scale(V1.ScaleWorkersRequest request, ServerCallContext context)
    {
        var registry = workers.Value.Registry;
        if (registry.ScaleOf(request.Type) is null)
            throw ErrorReason.WorkersNotScalable.Because(
                $"there is no type '{request.Type}' whose number of workers can change; such are: "
                + string.Join(", ", registry.Scalable.DefaultIfEmpty("none in this version")));
        if (request.Count > ScaleLimits.MaxWorkers) throw ErrorReason.InvalidArgument.Because($"count is at most {ScaleLimits.MaxWorkers}");
        var report =
            await AskRegion<ScaleReport>(new SetScale(request.Type, (int)request.Count, context.Caller().Name), context.CancellationToken);
        return report.Refusal.Length == 0
            ? WorkerMessageForms.Of(request.Type, report)
            : throw ErrorReason.InvalidArgument.Because(report.Refusal);
    }

    public override async Task<V1.ListTasksResponse> ListTasks(V1.ListTasksRequest request, ServerCallContext context)
    {
        if (request.PageSize > Vivim.Actors.Workers.ListTasks.MaxLimit)
            throw ErrorReason.InvalidArgument.Because($"page_size is at most {Vivim.Actors.Workers.ListTasks.MaxLimit}");
        if (!Enum.IsDefined(request.Phase)) throw ErrorReason.InvalidArgument.Because("phase is not known");
        var phase = request.Phase == V1.TaskPhase.Unspecified ? (TaskPhase?)null : (TaskPhase)request.Phase;
        var size = request.PageSize == 0 ? DefaultPage : (int)request.PageSize;
        var list = await Ask<TaskList>(new ListTasks(request.WorkerId, phase, request.PageToken, size), context.CancellationToken);
        var response = new V1.ListTasksResponse { NextPageToken = list.More ? list.Tasks[^1].Id : "" };
        response.Tasks.AddRange(list.Tasks.Select(WorkerMessageForms.Of));
        return response;
    }

    public override async Task<V1.SubmitTaskResponse> SubmitTask(V1.SubmitTaskRequest request, ServerCallContext context)
    {
        var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var id = RequestValues.Name(request.TaskId, "task", WorkerTask.MaxName);
        var answer =
            await Ask<TaskAnswer>(new SubmitTask(request.WorkerId, id, request.Job, request.Argument, now), context.CancellationToken);
        return answer.Refusal switch
        {
            TaskRefusal.None => new V1.SubmitTaskResponse { Task = WorkerMessageForms.Of(answer.Task!) },
            TaskRefusal.QueueFull => throw ErrorReason.WorkerBusy.Because(answer.Message),
            TaskRefusal.IdTaken => throw ErrorReason.TaskIdTaken.Because(answer.Message),
            TaskRefusal.WorkerAway => throw ErrorReason.WorkerAway.Because(answer.Message),
            _ => throw ErrorReason.InvalidArgument.Because(answer.Message),
        };
    }

    public override async Task<V1.ResolveTaskResponse> ResolveTask(V1.ResolveTaskRequest request, ServerCallContext context)
    {
        if (request.Decision is not (V1.TaskDecision.Done or V1.TaskDecision.Again))
            throw ErrorReason.InvalidArgument.Because("decision is DONE or AGAIN");
        var by = context.Caller().Name;
        var answer = await Ask<TaskAnswer>(
            new ResolveTask(request.WorkerId, request.TaskId, (TaskDecision)request.Decision, by), context.CancellationToken);
        return answer.Refusal switch
        {
            TaskRefusal.None => new V1.ResolveTaskResponse { Task = WorkerMessageForms.Of(answer.Task!) },
            TaskRefusal.UnknownTask => throw ErrorReason.TaskUnknown.Because(answer.Message),
            TaskRefusal.NotInDoubt => throw ErrorReason.TaskNotInDoubt.Because(answer.Message),
            TaskRefusal.WorkerAway => throw ErrorReason.WorkerAway.Because(answer.Message),
            _ => throw ErrorReason.InvalidArgument.Because(answer.Message),
        };
    }

    /// <summary>Takes back what agents have changed. A worker that declares no tunable setting takes no changes.</summary>
    private async Task Untune(string id, string by, CancellationToken cancellation)
    {
        if ((await Ask<WorkerReport>(new ReadWorker(id), cancellation)).Controls.Tunables.Count == 0) return;
        await AskRegion<TuneAnswer>(new TuneWorker(id, TuneWorker.Everything, TuneWorker.Reset, by), cancellation);
    }

    private V1.Worker Silent(string id, string note) =>
        new() { WorkerId = id, Type = workers.Value.Registry.TypeOf(id)?.Name ?? "", Note = note };

    private async Task<V1.Worker?> Describe(string id, CancellationToken cancellation)
    {
        try
        {
            return WorkerMessageForms.Of(await workers.Value.Region.Ask<WorkerReport>(new ReadWorker(id), AnswerLimit, cancellation));
        }
        catch (Exception e) when (e is AskTimeoutException or InvalidOperationException)
        {
            // Silent, or bound to a node that has just gone.
            return Silent(id, e is AskTimeoutException ? "does not answer" : e.Message);
        }
    }

    private async Task<T> Ask<T>(IWorkerMessage message, CancellationToken cancellation)
    {
        await RequireKnown(message.Worker, cancellation);
        return await AskRegion<T>(message, cancellation);
    }

    private async Task<T> AskRegion<T>(IWorkerMessage message, CancellationToken cancellation)
    {
        try
        {
            return await workers.Value.Region.Ask<T>(message, AnswerLimit, cancellation);
        }
        catch (Exception e) when (e is AskTimeoutException or InvalidOperationException)
        {
            throw ErrorReason.WorkerAway.Because(e is AskTimeoutException
                ? $"{message.Worker} did not answer within {AnswerLimit.TotalSeconds} s: try again shortly"
                : e.Message);
        }
    }

    private async Task RequireKnown(string worker, CancellationToken cancellation)
    {
        var ids = await workers.Value.Ids(cancellation);
        if (!ids.Contains(worker, StringComparer.Ordinal))
            throw ErrorReason.WorkerUnknown.Because($"there is no worker {worker}; there are: {string.Join(", ", ids)}");
    }
}
