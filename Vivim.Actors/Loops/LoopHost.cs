using System.Collections.Concurrent;
using Akka.Actor;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;

namespace Vivim.Actors.Loops;

/// <summary>
/// Starts and stops the loops of one owner together. It outlives the owner's incarnations, so their steps never overlap,
/// and failures add up across restarts. Thread-safe.
/// </summary>
public sealed class LoopHost(LoopRuntime runtime, string part, string owner, LoopLimits limits)
{
    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, ActivityMeter> meters = new(StringComparer.Ordinal);
    private TaskCompletionSource adopted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Run? current;
    private Task ended = Task.CompletedTask;
    private bool isReleased;
    private bool isRemoved;

    /// <summary>What keeps failing, and why. Null if nothing does.</summary>
    public string? Problem => meters.Values.Select(meter => meter.Outage.Problem).Max(StringComparer.Ordinal);

    internal LoopRuntime Runtime => runtime;

    internal string Owner => owner;

    internal LoopLimits Limits { get; private set; } = limits;

    internal ProcessorUsage Usage { get; } = new(limits.MaxCpuPercent, runtime.Clock);

    /// <summary>Completes when a worker has taken the loops over from their <see cref="LoopActor"/>.</summary>
    internal Task Adopted => adopted.Task;

    /// <summary>Runs the loops. If they have started early, it adopts them without an interruption.</summary>
    /// <returns>The first fault, which stops them all.</returns>
    public Task<Exception> Start(IReadOnlyList<Loop> loops)
    {
        lock (gate)
        {
            Reclaim();
            isRemoved = false;
            adopted.TrySetResult();
            return StartIfStopped(loops);
        }
    }

    /// <summary>Cancels the loops, and completes when they have ended.</summary>
    public Task Stop()
    {
        lock (gate)
        {
            // Asynchronously, so that no step continues on an actor's thread.
            _ = current?.Stop.CancelAsync();
            return ended;
        }
    }

    /// <summary>Runs loops under a top-level <see cref="LoopActor"/>, which outlives any worker's actor.</summary>
    internal void Supervise(ActorSystem system, IReadOnlyList<Loop> loops, string name) =>
        system.ActorOf(Props.Create(() => new LoopActor(this, loops)), name);

    /// <summary>Frees a worker's stopped loops for a <see cref="LoopActor"/>, until the next <see cref="Start"/>.</summary>
    /// <returns>False if the worker does not own them, or is removed.</returns>
    internal bool TryRelease()
    {
        lock (gate)
        {
            if (isRemoved || !Adopted.IsCompleted) return false;
            adopted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            isReleased = true;
            return true;
        }
    }

    /// <summary>Keeps the loops stopped until the next <see cref="Start"/>.</summary>
    internal void Remove()
    {
        lock (gate)
        {
            Reclaim();
            isRemoved = true;
        }

        ClearMeters();
    }

    /// <param name="adoption">The <see cref="Adopted"/> of the caller's start. A later release has its own.</param>
    /// <returns>The first fault, or null once a worker has adopted the loops.</returns>
    internal async Task<Exception?> RunUntilAdopted(IReadOnlyList<Loop> loops, Task adoption)
    {
        Task<Exception> fault;
        lock (gate)
        {
            if (adoption.IsCompleted) return null;
            fault = StartIfStopped(loops);
        }

        return await Task.WhenAny(adoption, fault).ConfigureAwait(false) == fault ? await fault : null;
    }

    /// <summary>Runs a call of the owner within its share. It begins in a turn, which it gives up at its first wait.</summary>
    internal async Task<T> RunCall<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        await Usage.WaitForCall(cancellation);
        var holder = $"{owner}/{Guid.NewGuid():n}";
        Task<T> running;
        try
        {
            if (Limits.Priority is { } priority) await runtime.Turns.Take(holder, priority).WaitAsync(cancellation);
            running = new ThreadTime(Usage.SpendOnCall).Measure(call);
        }
        finally
        {
            runtime.Turns.Forget(holder);
        }

        return await running;
    }

    /// <summary>Replaces the limits, from the next step on.</summary>
    internal void SetLimits(LoopLimits changed)
    {
        if (changed.MaxCpuPercent != Limits.MaxCpuPercent) Usage.SetLimit(changed.MaxCpuPercent);
        Limits = changed;
    }

    internal void StopUnlessAdopted(Task adoption)
    {
        lock (gate)
        {
            if (!adoption.IsCompleted) _ = Stop();
        }
    }

    /// <summary>Returns the meter of an activity whose outage is this owner's <see cref="Problem"/>.</summary>
    internal ActivityMeter Measure(string activity) => meters.GetOrAdd(activity, runtime.Meters.Get(part, activity));

    internal ActivityMeter? FindMeter(string activity) => meters.GetValueOrDefault(activity);

    /// <summary>Clears the outages and backlogs of an owner that has left this node.</summary>
    internal void ClearMeters()
    {
        foreach (var meter in meters.Values)
        {
            meter.Outage.End("no longer runs on this node");
            meter.Backlog = 0;
        }
    }

    /// <summary>Released loops are those of another instance of the worker, so they end instead of being adopted.</summary>
    private void Reclaim()
    {
        if (!isReleased) return;
        isReleased = false;
        StopUnlessAdopted(Adopted);
        adopted.SetResult();
    }

    private Task<Exception> StartIfStopped(IReadOnlyList<Loop> loops)
    {
        if (current is { Stop.IsCancellationRequested: false }) return current.Fault.Task;
        var run = new Run(new CancellationTokenSource(), new(TaskCreationOptions.RunContinuationsAsynchronously));
        var previous = ended;
        current = run;
        ended = Task.WhenAll(loops.Select(loop => Task.Run(() => RunAfter(previous, loop, run))).Append(previous));
        return run.Fault.Task;
    }

    private async Task RunAfter(Task previous, Loop loop, Run run)
    {
        var meter = Measure(loop.Name);
        await previous.WaitAsync(Limits.Timeout ?? Timeout.InfiniteTimeSpan, runtime.Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!previous.IsCompleted) meter.Fail("a step of an earlier incarnation does not end", isLasting: true);
        await previous;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            run.Stop.Token, loop.RunsWhileStopping ? CancellationToken.None : runtime.Stopping);
        await new LoopRunner(loop, this, meter, run.Fail, stop.Token).Run();
    }

    private sealed record Run(CancellationTokenSource Stop, TaskCompletionSource<Exception> Fault)
    {
        public void Fail(Exception cause)
        {
            _ = Stop.CancelAsync();
            Fault.TrySetResult(cause);
        }
    }
}
