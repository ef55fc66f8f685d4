using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <content>Runs the worker's tasks one at a time, during its turns and within its processor share.</content>
public sealed partial class WorkerActor
{
    /// <summary>Limits a sleep, because the clock may be adjusted meanwhile.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(10);

    private Attempt? attempt;
    private bool hasAskedTurn;
    private ulong doneAtFailure;

    private sealed record TurnGranted : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record StepDue : INoSerializationVerificationNeeded;

    private sealed record AttemptOver(Attempt Attempt, AttemptEnd End, string Outcome, TimeSpan Used) : INoSerializationVerificationNeeded;

    /// <summary>A running attempt at a task.</summary>
    private sealed record Attempt(string TaskId, ulong Incarnation, long BegunTimestamp, CancellationTokenSource Cancellation);

    /// <summary>Starts work that is due, or sleeps until work is due.</summary>
    private void Step()
    {
        if (state != WorkerState.Running) return;
        var due = core.Due(Now);
        if (due.Count > 0)
        {
            Record(due, Step);
            return;
        }

        SaveIfLong();
        if (attempt is not null || hasAskedTurn) return;
        if (!core.IsReady(Now))
        {
            if (core.WakeAt() is { } wake) Sleep(TimeSpan.FromMilliseconds(Math.Max(0, wake - Now)));
            return;
        }

        if (loops.Usage.GetDelay() is var delay && delay > TimeSpan.Zero)
        {
            Throttle(delay);
            return;
        }

        (isThrottled, hasAskedTurn) = (false, true);
        if (settings.Registry.TypeOf(Id) is { MostlyWaits: true }) self.Tell(new TurnGranted());
        else settings.Turns.Take(turnHolder, config.Priority).PipeTo(self, success: () => new TurnGranted());
    }

    /// <summary>Counts a delay once, however often the worker wakes up during it.</summary>
    private void Throttle(TimeSpan delay)
    {
        Sleep(delay);
        if (isThrottled) return;
        isThrottled = true;
        loops.Usage.AddThrottled(delay);
        Publish();
    }

    private void Sleep(TimeSpan time) =>
        Timers.StartSingleTimer(
            nameof(StepDue), new StepDue(), time < ShortestSleep ? ShortestSleep : time > LongestSleep ? LongestSleep : time);

    private void OnTurn()
    {
        hasAskedTurn = false;
        if (state != WorkerState.Running || attempt is not null || core.Next(Now) is not { } next)
        {
            settings.Turns.Return(turnHolder, TimeSpan.Zero);
            Step();
            return;
        }

        Record([next], () =>
        {
            if (next.Task.Phase == TaskPhase.Started)
            {
                Run(next.Task);
                return;
            }

            settings.Turns.Return(turnHolder, TimeSpan.Zero);
            Publish();
            Step();
        });
    }

    /// <summary>Runs a task that has been journalled as started.</summary>
    private void Run(WorkerTask task)
    {
        var running = attempt = new Attempt(
            task.Id, core.Book.Incarnation, settings.Clock.GetTimestamp(), new CancellationTokenSource(config.Timeout, settings.Clock));
        var order = new TaskAttempt(core.KeyOf(task), running.Incarnation, task.Attempts, task.Job, task.Argument);
        // Use a dedicated thread, because a job may work synchronously.
        var job = worker;
        Task.Factory
            .StartNew(() => Attempted(job, running, order), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Unwrap().PipeTo(self);
    }

    private async Task<AttemptOver> Attempted(ServiceWorker job, Attempt running, TaskAttempt order)
    {
        try
        {
            var outcome = await job.Execute(order, running.Cancellation.Token).WaitAsync(running.Cancellation.Token);
            return Over(AttemptEnd.Succeeded, outcome);
        }
        catch (NothingDoneException e)
        {
            return Over(AttemptEnd.NothingDone, e.Message);
        }
        catch (OperationCanceledException) when (running.Cancellation.IsCancellationRequested)
        {
            return Over(AttemptEnd.Unknown, $"it took longer than {config.Timeout}, or the worker ended");
        }
        catch (Exception e)
        {
            return Over(AttemptEnd.Unknown, $"{e.GetType().Name}: {e.Message}");
        }

        AttemptOver Over(AttemptEnd end, string outcome) =>
            new(running, end, outcome, settings.Clock.GetElapsedTime(running.BegunTimestamp));
    }

    /// <summary>Only a scheduled run can show an outage. Any other task may fail for its argument alone.</summary>
    private void Count(AttemptOver over)
    {
        if (core.Book.Find(over.Attempt.TaskId) is not { } task || state != WorkerState.Running) return;
        var meter = loops.Measure($"{config.WorkerType}-{task.Job}");
        var isScheduled = worker.Schedules.Any(schedule => schedule.Job == task.Job && schedule.Argument == task.Argument);
        if (over.End == AttemptEnd.Succeeded) meter.Succeed();
        else if (isScheduled) meter.Fail(over.Outcome);
        else meter.Count(hasFailed: true);
    }

    private void OnAttemptOver(AttemptOver over)
    {
        over.Attempt.Cancellation.Dispose();
        // An attempt may outlive the restart of its actor. The journal then decides about its task, as after any crash.
        if (!ReferenceEquals(over.Attempt, attempt)) return;
        attempt = null;
        settings.Turns.Return(turnHolder, over.Used);
        loops.Usage.Spend(over.Used);
        Count(over);
        var recorded = core.Finish(over.Attempt.TaskId, over.Attempt.Incarnation, over.End, over.Outcome, Now, settings.Chance());
        Record(recorded is null ? [] : [recorded], () =>
        {
            if (recorded is { Task.Phase: TaskPhase.InDoubt })
                log.Warning("task {0} of {1} is in doubt, an operator must decide: {2}", over.Attempt.TaskId, Id, over.Outcome);
            Publish();
            if (state == WorkerState.Stopping) StopIfDrained();
            else Step();
        });
    }
}
