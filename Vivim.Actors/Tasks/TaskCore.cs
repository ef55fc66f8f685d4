using Vivim.Extensions;
using Vivim.Protocol;

namespace Vivim.Actors.Tasks;

/// <summary>The limits on a worker's tasks.</summary>
/// <param name="MaxOpen">The maximum number of unfinished tasks.</param>
/// <param name="MaxBytes">The maximum total <see cref="WorkerTask.Size"/> of the unfinished tasks.</param>
/// <param name="Timeout">How long a lease lasts.</param>
public sealed record TaskLimits(int MaxOpen, long MaxBytes, TimeSpan Timeout, RetryPolicy Retry);

/// <summary>How an attempt ended.</summary>
public enum AttemptEnd
{
    /// <summary>The effect has taken place.</summary>
    Succeeded,

    /// <summary>The effect has certainly not taken place.</summary>
    NothingDone,

    /// <summary>The effect may have taken place.</summary>
    Unknown,
}

/// <summary>Why a task, or a decision about a task, was refused.</summary>
public enum TaskRefusal
{
    None = 0,
    QueueFull = 1,
    UnknownJob = 2,
    Malformed = 3,
    IdTaken = 4,
    UnknownTask = 5,
    NotInDoubt = 6,
    WorkerAway = 7,
}

/// <summary>An operator's decision about a task.</summary>
public enum TaskDecision
{
    /// <summary>The task's effect has taken place.</summary>
    Done = 1,

    /// <summary>Run the task again, because its effect has not taken place or is harmless to repeat.</summary>
    Again = 2,
}

/// <summary>The events to journal, or the reason for a refusal.</summary>
public sealed record TaskVerdict(TaskRefusal Refusal, string Message, IReadOnlyList<ITaskEvent> Events)
{
    internal static TaskVerdict Refuse(TaskRefusal refusal, string message) => new(refusal, message, []);

    internal static TaskVerdict Accept(params IReadOnlyList<ITaskEvent> events) => new(TaskRefusal.None, "", events);
}

/// <summary>
/// The protocol of durable tasks: <c>intended -> started (key, incarnation) -> done | in doubt</c>.
/// Each method returns the events to journal.
/// The caller may act on the events only after journalling them and applying them to <see cref="Book"/>.
/// Times are Unix milliseconds from a clock that may be set back.
/// A wait longer than these rules allow must come from a clock that was ahead, so that wait is skipped.
/// </summary>
/// <param name="worker">The worker's id: the first part of every key.</param>
/// <param name="jobs">The jobs that the worker can run.</param>
public sealed class TaskCore(string worker, TaskLimits initialLimits, IReadOnlyList<Job> jobs)
{
    private TaskLimits limits = initialLimits;
    private string owner = "";

    public TaskBook Book { get; } = new();

    /// <summary>Replaces the limits. Open tasks stay, even if they exceed the new ones.</summary>
    public void SetLimits(TaskLimits changed) => limits = changed;

    /// <summary>The key that identifies a task's effect. It stays the same across attempts and incarnations.</summary>
    public string KeyOf(WorkerTask task) => $"{worker}/{task.Id}";

    /// <summary>
    /// Begins a new incarnation. Tasks that an earlier incarnation left started are now in doubt, unless they are idempotent.
    /// </summary>
    /// <param name="node">The node that runs this incarnation's tasks.</param>
    public IReadOnlyList<ITaskEvent> Begin(string node, IReadOnlyList<Schedule> declared, long now)
    {
        owner = node;
        var events = new List<ITaskEvent> { new IncarnationBegun(node, Book.Incarnation + 1, now) };
        events.AddRange(InOrder(task => task.Phase == TaskPhase.Started && !task.IsIdempotent).Select(task =>
            Doubt(task, $"its {Ordinal(task.Attempts)} attempt was under way on {task.Lease?.Owner} when the worker ended")));
        foreach (var schedule in declared)
        {
            var known = Book.Schedules.FirstOrDefault(state => state.Schedule.Name == schedule.Name);
            if (known is null || known.Schedule != schedule)
                events.Add(new ScheduleRecorded(schedule, known?.Schedule.When == schedule.When ? known.LastMs : now));
        }

        events.AddRange(Book.Schedules.Where(state => declared.All(schedule => schedule.Name != state.Schedule.Name))
            .Select(state => new ScheduleDropped(state.Schedule.Name)));
        return events;
    }

    /// <summary>Ends the incarnation gracefully. No task may start afterwards.</summary>
    public IReadOnlyList<ITaskEvent> End() => Book.EndedInOrder ? [] : [new IncarnationEnded(Book.Incarnation)];

