using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Actors.Tasks;
using Vivim.Extensions;
using Vivim.Protocol.Governance;

namespace Vivim.Actors.Workers;

/// <summary>
/// Serializes every worker message that leaves a node or enters a journal.
/// A manifest never changes, so a changed message needs a new manifest.
/// </summary>
public sealed class WorkerSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Workers, Forms)
{
    /// <summary>All message forms of this serializer.</summary>
    public static readonly IReadOnlyList<MessageForm> Forms =
    [
        Form<IncarnationBegun, V1.IncarnationBegun>(
            "worker-begun/1",
            V1.IncarnationBegun.Parser,
            m => new V1.IncarnationBegun { Owner = m.Owner, Incarnation = m.Incarnation, AtMs = m.AtMs },
            m => new IncarnationBegun(m.Owner, m.Incarnation, m.AtMs)),
        Form<IncarnationEnded, V1.IncarnationEnded>(
            "worker-ended/1",
            V1.IncarnationEnded.Parser,
            m => new V1.IncarnationEnded { Incarnation = m.Incarnation },
            m => new IncarnationEnded(m.Incarnation)),
        Form<TaskRecorded, V1.Task>("task/1", V1.Task.Parser, m => Write(m.Task), m => new TaskRecorded(Read(m))),
        Form<ScheduleRecorded, V1.Schedule>(
            "schedule/1",
            V1.Schedule.Parser,
            m => Write(new ScheduleState(m.Schedule, m.LastMs)),
            m => new ScheduleRecorded(Read(m).Schedule, m.LastMs)),
        Form<ScheduleDropped, V1.ScheduleDropped>(
            "schedule-dropped/1",
            V1.ScheduleDropped.Parser,
            m => new V1.ScheduleDropped { Name = m.Name },
            m => new ScheduleDropped(m.Name)),
        Form<TasksForgotten, V1.TasksForgotten>(
            "tasks-forgotten/1",
            V1.TasksForgotten.Parser,
            m => new V1.TasksForgotten { BeforeMs = m.BeforeMs },
            m => new TasksForgotten(m.BeforeMs)),
        Form<TaskBookSaved, V1.TaskBook>("task-book/1", V1.TaskBook.Parser, m => Write(m.State), m => new TaskBookSaved(Read(m))),
        Form<WakeWorker, V1.Worker>(
            "wake-worker/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new WakeWorker(m.Worker_)),
        Form<SubmitTask, V1.SubmitTask>(
            "submit-task/1",
            V1.SubmitTask.Parser,
            m => new V1.SubmitTask { Worker = m.Worker, Id = m.Id, Job = m.Job, Argument = m.Argument, DueAtMs = m.DueAtMs },
            m => new SubmitTask(m.Worker, m.Id, m.Job, m.Argument, m.DueAtMs)),
        Form<TaskAnswer, V1.TaskAnswer>(
            "task-answer/1",
            V1.TaskAnswer.Parser,
            m => new V1.TaskAnswer { Refusal = (int)m.Refusal, Message = m.Message, Task = m.Task is null ? null : Write(m.Task) },
            m => new TaskAnswer((TaskRefusal)m.Refusal, m.Message, m.Task is null ? null : Read(m.Task))),
        Form<OfferCall, V1.Worker>(
            "offer-call/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new OfferCall(m.Worker_)),
        Form<CallWorker, V1.CallWorker>(
            "call-worker/1",
            V1.CallWorker.Parser,
            m => new V1.CallWorker { Worker = m.Worker, Job = m.Job, Request = ByteString.CopyFrom(m.Request.Span) },
            m => new CallWorker(m.Worker, m.Job, m.Request.Memory)),
        Form<CancelCall, V1.Worker>(
            "cancel-call/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new CancelCall(m.Worker_)),
        Form<CallUpdate, V1.CallUpdate>(
            "call-update/1",
            V1.CallUpdate.Parser,
            m => new V1.CallUpdate { Stage = (int)m.Stage, Payload = ByteString.CopyFrom(m.Payload.Span), Message = m.Message },
            m => new CallUpdate((CallStage)m.Stage, m.Payload.Memory, m.Message)),
        Form<ReadWorker, V1.Worker>(
            "read-worker/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new ReadWorker(m.Worker_)),
        Form<WorkerReport, V1.WorkerReport>("worker-report/1", V1.WorkerReport.Parser, Write, Read),
        Form<RestartWorker, V1.RestartWorker>(
            "restart-worker/1",
            V1.RestartWorker.Parser,
            m => new V1.RestartWorker { Worker = m.Worker, By = m.By },
            m => new RestartWorker(m.Worker, m.By)),
        Form<WorkerOrdered, V1.Order>("worker-ordered/1", V1.Order.Parser, Write, Read),
        Form<OrderWorker, V1.OrderWorker>(
            "order-worker/1",
            V1.OrderWorker.Parser,
            m => new V1.OrderWorker { Worker = m.Worker, Order = Write(m.Order) },
            m => new OrderWorker(m.Worker, Read(m.Order))),
        Form<WorkerTuned, V1.Tuning>("worker-tuned/1", V1.Tuning.Parser, Write, Read),
        Form<TuneWorker, V1.TuneWorker>(
            "tune-worker/1",
            V1.TuneWorker.Parser,
            m => new V1.TuneWorker { Worker = m.Worker, Name = m.Name, Value = m.Value, By = m.By },
            m => new TuneWorker(m.Worker, m.Name, m.Value, m.By)),
        Form<TuneAnswer, V1.TuneAnswer>(
            "tune-answer/1", V1.TuneAnswer.Parser, m => new V1.TuneAnswer { Refusal = m.Refusal }, m => new TuneAnswer(m.Refusal)),
        Form<ProbeWorker, V1.Worker>(
            "probe-worker/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new ProbeWorker(m.Worker_)),
        Form<CrashWorker, V1.CrashWorker>(
            "crash-worker/1",
            V1.CrashWorker.Parser,
            m => new V1.CrashWorker { Worker = m.Worker, By = m.By },
            m => new CrashWorker(m.Worker, m.By)),
        Form<ListTasks, V1.ListTasks>(
            "list-tasks/1",
            V1.ListTasks.Parser,
            m => new V1.ListTasks { Worker = m.Worker, Phase = m.Phase is { } phase ? (int)phase : 0, After = m.After, Limit = m.Limit },
            m => new ListTasks(m.Worker, m.Phase == 0 ? null : (TaskPhase)m.Phase, m.After, m.Limit)),
        Form<TaskList, V1.TaskList>(
            "tasks/1",
            V1.TaskList.Parser,
            m => new V1.TaskList { Tasks = { m.Tasks.Select(Write) }, More = m.More },
            m => new TaskList([.. m.Tasks.Select(Read)], m.More)),
        Form<ResolveTask, V1.ResolveTask>(
            "resolve-task/1",
            V1.ResolveTask.Parser,
            m => new V1.ResolveTask { Worker = m.Worker, Id = m.Id, Decision = (int)m.Decision, By = m.By },
            m => new ResolveTask(m.Worker, m.Id, (TaskDecision)m.Decision, m.By)),
        Form<RetireWorker, V1.Worker>(
            "retire-worker/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new RetireWorker(m.Worker_)),
        Form<WorkerRetired, V1.Worker>(
            "worker-retired/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new WorkerRetired(m.Worker_)),
        Form<FindTask, V1.FindTask>(
            "find-task/1", V1.FindTask.Parser, m => new V1.FindTask { Worker = m.Worker, Id = m.Id }, m => new FindTask(m.Worker, m.Id)),
        Form<ReadScale, V1.Worker>(
            "read-scale/1", V1.Worker.Parser, m => new V1.Worker { Worker_ = m.Worker }, m => new ReadScale(m.Worker_)),
        Form<SetScale, V1.SetScale>(
            "set-scale/1",
            V1.SetScale.Parser,
            m => new V1.SetScale { Worker = m.Worker, Count = m.Count, By = m.By, IsSuggestion = m.IsSuggestion },
            m => new SetScale(m.Worker, m.Count, m.By) { IsSuggestion = m.IsSuggestion }),
        Form<ScaleRecorded, V1.Scale>("scale/1", V1.Scale.Parser, Write, Read),
        Form<ScaleReport, V1.ScaleReport>(
            "scale-report/1",
            V1.ScaleReport.Parser,
            m => new V1.ScaleReport { State = Write(m.State), Least = m.Least, Most = m.Most, Load = m.Load, Refusal = m.Refusal },
            m => new ScaleReport(Read(m.State), m.Least, m.Most, m.Load, m.Refusal)),
    ];

    private static MessageForm Form<T, TProto>(string manifest, MessageParser<TProto> parser, Func<T, TProto> write, Func<TProto, T> read)
        where T : notnull
        where TProto : IMessage<TProto> =>
        MessageForm.Of<T>(manifest, message => write(message).ToByteArray(), bytes => read(parser.ParseFrom(bytes)));

    private static V1.Task Write(WorkerTask task) => new()
    {
        Id = task.Id,
        Job = task.Job,
        Argument = task.Argument,
        IsIdempotent = task.IsIdempotent,
        Schedule = task.Schedule,
        OccurrenceMs = task.OccurrenceMs,
        IntendedAtMs = task.IntendedAtMs,
        DueAtMs = task.DueAtMs,
        Attempts = task.Attempts,
        Phase = (int)task.Phase,
        Outcome = task.Outcome,
        EndedAtMs = task.EndedAtMs,
        Lease = task.Lease is { } lease
            ? new V1.Lease { Owner = lease.Owner, Incarnation = lease.Incarnation, UntilMs = lease.UntilMs }
            : null,
    };

    private static WorkerTask Read(V1.Task task) => new()
    {
        Id = task.Id,
        Job = task.Job,
        Argument = task.Argument,
        IsIdempotent = task.IsIdempotent,
        Schedule = task.Schedule,
        OccurrenceMs = task.OccurrenceMs,
        IntendedAtMs = task.IntendedAtMs,
        DueAtMs = task.DueAtMs,
        Attempts = task.Attempts,
        Phase = (TaskPhase)task.Phase,
        Outcome = task.Outcome,
        EndedAtMs = task.EndedAtMs,
        Lease = task.Lease is { } lease ? new TaskLease(lease.Owner, lease.Incarnation, lease.UntilMs) : null,
    };

    private static V1.Schedule Write(ScheduleState state) => new()
    {
        Name = state.Schedule.Name,
        Job = state.Schedule.Job,
        Argument = state.Schedule.Argument,
        When = state.Schedule.When.Text,
        Missed = (int)state.Schedule.Missed,
        LastMs = state.LastMs,
    };

    private static ScheduleState Read(V1.Schedule schedule) =>
        new(
            new Schedule(schedule.Name, schedule.Job, schedule.Argument, ScheduleTimes.Parse(schedule.When), (MissedRuns)schedule.Missed),
            schedule.LastMs);

    private static V1.TaskBook Write(TaskBookState state) => new()
    {
        Incarnation = state.Incarnation,
        EndedInOrder = state.EndedInOrder,
        Crashes = state.Crashes,
        Done = state.Done,
        Failed = state.Failed,
        Open = { state.Open.Select(Write) },
        Over = { state.Over.Select(Write) },
        Schedules = { state.Schedules.Select(Write) },
        Order = Write(state.Order),
        Tuning = state.Tuning.Settings.Count == 0 ? null : Write(state.Tuning),
    };

    private static TaskBookState Read(V1.TaskBook book) =>
        new(
            book.Incarnation, book.EndedInOrder, book.Crashes, book.Done, book.Failed, [.. book.Open.Select(Read)],
            [.. book.Over.Select(Read)], [.. book.Schedules.Select(Read)])
        {
            Order = book.Order is null ? WorkerOrdered.None : Read(book.Order),
            Tuning = book.Tuning is null ? WorkerTuned.None : Read(book.Tuning),
        };

    private static V1.Tuning Write(WorkerTuned tuning) => new()
    {
        Settings = { tuning.Settings.Select(one => new V1.TunedSetting { Name = one.Name, Value = one.Value, By = one.By }) },
    };

    private static WorkerTuned Read(V1.Tuning tuning) =>
        new([.. tuning.Settings.Select(one => new TunedSetting(one.Name, one.Value, one.By))]);

    private static V1.Order Write(WorkerOrdered order) => new()
    {
        IsRemoved = order.IsRemoved,
        Settings = { order.Settings.Select(one => new V1.OrderedSetting { Name = one.Name, Value = one.Value }) },
        By = order.By,
    };

    private static WorkerOrdered Read(V1.Order order) =>
        new(order.IsRemoved, [.. order.Settings.Select(one => new WorkerSetting(one.Name, one.Value))], order.By);

    private static V1.WorkerReport Write(WorkerReport report) => new()
    {
        Worker = report.Config.WorkerId,
        Type = report.Config.WorkerType,
        Node = report.Node,
        State = (int)report.State,
        SinceMs = report.SinceMs,
        Note = report.Note,
        Incarnation = report.Incarnation,
        Health = (int)report.Health.Status,
        HealthMessage = report.Health.Message,
        Metrics = new V1.Metrics
        {
            Done = report.Metrics.Done,
            Failed = report.Metrics.Failed,
            InDoubt = report.Metrics.InDoubt,
            Waiting = report.Metrics.Waiting,
            ProcessingTicks = report.Metrics.Processing.Ticks,
            ThrottledTicks = report.Metrics.Throttled.Ticks,
            Crashes = report.Metrics.Crashes,
            Calls = report.Metrics.Calls,
        },
        Config = Write(report.Config),
        Controls = report.Controls.CalculateSize() == 0 ? null : report.Controls,
        Schedules = { report.Schedules.Select(Write) },
        Changes =
        {
            report.Changes.Select(change =>
                new V1.Change { From = (int)change.From, To = (int)change.To, AtMs = change.AtMs, Cause = change.Cause }),
        },
    };

    private static V1.Scale Write(ScaleRecorded scale) =>
        new()
        {
            Count = scale.Count,
            IsFixed = scale.IsFixed,
            MostEver = scale.MostEver,
            Draining = { scale.Draining },
            AtMs = scale.AtMs,
            Cause = scale.Cause,
        };

    private static ScaleRecorded Read(V1.Scale scale) =>
        new(scale.Count, scale.IsFixed, scale.MostEver, [.. scale.Draining], scale.AtMs, scale.Cause);

    private static WorkerReport Read(V1.WorkerReport report) => new(
        Read(report.Config, report.Worker, report.Type),
        report.Node,
        (WorkerState)report.State,
        report.SinceMs,
        report.Note,
        report.Incarnation,
        new HealthResult((HealthStatus)report.Health, report.HealthMessage),
        new WorkerMetrics(
            report.Metrics.Done,
            report.Metrics.Failed,
            report.Metrics.InDoubt,
            report.Metrics.Waiting,
            new TimeSpan(report.Metrics.ProcessingTicks),
            new TimeSpan(report.Metrics.ThrottledTicks),
            report.Metrics.Crashes,
            report.Metrics.Calls),
        [.. report.Schedules.Select(Read)],
        [.. report.Changes.Select(change =>
            new WorkerChange((WorkerState)change.From, (WorkerState)change.To, change.AtMs, change.Cause))])
    {
        Controls = report.Controls ?? new(),
    };

    private static V1.Config Write(WorkerConfig config) => new()
    {
        Priority = config.Priority,
        MaxMemoryBytes = config.MaxMemoryBytes,
        MaxCpuPercent = config.MaxCpuPercent,
        TimeoutTicks = config.Timeout.Ticks,
        Attempts = config.RetryPolicy.Attempts,
        FirstPauseTicks = config.RetryPolicy.First.Ticks,
        LongestPauseTicks = config.RetryPolicy.Longest.Ticks,
        JitterPercent = config.RetryPolicy.JitterPercent,
        Dependencies = { config.Dependencies },
    };

    private static WorkerConfig Read(V1.Config config, string id, string type) => new()
    {
        WorkerId = id,
        WorkerType = type,
        Priority = config.Priority,
        MaxMemoryBytes = config.MaxMemoryBytes,
        MaxCpuPercent = config.MaxCpuPercent,
        Timeout = new TimeSpan(config.TimeoutTicks),
        RetryPolicy = new RetryPolicy(
            config.Attempts, new TimeSpan(config.FirstPauseTicks), new TimeSpan(config.LongestPauseTicks), config.JitterPercent),
        Dependencies = [.. config.Dependencies],
    };
}
