using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Loops;
using Vivim.Actors.Sharding;
using Vivim.Actors.Supervision;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <content>
/// The worker's lifecycle: starting after its dependencies, restarting after a failure, and finishing current work before stopping.
/// </content>
public sealed partial class WorkerActor
{
    /// <summary>The timeout for a dependency to report its state.</summary>
    private static readonly TimeSpan DependencyLimit = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DependencyPause = TimeSpan.FromMilliseconds(250);

    private sealed class BeginIncarnation : INoSerializationVerificationNeeded
    {
        public static readonly BeginIncarnation Instance = new();
    }

    private sealed record RetryDue : INoSerializationVerificationNeeded;

    private sealed record CheckDependenciesDue : INoSerializationVerificationNeeded;

    /// <param name="Missing">The first dependency that is not running, and why. Null if all are running.</param>
    private sealed record DependenciesChecked(string? Missing) : INoSerializationVerificationNeeded;

    private sealed record Renewed : INoSerializationVerificationNeeded;

    private sealed record Launched : INoSerializationVerificationNeeded;

    /// <summary>A step in progress before the worker runs: renewing the components it looks after, initializing or starting.</summary>
    private sealed record LaunchUnderWay(CancellationTokenSource Cancellation);

    private sealed record LaunchFailed(Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record WorkerBroken(ServiceWorker Worker, Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record WorkerStopped : INoSerializationVerificationNeeded;

    private sealed record LeaveLimitReached : INoSerializationVerificationNeeded;

    private sealed record ProbeDue : INoSerializationVerificationNeeded;

    private sealed record Probed(ServiceWorker Worker, HealthResult Health) : INoSerializationVerificationNeeded;

    /// <summary>Applies the signal's transition, if there is one.</summary>
    private bool Signal(WorkerSignal signal, string cause)
    {
        if (WorkerLifecycle.Next(state, signal) is not { } next) return false;
        MoveTo(next, cause);
        return true;
    }

    private void MoveTo(WorkerState next, string cause)
    {
        var change = new WorkerChange(state, next, Now, cause);
        var isFirstStart = next is WorkerState.Starting or WorkerState.Running && changes.All(before => before.To == WorkerState.Starting);
        (state, since, note) = (next, change.AtMs, cause);
        changes.Enqueue(change);
        if (changes.Count > MaxChanges) changes.Dequeue();
        inbox?.Dispose();
        inbox = next == WorkerState.Running ? settings.Bus.Respond(Id, config.WorkerType, worker.Receive) : null;
        if (next == WorkerState.Failed) log.Warning("worker {0} has failed: {1}", Id, cause);
        else if (isFirstStart) log.Debug("worker {0} is {1}", Id, next);
        else log.Info("worker {0} is {1}", Id, next);
        Context.System.EventStream.Publish(new WorkerStateChanged(Id, change));
        var failure = next == WorkerState.Failed ? new FailureCause(nameof(WorkerState.Failed), cause) : FailureCause.None;
        var (path, words) = (Self.Path.ToStringWithoutAddress(), $"{change.From} -> {next}".ToLowerInvariant());
        Context.System.EventStream.Publish(
            new SupervisionNotice(SupervisionKind.WorkerChanged, path, failure, words) { IsRoutine = isFirstStart });
        Publish();
    }

    private void Retry() =>
        Timers.StartSingleTimer(nameof(RetryDue), new RetryDue(), config.RetryPolicy.DelayAfter(++failuresInRow, settings.Chance()));

    /// <summary>Begins a new incarnation, journalling it first.</summary>
    private void Launch()
    {
        health = new HealthResult(HealthStatus.Unknown, "not probed yet");
        ApplyOrder();
        if (state == WorkerState.Stopped) return;
        Record(core.Begin(settings.Registry.Host, worker.Schedules, Now), CheckDependencies);
    }

    private void CheckDependencies()
    {
        if (state is not (WorkerState.Starting or WorkerState.Restarting)) return;
        FirstMissing(settings.Registry.DependenciesOf(config), settings.Region).PipeTo(self);
    }

    private static async Task<DependenciesChecked> FirstMissing(IReadOnlyList<string> needed, Func<IActorRef> region)
    {
        foreach (var id in needed)
        {
            try
            {
                var report = await region().Ask<WorkerReport>(new ReadWorker(id), DependencyLimit);
                if (report.State != WorkerState.Running) return new DependenciesChecked($"{id}, which is {report.State}");
            }
            catch (AskTimeoutException)
            {
                return new DependenciesChecked($"{id}, which does not answer");
            }
        }

        return new DependenciesChecked(null);
    }

    private void OnDependencies(DependenciesChecked found)
    {
        if (state is not (WorkerState.Starting or WorkerState.Restarting)) return;
        if (found.Missing is { } missing)
        {
            note = $"waits for {missing}";
            Publish();
            Timers.StartSingleTimer(nameof(CheckDependenciesDue), new CheckDependenciesDue(), DependencyPause);
            return;
        }

        note = "";
        var launched = worker;
        BeginLaunch(async time =>
        {
            await launched.Initialize(time);
            await launched.Start(time);
            return new Launched();
        });
    }

    private void BeginLaunch<T>(Func<CancellationToken, Task<T>> call)
    {
        launch = new LaunchUnderWay(new CancellationTokenSource());
        Within(call, launch.Cancellation.Token).PipeTo(self, failure: e => new LaunchFailed(e));
    }

    private void EndLaunch()
    {
        launch?.Cancellation.Dispose();
        launch = null;
    }

    private void OnLaunched()
    {
        EndLaunch();
        if (state == WorkerState.Stopping)
        {
            StopIfDrained();
            return;
        }

        var running = worker;
        if (!Signal(WorkerSignal.Ready, "")) return;
        loops.Start(running.Loops).PipeTo(self, success: cause => new WorkerBroken(running, cause));
        Timers.StartPeriodicTimer(nameof(ProbeDue), new ProbeDue(), TimeSpan.Zero, settings.HealthInterval);
        Step();
    }

    private void OnLaunchFailed(Exception cause)
    {
        var isOfLaunch = launch is not null;
        EndLaunch();
        // The worker was already stopping, which may have caused the failure.
        if (isOfLaunch && state == WorkerState.Stopping) StopIfDrained();
        else Fail(FailureCause.Of(cause).Message);
    }

    private void OnBroken(WorkerBroken message)
    {
        if (!ReferenceEquals(message.Worker, worker)) return;
        log.Error(message.Cause, "a loop of worker {0} has failed", Id);
        Fail(message.Cause.Message);
    }

    /// <summary>Fails the worker and cancels its current work. After a pause, a new instance begins the next incarnation.</summary>
    private void Fail(string cause)
    {
        var wasRunning = state == WorkerState.Running;
        var hasLasted = Now - since > config.RetryPolicy.Longest.TotalMilliseconds;
        if (!Signal(WorkerSignal.Fail, cause)) return;
        // An incarnation that completed a task, or outlasted the longest pause, resets the back-off.
        if (wasRunning && (hasLasted || core.Book.Done > doneAtFailure)) failuresInRow = 0;
        doneAtFailure = core.Book.Done;
        Timers.Cancel(nameof(ProbeDue));
        attempt?.Cancellation.Cancel();
        AbandonCalls();
        LetGo();
        worker = settings.Registry.Create(config);
        if (isLeaving)
        {
            Signal(WorkerSignal.Stop, "");
            Context.Stop(Self);
            return;
        }

        Retry();
    }

    private void OnRestart(RestartWorker restart)
    {
        log.Info("{0} restarts worker {1}", restart.By, Id);
        Restart(restart.By);
        Sender.Tell(Report());
    }

    private void Restart(string by)
    {
        if (!Signal(WorkerSignal.Stop, $"restarted by {by}")) return;
        restartedBy = by;
        AfterStopSignal();
    }

    private void OnCrash(CrashWorker crash)
    {
        Sender.Tell(Report());
        var crashed = worker;
        _ = Quietly(time => crashed.Crash(crash.By, time), "could not crash what it looks after");
        throw new CrashedOnPurposeException(crash.By);
    }

    private void OnRetire()
    {
        if (core.Book.Open.Count > 0 || calls.Count > 0) return;
        Sender.Tell(new WorkerRetired(Id));
        Passivate(EndMessage);
    }

    private void OnLeave()
    {
        isLeaving = true;
        if (state is WorkerState.Initialized or WorkerState.Stopped)
        {
            Context.Stop(Self);
            return;
        }

        Timers.StartSingleTimer(nameof(LeaveLimitReached), new LeaveLimitReached(), settings.LeaveLimit);
        // The launch may be waiting for something that is stopping too.
        launch?.Cancellation.Cancel();
        if (Signal(WorkerSignal.Stop, "it moves, or its node stops")) AfterStopSignal();
    }

    private void AfterStopSignal()
    {
        Timers.Cancel(nameof(ProbeDue));
        Timers.Cancel(nameof(RetryDue));
        // A failed worker has nothing to drain.
        if (state == WorkerState.Stopped) AfterStop();
        else StopIfDrained();
    }

    private void StopIfDrained()
    {
        if (launch is not null || attempt is not null) return;
        if (calls.Count > 0)
        {
            Timers.StartSingleTimer(nameof(CallGraceOver), new CallGraceOver(), settings.LeaveLimit / 2);
            return;
        }

        var stopped = worker;
        StopLoops();
        Within(async time =>
        {
            await stopped.Stop(time);
            return new WorkerStopped();
        }).PipeTo(self, failure: e => new LaunchFailed(e));
    }

    private void OnStopped()
    {
        if (state != WorkerState.Stopping) return;
        Record(core.End(), () =>
        {
            Signal(WorkerSignal.Drained, "");
            AfterStop();
        });
    }

    private void AfterStop()
    {
        worker = settings.Registry.Create(config);
        if (isLeaving) Context.Stop(Self);
        else if (restartedBy is { } by && Signal(WorkerSignal.Start, "")) Renew(by);
        restartedBy = null;
    }

    /// <summary>Restarts the components that the worker looks after, then the worker itself.</summary>
    private void Renew(string by)
    {
        var renewed = worker;
        BeginLaunch(async time =>
        {
            await renewed.Renew(by, time);
            return new Renewed();
        });
    }

    private void OnRenewed()
    {
        EndLaunch();
        if (state == WorkerState.Stopping) StopIfDrained();
        else Launch();
    }

    /// <summary>Cancels a task that delays leaving for too long. The next incarnation finds the task still started.</summary>
    private void OnLeaveLimit()
    {
        log.Warning("worker {0} leaves before its task is over", Id);
        Context.Stop(Self);
    }

    private void Probe()
    {
        if (state != WorkerState.Running || isProbing) return;
        isProbing = true;
        var (probed, limit, clock) = (worker, settings.HealthInterval, settings.Clock);
        Task.Run(async () =>
        {
            using var time = new CancellationTokenSource(limit, clock);
            return new Probed(probed, await probed.CheckHealth(time.Token).WaitAsync(time.Token));
        }).PipeTo(self, failure: e => new Probed(probed, new HealthResult(HealthStatus.Unhealthy, FailureCause.Of(e).Message)));
    }

    private void OnProbed(Probed probed)
    {
        isProbing = false;
        if (!ReferenceEquals(probed.Worker, worker)) return;
        if (probed.Health.Status != health.Status && probed.Health.Status != HealthStatus.Healthy)
            log.Warning("worker {0} is {1}: {2}", Id, probed.Health.Status, probed.Health.Message);
        if (probed.Health.Status == HealthStatus.Healthy && health.Status is HealthStatus.Degraded or HealthStatus.Unhealthy)
            log.Info("worker {0} is healthy again", Id);
        health = probed.Health;
        Publish();
    }

    /// <summary>Stops the worker instance without waiting for it.</summary>
    private void LetGo()
    {
        var former = worker;
        StopLoops();
        _ = Quietly(former.Stop, "did not let go");
    }

    /// <summary>
    /// Only tasks need the journal, and the node needs its peers and feeds during an outage too. A worker that can move
    /// is left down, since its loops could otherwise run on two nodes.
    /// </summary>
    private void RunLoopsWithoutJournal()
    {
        if (settings.Registry.HostOf(Id) is null || settings.Loops.Stopping.IsCancellationRequested) return;
        if (worker.Loops.Count == 0 || !loops.TryRelease()) return;
        var released = settings.Registry.Create(config).Loops;
        log.Info("the loops of worker {0} go on without its journal", Id);
        loops.Supervise(Context.System, released, $"loops-{config.WorkerType}-{Incarnation}");
    }

    /// <summary>Cancels the loops, unless a <see cref="LoopActor"/> owns them.</summary>
    private void StopLoops()
    {
        if (loops.Adopted.IsCompleted) _ = loops.Stop();
    }

    private async Task Quietly(Func<CancellationToken, Task> call, string failure)
    {
        try
        {
            await Within(async time =>
            {
                await call(time);
                return true;
            });
        }
        catch (Exception e)
        {
            log.Warning("worker {0} {1}: {2}", Id, failure, e.Message);
        }
    }

    /// <summary>Calls the worker off the actor's thread, with the configured timeout.</summary>
    private Task<T> Within<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellation = default)
    {
        var (limit, clock) = (config.Timeout, settings.Clock);
        return Task.Run(async () =>
        {
            using var time = new CancellationTokenSource(limit, clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(time.Token, cancellation);
            return await call(either.Token);
        }, CancellationToken.None);
    }
}