    /// <summary>Accepts a task. Resubmitting the same task succeeds without producing an event.</summary>
    public TaskVerdict Submit(string id, string job, string argument, long dueAtMs, long now)
    {
        if (id.Length is 0 or > WorkerTask.MaxName)
            return TaskVerdict.Refuse(TaskRefusal.Malformed, $"an id has 1 to {WorkerTask.MaxName} letters");
        if (System.Text.Encoding.UTF8.GetByteCount(argument) > WorkerTask.MaxArgument)
            return TaskVerdict.Refuse(TaskRefusal.Malformed, $"an argument has at most {WorkerTask.MaxArgument} bytes");
        if (JobOf(job) is not { IsIdempotent: var isIdempotent })
            return TaskVerdict.Refuse(TaskRefusal.UnknownJob, $"{worker} has no job '{job}'; {KnownJobs()}");
        if (Book.Find(id) is { } known)
            return known.Job == job && known.Argument == argument
                ? TaskVerdict.Accept()
                : TaskVerdict.Refuse(TaskRefusal.IdTaken, $"{worker} has another task {id}");
        var task = new WorkerTask
        {
            Id = id,
            Job = job,
            Argument = argument,
            IsIdempotent = isIdempotent,
            IntendedAtMs = now,
            DueAtMs = dueAtMs,
        };
        return HasRoom(task)
            ? TaskVerdict.Accept(new TaskRecorded(task))
            : TaskVerdict.Refuse(
                TaskRefusal.QueueFull,
                $"{worker} has {Book.Open.Count} open tasks of {Book.OpenBytes} bytes, "
                + $"and takes at most {limits.MaxOpen} of {limits.MaxBytes}: send again when some are over");
    }

    /// <summary>The runs of schedules that are due.</summary>
    public IReadOnlyList<ITaskEvent> Due(long now)
    {
        var events = new List<ITaskEvent>();
        foreach (var (schedule, last) in Book.Schedules)
        {
            if (last - now > Schedule.Grace.TotalMilliseconds)
            {
                events.Add(new ScheduleRecorded(schedule, now));
                continue;
            }

            if (JobOf(schedule.Job) is not { IsIdempotent: var isIdempotent }) continue;
            if (HasOpenRun(schedule) || schedule.When.LatestBetween(last, now) is not { } run) continue;
            var task = new WorkerTask
            {
                Id = $"{schedule.Name}@{run}",
                Job = schedule.Job,
                Argument = schedule.Argument,
                IsIdempotent = isIdempotent,
                Schedule = schedule.Name,
                OccurrenceMs = run,
                IntendedAtMs = now,
                DueAtMs = run,
            };
            // This run may already have happened while the clock was ahead.
            if (Book.Find(task.Id) is not null) events.Add(new ScheduleRecorded(schedule, run));
            else if (schedule.Missed == MissedRuns.Skip && now - run > Schedule.Grace.TotalMilliseconds)
                events.Add(new ScheduleRecorded(schedule, run));
            else if (HasRoom(task)) events.Add(new TaskRecorded(task));
        }

        return events;
    }

    /// <summary>The next task to be started, if one is ready and none is under way.</summary>
    /// <returns>
    /// The event to journal, or null if no task can start.
    /// The task is marked started, or failed if too many incarnations died while running it.
    /// </returns>
    public TaskRecorded? Next(long now)
    {
        if (!IsReady(now)) return null;
        var task = Book.Open.Where(t => IsReady(t, now)).OrderBy(t => t.DueAtMs).ThenBy(t => t.IntendedAtMs)
            .ThenBy(t => t.Id, StringComparer.Ordinal).First();
        if (task.Attempts >= limits.Retry.Attempts)
            return new TaskRecorded(task with
            {
                Phase = TaskPhase.Failed,
                Lease = null,
                EndedAtMs = now,
                Outcome = $"given up: the worker ended during its {Ordinal(task.Attempts)} attempt",
            });
        return new TaskRecorded(task with
        {
            Phase = TaskPhase.Started,
            Attempts = task.Attempts + 1,
            Lease = new TaskLease(owner, Book.Incarnation, now + (long)limits.Timeout.TotalMilliseconds),
        });
    }

    /// <summary>Whether <see cref="Next"/> would return a task.</summary>
    public bool IsReady(long now) => !Book.Open.Any(IsUnderWay) && Book.Open.Any(task => IsReady(task, now));

