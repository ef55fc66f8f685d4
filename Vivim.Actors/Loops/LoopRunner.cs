using System.Collections.Concurrent;
using System.Data.Common;
using System.Net.Sockets;
using Akka.Actor;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Tasks;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Protocol.Errors;

namespace Vivim.Actors.Loops;

/// <summary>Runs one <see cref="Loop"/> until it is stopped: its pauses, limits, retries and forks.</summary>
/// <param name="escalate">Hands a fault to the owner, and cancels <paramref name="stop"/>.</param>
internal sealed class LoopRunner(
    Loop loop, LoopHost host, ActivityMeter meter, Action<Exception> escalate, CancellationToken stop) : ILoopRunner
{
    /// <summary>The pauses after failed steps, for all loops. They stay short, so that work resumes soon.</summary>
    private static readonly RetryPolicy Retry =
        new(RetryPolicy.MaxAttempts, TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(2), JitterPercent: 20);

    /// <summary>A longer step goes on without its turn, so that one which hangs stops no other loop.</summary>
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(1);

    /// <summary>A run this long ends a series of faults. A good step does not, since its fork may fail later.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<object, Task> forks = new();
    private readonly TimeProvider clock = host.Runtime.Clock;
    private readonly WorkerTurns turns = host.Runtime.Turns;
    private readonly string holder = $"{host.Owner}/{loop.Name}";
    private CancellationTokenSource? timeout;
    private ITimer? turnEnd;
    private long? workBegun;
    private bool hasIdled;

    private string FaultsName => $"{loop.Name}-restarts";

    /// <summary>Completes when the last step and all forks have ended. It never throws.</summary>
    public async Task Run()
    {
        await Guard(async () =>
        {
            var faults = host.FindMeter(FaultsName)?.Outage;
            await Pause(faults?.FailuresInRow ?? 0);
            using var stable = faults is null
                ? null
                : clock.CreateTimer(_ => faults.End(), null, StableAfter, Timeout.InfiniteTimeSpan);
            using var ticks = loop.Interval is { } interval ? new PeriodicTimer(interval, clock) : null;
            while (!stop.IsCancellationRequested) await RunUntilTimeout(ticks);
        });
        turns.Forget(holder);
        await Task.WhenAll(forks.Values);
    }

    public async Task Idle(Task wait)
    {
        EndWork();
        timeout?.Token.ThrowIfCancellationRequested();
        hasIdled = true;
        meter.Succeed();
        await wait.WaitAsync(stop);
        await BeginWork();
    }

    public Task Yield()
    {
        EndWork();
        return BeginWork();
    }

    public void Fork(object key, Func<CancellationToken, Task> work)
    {
        if (forks.GetValueOrDefault(key) is { IsCompleted: false }) return;
        var fork = Task.Run(() => new ThreadTime(host.Usage.Spend).Measure(RunFork), CancellationToken.None);
        forks[key] = fork;
        fork.ContinueWith(ended => forks.TryRemove(KeyValuePair.Create(key, (Task)ended)), TaskScheduler.Default);

        async Task<bool> RunFork()
        {
            await Guard(() => work(stop));
            return true;
        }
    }

    public void ReportBacklog(long items) => meter.Backlog = items;

    private static bool IsOutage(Exception failure) => failure
        is DbException or IOException or SocketException or UnauthorizedAccessException
        or TimeoutException or AskTimeoutException or CallRefusedException;

    private Task Pause(int failures) =>
        failures == 0 ? Task.CompletedTask : Task.Delay(Retry.DelayAfter(failures, Random.Shared.NextDouble()), clock, stop);

    private async Task Guard(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception e)
        {
            // What the loop uses may stop a moment before the loop does.
            if (stop.IsCancellationRequested || host.Runtime.Stopping.IsCancellationRequested) return;
            meter.Count(hasFailed: true);
            host.Measure(FaultsName).Fail(e.Message);
            escalate(e);
        }
    }

    /// <summary>The steps share one token, since what one step has begun may serve the next.</summary>
    private async Task RunUntilTimeout(PeriodicTimer? ticks)
    {
        using var source = host.Limits.Timeout is null ? new() : new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        await using var link = stop.Register(source.Cancel);
        timeout = source;
        try
        {
            while (!source.IsCancellationRequested)
            {
                await Pause(meter.Outage.FailuresInRow);
                if (ticks is not null) await ticks.WaitForNextTickAsync(stop);
                await RunStep(source.Token);
            }
        }
        finally
        {
            await source.CancelAsync();
        }
    }

    private async Task RunStep(CancellationToken cancellation)
    {
        await BeginWork();
        hasIdled = false;

        // In a task of its own, so that the timeout also reports a step that blocks.
        var step = Task.Run(() => loop.Step(new LoopStep(this, cancellation)), CancellationToken.None);
        try
        {
            await step.WaitAsync(cancellation);
            if (!hasIdled) meter.Succeed();
        }
        catch (Exception) when (cancellation.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            meter.Fail($"a step has taken longer than {host.Limits.Timeout}", isLasting: true);
        }
        catch (Exception e) when (IsOutage(e) && !stop.IsCancellationRequested)
        {
            meter.Fail(e.Message);
        }
        finally
        {
            await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            EndWork();
        }
    }

    private async Task BeginWork()
    {
        stop.ThrowIfCancellationRequested();
        await host.Usage.WaitForStep(stop);
        if (host.Limits.Priority is { } priority)
        {
            await turns.Take(holder, priority).WaitAsync(stop);
            turnEnd = clock.CreateTimer(_ => turns.Return(holder, MaxTurn), null, MaxTurn, Timeout.InfiniteTimeSpan);
        }

        workBegun = clock.GetTimestamp();
        if (host.Limits.Timeout is { } limit) timeout?.CancelAfter(limit);
    }

    private void EndWork()
    {
        if (workBegun is not { } begun) return;
        workBegun = null;
        var used = clock.GetElapsedTime(begun);
        timeout?.CancelAfter(Timeout.InfiniteTimeSpan);
        turnEnd?.Dispose();
        turns.Return(holder, used);
        host.Usage.Spend(used);
    }
}
