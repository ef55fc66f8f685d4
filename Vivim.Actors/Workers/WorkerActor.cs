using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Loops;
using Vivim.Actors.Messaging;
using Vivim.Actors.Sharding;
using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>What a worker's actor needs from its node.</summary>
/// <param name="Turns">The turns of the node's tasks.</param>
/// <param name="Bus">The node's worker bus.</param>
/// <param name="Region">Reaches every worker of the cluster by messages.</param>
/// <param name="Chance">Returns a random value from 0 to 1, for jitter.</param>
public sealed record WorkerSettings(
    WorkerRegistry Registry,
    WorkerTurns Turns,
    LoopRuntime Loops,
    WorkerBus Bus,
    Func<IActorRef> Region,
    TimeProvider Clock,
    Func<double> Chance)
{
    /// <summary>The maximum number of unfinished tasks per worker, and of its running calls.</summary>
    public int MaxOpenTasks { get; init; } = 1_000;

    /// <summary>The interval between a worker's health checks, and also their timeout.</summary>
    public TimeSpan HealthInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long a moving worker may take to finish its current work.
    /// This is shorter than the shard hand-over and the shutdown phase that contains it (10 s).
    /// </summary>
    public TimeSpan LeaveLimit { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>The interval between load samples of a scalable type.</summary>
    public TimeSpan ScaleInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a scalable type waits for a worker's answer. A retired worker must restart within this time.</summary>
    public TimeSpan AnswerLimit { get; init; } = TimeSpan.FromSeconds(3);
}

/// <summary>
/// The actor that hosts one worker.
/// It drives a <see cref="ServiceWorker"/> through the states of <see cref="WorkerLifecycle"/>, and runs durable tasks with
/// <see cref="TaskCore"/>. It journals a task's start before calling the job, and journals the outcome before reporting it.
/// </summary>
public sealed partial class WorkerActor : JournaledActor, IWithTimers
{
    /// <summary>The journal of all workers' tasks.</summary>
    public const string JournalGroup = "tasks";

    /// <summary>After this many events, the complete state is saved as one event.</summary>
    private const int SaveIntervalEvents = 256;

    private const int MaxChanges = 20;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly WorkerSettings settings;
    private readonly WorkerConfig configured;
    private readonly TaskCore core;
    private readonly LoopHost loops;
    private readonly string turnHolder;
    private readonly Queue<WorkerChange> changes = new();
    private readonly IActorRef self = Context.Self;
    private WorkerConfig config;
    private ServiceWorker worker;
    private IDisposable? inbox;
    private WorkerState state = WorkerState.Initialized;
    private long since;
    private string note = "";
    private HealthResult health = new(HealthStatus.Unknown, "not probed yet");
    private bool isThrottled;
    private int failuresInRow;
    private long eventsSinceSave;
    private LaunchUnderWay? launch;
    private bool isProbing;
    private string? restartedBy;
    private bool isLeaving;
    private bool hasStopped;

    /// <exception cref="ArgumentException">There is no such worker.</exception>
    public WorkerActor(string id, WorkerSettings settings)
        : base($"tasks-{id}", JournalGroup)
    {
        this.settings = settings;
        configured = settings.Registry.ConfigOf(id) ?? throw new ArgumentException($"there is no worker {id}", nameof(id));
        config = configured;
        worker = settings.Registry.Create(config);
        core = new TaskCore(id, GetTaskLimits(), worker.Jobs);
        loops = settings.Registry.TypeOf(id)!.GetLoopHost(settings.Loops, id);
        turnHolder = $"{id}#{self.Path.Uid}";
        since = Now;
        Recover<ITaskEvent>(Apply);
        Recover<RecoveryCompleted>(_ => Self.Tell(BeginIncarnation.Instance));
        ReceiveCommands();
        ReceiveCalls();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override object EndMessage => new LeaveWorker();

    private long Now => settings.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private string Id => config.WorkerId;

    protected override void PostStop()
    {
        // If a restart cannot create the next instance, Akka stops this one a second time, and without a context.
        if (hasStopped) return;
        hasStopped = true;
        attempt?.Cancellation.Cancel();
        launch?.Cancellation.Cancel();
        AbandonCalls();
        inbox?.Dispose();
        settings.Turns.Forget(turnHolder);

        // The next instance continues from the journal. This instance only releases its resources.
        LetGo();
        if (isLeaving) loops.ClearMeters();
        else if (HasFailed) RunLoopsWithoutJournal();
        Context.System.EventStream.Publish(new WorkerGone(Id));
        base.PostStop();
    }

    private void ReceiveCommands()
    {
        Command<BeginIncarnation>(_ => OnBeginIncarnation());
        Command<WakeWorker>(_ => Step());
        Command<StepDue>(_ => Step());
        Command<RetryDue>(_ =>
        {
            if (Signal(WorkerSignal.Retry, "")) Launch();
        });
        Command<DependenciesChecked>(OnDependencies);
        Command<CheckDependenciesDue>(_ => CheckDependencies());
        Command<Renewed>(_ => OnRenewed());
        Command<Launched>(_ => OnLaunched());
        Command<LaunchFailed>(failed => OnLaunchFailed(failed.Cause));
        Command<WorkerBroken>(OnBroken);
        Command<WorkerStopped>(_ => OnStopped());
        Command<LeaveLimitReached>(_ => OnLeaveLimit());
        Command<ProbeDue>(_ => Probe());
        Command<Probed>(OnProbed);
        Command<TurnGranted>(_ => OnTurn());
        Command<AttemptOver>(OnAttemptOver);
        Command<SubmitTask>(OnSubmit);
        Command<ResolveTask>(OnResolve);
        Command<ListTasks>(OnList);
        Command<ReadWorker>(_ => Sender.Tell(Report()));
        Command<RestartWorker>(OnRestart);
        Command<OrderWorker>(message => OnOrder(message.Order));
        Command<TuneWorker>(OnTune);
        Command<PauseOver>(_ => ResumeIfDue());
        Command<ProbeWorker>(_ => Probe());
        Command<CrashWorker>(OnCrash);
        Command<RetireWorker>(_ => OnRetire());
        Command<FindTask>(find => Sender.Tell(new TaskAnswer(TaskRefusal.None, "", core.Book.Find(find.Id))));
        Command<LeaveWorker>(_ => OnLeave());
    }

    private void OnBeginIncarnation()
    {
        if (state != WorkerState.Initialized) return;
        if (core.Book.EndedInOrder)
        {
            if (Signal(WorkerSignal.Start, "")) Launch();
            return;
        }

        // The previous incarnation journalled no stop: the process was killed, the journal failed, or the node is gone.
        if (Signal(WorkerSignal.Fail, $"its incarnation {core.Book.Incarnation} ended without a stop")) Retry();
    }

    /// <summary>Journals events, applies each, and then runs the continuation.</summary>
    private void Record(IReadOnlyList<ITaskEvent> events, Action then)
    {
        if (events.Count == 0)
        {
            then();
            return;
        }

        var left = events.Count;
        PersistAll(events, e =>
        {
            Apply(e);
            if (--left == 0) then();
        });
    }

    private void Apply(ITaskEvent e)
    {
        core.Book.Apply(e);
        eventsSinceSave = e is TaskBookSaved ? 0 : eventsSinceSave + 1;
    }

    /// <summary>Compacts a long journal into one event that holds the complete state.</summary>
    private void SaveIfLong()
    {
        if (eventsSinceSave < SaveIntervalEvents) return;
        Persist(new TaskBookSaved(core.Book.State), saved =>
        {
            Apply(saved);
            DeleteMessages(LastSequenceNr - 1);
        });
    }

    private void OnSubmit(SubmitTask submit) => Answer(core.Submit(submit.Id, submit.Job, submit.Argument, submit.DueAtMs, Now), submit.Id);

    private void OnResolve(ResolveTask resolve)
    {
        log.Info("{0} decides about task {1} of {2}: {3}", resolve.By, resolve.Id, Id, resolve.Decision);
        Answer(core.Resolve(resolve.Id, resolve.Decision, resolve.By, Now), resolve.Id);
    }

    private void Answer(TaskVerdict verdict, string id)
    {
        var replyTo = Sender;
        Record(verdict.Events, () =>
        {
            replyTo.Tell(new TaskAnswer(verdict.Refusal, verdict.Message, verdict.Refusal == TaskRefusal.None ? core.Book.Find(id) : null));
            if (verdict.Events.Count == 0) return;
            Publish();
            Step();
        });
    }

    private void OnList(ListTasks list)
    {
        var limit = Math.Clamp(list.Limit, 1, ListTasks.MaxLimit);
        var found = core.Book.Open.Concat(core.Book.Over).Where(task =>
            (list.Phase is null || task.Phase == list.Phase) && StringComparer.Ordinal.Compare(task.Id, list.After) > 0)
            .OrderBy(task => task.Id, StringComparer.Ordinal).Take(limit + 1).ToList();
        Sender.Tell(new TaskList([.. found.Take(limit)], found.Count > limit));
    }

    private WorkerReport Report()
    {
        var open = core.Book.Open;
        var inDoubt = open.Count(task => task.Phase == TaskPhase.InDoubt);
        return new WorkerReport(
            config,
            worker.Node ?? settings.Registry.Host,
            state,
            since,
            note,
            core.Book.Incarnation,
            GetHealth(),
            new WorkerMetrics(
                core.Book.Done,
                core.Book.Failed,
                inDoubt,
                open.Count - inDoubt,
                loops.Usage.Processing + CallTime
                    + (attempt is null ? TimeSpan.Zero : settings.Clock.GetElapsedTime(attempt.BegunTimestamp)),
                loops.Usage.Throttled,
                core.Book.Crashes,
                endedCalls),
            [.. core.Book.Schedules],
            [.. changes])
        {
            Controls = DescribeControls(),
        };
    }

    /// <summary>The probe's finding, unless that would hide work which is not being done.</summary>
    private HealthResult GetHealth() =>
        health.Status != HealthStatus.Unhealthy && (state == WorkerState.Failed ? note : loops.Problem) is { } problem
            ? new HealthResult(HealthStatus.Degraded, problem)
            : health;

    private void Publish() => Context.System.EventStream.Publish(Report());
}