    /// <summary>Returns the event that records an attempt's outcome.</summary>
    /// <param name="chance">A random value from 0 to 1, for the jitter of the retry pause.</param>
    /// <returns>Null when the attempt is not the current one.</returns>
    public TaskRecorded? Finish(string id, ulong incarnation, AttemptEnd end, string outcome, long now, double chance)
    {
        if (Book.Find(id) is not { Phase: TaskPhase.Started, Lease: { } lease } task || lease.Incarnation != incarnation) return null;
        var ended = task with { Lease = null, Outcome = Short(outcome) };
        if (end == AttemptEnd.Succeeded) return new TaskRecorded(ended with { Phase = TaskPhase.Done, EndedAtMs = now });
        if (end == AttemptEnd.Unknown && !task.IsIdempotent) return Doubt(task, outcome);
        return task.Attempts < limits.Retry.Attempts
            ? new TaskRecorded(ended with
            {
                Phase = TaskPhase.Intended,
                DueAtMs = now + (long)limits.Retry.DelayAfter(task.Attempts, chance).TotalMilliseconds,
            })
            : new TaskRecorded(ended with { Phase = TaskPhase.Failed, EndedAtMs = now });
    }

    /// <summary>Applies an operator's decision, which settles a task in doubt or retries a failed task.</summary>
    public TaskVerdict Resolve(string id, TaskDecision decision, string by, long now) => (Book.Find(id), decision) switch
    {
        (null, _) => TaskVerdict.Refuse(TaskRefusal.UnknownTask, $"{worker} has no task {id}, or keeps it no longer"),
        ({ Phase: TaskPhase.InDoubt } task, TaskDecision.Done) => TaskVerdict.Accept(
            new TaskRecorded(task with { Phase = TaskPhase.Done, EndedAtMs = now, Outcome = Short($"done, says {by}") })),
        ({ Phase: TaskPhase.InDoubt or TaskPhase.Failed } task, TaskDecision.Again) =>
            TaskVerdict.Accept(
                new TaskRecorded(task with
                {
                    Phase = TaskPhase.Intended,
                    Attempts = 0,
                    IntendedAtMs = now,
                    DueAtMs = now,
                    EndedAtMs = 0,
                    Outcome = Short($"again, says {by}"),
                })),
        ({ } task, _) => TaskVerdict.Refuse(TaskRefusal.NotInDoubt, $"task {id} of {worker} is {task.Phase}, there is nothing to decide"),
    };

    /// <summary>
    /// Returns when work is next due, or null if never. A time in the past means that the work is waiting for something else.
    /// </summary>
    public long? WakeAt()
    {
        var schedules = Book.Schedules.Where(state => !HasOpenRun(state.Schedule))
            .Select(state => state.Schedule.When.NextAfter(state.LastMs));
        var tasks = Book.Open.Where(task => !IsUnderWay(task)).Select(task => task.Phase switch
        {
            TaskPhase.Intended => task.DueAtMs,
            TaskPhase.Started => ReadyAt(LeaseOf(task)),
            _ => (long?)null,
        });
        return schedules.Concat(tasks).Min();
    }

    private static string Short(string text) => text.Length <= WorkerTask.MaxOutcome ? text : text[..WorkerTask.MaxOutcome];

    private static string Ordinal(int number) => number switch { 1 => "1st", 2 => "2nd", 3 => "3rd", _ => $"{number}th" };

    private static TaskRecorded Doubt(WorkerTask task, string why) =>
        new(task with { Phase = TaskPhase.InDoubt, Lease = null, Outcome = Short(why) });

    private IEnumerable<WorkerTask> InOrder(Func<WorkerTask, bool> which) =>
        Book.Open.Where(which).OrderBy(task => task.Id, StringComparer.Ordinal);

    private bool HasRoom(WorkerTask task) => Book.Open.Count < limits.MaxOpen && Book.OpenBytes + task.Size <= limits.MaxBytes;

    private bool HasOpenRun(Schedule schedule) => Book.Open.Any(task => task.Schedule == schedule.Name);

    private bool IsUnderWay(WorkerTask task) => task.Phase == TaskPhase.Started && LeaseOf(task).Incarnation == Book.Incarnation;

    private bool IsReady(WorkerTask task, long now) => task.Phase switch
    {
        TaskPhase.Intended => task.DueAtMs <= now
            || (task.Attempts == 0 ? task.DueAtMs <= task.IntendedAtMs : task.DueAtMs - now > limits.Retry.Longest.TotalMilliseconds),
        TaskPhase.Started =>
            !IsUnderWay(task) && (ReadyAt(LeaseOf(task)) <= now || LeaseOf(task).UntilMs - now > limits.Timeout.TotalMilliseconds),
        _ => false,
    };

    /// <summary>
    /// A node need not wait for its own lease, because its previous process is gone. Another node may still be running the task.
    /// </summary>
    private long ReadyAt(TaskLease lease) => lease.Owner == owner ? 0 : lease.UntilMs;

    private Job? JobOf(string job) => jobs.FirstOrDefault(known => known.Name == job);

    private string KnownJobs() =>
        jobs.Count == 0 ? "it has none" : $"it has: {string.Join(", ", jobs.Select(job => job.Name).Order(StringComparer.Ordinal))}";

    private static TaskLease LeaseOf(WorkerTask task) => Invariant.Present(task.Lease, "a started task has a lease");
}
