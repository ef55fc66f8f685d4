using System.Collections.Concurrent;
using Vivim.Actors.Loops;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;

namespace Vivim.Tests.Actors.Loops;

public sealed class LoopTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly CountingTime time = new();
    private readonly LogLines log = new();
    private readonly PartMeters meters;
    private readonly LoopRuntime runtime;

    public LoopTests()
    {
        meters = new PartMeters(log, time);
        runtime = new LoopRuntime(meters, maxBusy: 1, time, default);
    }

    private ActivityMeter Meter => meters.Get("part", "work");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await runtime.DisposeAsync();
        log.Dispose();
    }

    [Fact]
    public async Task An_outage_is_retried_and_logged_once_with_its_end()
    {
        var isDown = true;
        var host = Host(new());
        var fault = host.Start([new("work", step => isDown ? throw new IOException("no disk") : Rest(step))]);

        await AdvanceUntil(() => Meter.Failures > 2 * Outage.Threshold);
        Assert.Equal("part/work is failing: no disk", host.Problem);
        Assert.Equal(["part/work is failing: the node's log has the cause"], meters.ListOutages());
        isDown = false;
        await AdvanceUntil(() => host.Problem is null);

        Assert.Equal(["part/work is failing: no disk", "part/work works again"], log.Written.Select(line => line.Split(',')[0]));
        Assert.False(fault.IsCompleted);
    }

    [Fact]
    public async Task The_fault_of_a_fork_reaches_the_owner_and_stops_its_other_loops()
    {
        var other = new TaskCompletionSource<CancellationToken>();
        var fault = await Host(new()).Start([new("other", Wait), new("work", Fork)]);

        Assert.IsType<DivideByZeroException>(fault);
        var token = await other.Task;
        await Until(() => token.IsCancellationRequested);

        Task Wait(LoopStep step)
        {
            other.SetResult(step.Cancellation);
            return Rest(step);
        }

        async Task Fork(LoopStep step)
        {
            await other.Task;
            step.Fork("key", _ => throw new DivideByZeroException());
            await Rest(step);
        }
    }

    [Fact]
    public async Task A_step_that_hangs_is_reported_and_neither_overlapped_nor_in_the_way_of_others()
    {
        var hanging = new TaskCompletionSource();
        var steps = 0;
        var host = Host(new(Timeout: 5 * Second, Priority: 5));
        Loop[] loops = [new("work", step => Interlocked.Increment(ref steps) == 1 ? hanging.Task : Rest(step))];
        _ = host.Start(loops);
        await AdvanceUntil(() => host.Problem is not null);
        Assert.EndsWith("longer than 00:00:05", host.Problem);

        _ = Host(new(Priority: 1), "other").Start([new("other", Rest)]);
        await Until(() => meters.Get("part", "other").Calls == 1);
        _ = host.Stop();
        _ = host.Start(loops);
        await AdvanceUntil(() => host.Problem!.EndsWith("does not end", StringComparison.Ordinal));
        Assert.Equal(1, steps);

        hanging.SetResult();
        await AdvanceUntil(() => host.Problem is null);
    }

    [Fact]
    public async Task Neither_idling_nor_long_work_that_yields_times_out()
    {
        _ = Host(new(Timeout: 2 * Second)).Start([new("work", Copy)]);
        await Until(() => Meter.Calls == 1);
        time.Advance(TimeSpan.FromDays(1));
        await Host(new()).Stop();

        Assert.Equal(0, Meter.Failures);
        Assert.Equal(10 * Second, Host(new()).Usage.Processing);

        async Task Copy(LoopStep step)
        {
            for (var page = 0; page < 10; page++)
            {
                time.Advance(Second);
                await step.Yield();
            }

            await Rest(step);
        }
    }

    [Fact]
    public async Task A_loop_that_has_overdrawn_its_processor_budget_waits()
    {
        var host = Host(new(MaxCpuPercent: 10));
        _ = host.Start([new("work", _ => Task.Run(() => time.Advance(2 * Second)))]);
        await Until(() => time.Timers == 1);
        Assert.Equal((1, 10 * Second), (Meter.Calls, host.Usage.Throttled));

        time.Advance(10 * Second);
        await Until(() => Meter.Calls == 2);
    }

    [Fact]
    public async Task Busy_loops_get_turns_by_priority()
    {
        var turns = new ConcurrentQueue<int>();
        var begun = 0;
        foreach (var (i, priority) in ((int[])[1, 10, 10, 10]).Index())
        {
            _ = Host(new(Priority: priority), $"{i}").Start([new($"{i}", step => Work(step, priority))]);
        }

        await Until(() => turns.Count >= 300);
        Assert.InRange(turns.Count(priority => priority == 1), 1, 40);

        async Task Work(LoopStep step, int priority)
        {
            Interlocked.Increment(ref begun);
            while (turns.Count < 300)
            {
                if (begun == 4) turns.Enqueue(priority);

                // The others ask again meanwhile.
                await Task.Delay(1);
                await step.Yield();
            }

            await Rest(step);
        }
    }

    [Fact]
    public async Task A_worker_adopts_early_loops_without_interrupting_them()
    {
        var host = Host(new());
        Loop[] loops = [new("work", Rest)];
        var early = host.RunUntilAdopted(loops, host.Adopted);
        await Until(() => Meter.Calls == 1);

        var run = host.Start(loops);
        Assert.Null(await early);
        host.StopUnlessAdopted(host.Adopted);
        Assert.Same(run, host.Start(loops));
        await host.Stop();
        Assert.Null(await host.RunUntilAdopted(loops, host.Adopted));
        Assert.Equal(1, Meter.Calls);
    }

    [Fact]
    public async Task Faults_add_up_despite_good_steps_between_them_until_a_run_lasts()
    {
        var host = Host(new());
        for (var i = 0; i < Outage.Threshold; i++)
        {
            var fault = host.Start([new("work", step => step.Idle(Task.FromException(new FormatException("a bug"))))]);
            await AdvanceUntil(() => fault.IsCompleted);
        }

        Assert.EndsWith("is failing: a bug", host.Problem);
        _ = host.Start([new("work", Rest)]);
        await AdvanceUntil(() => host.Problem is null);
    }

    [Fact]
    public async Task A_calls_time_on_a_thread_holds_the_next_call_back_until_the_share_is_raised()
    {
        var host = Host(new(MaxCpuPercent: 1));

        Assert.True(await host.RunCall(Occupy, default));
        var next = host.RunCall(() => Task.FromResult(true), default);

        Assert.False(next.IsCompleted);
        Assert.True(host.Usage.IsHeldBack);
        host.SetLimits(new(MaxCpuPercent: 100));
        time.Advance(Second);
        Assert.True(await next);
    }

    [Fact]
    public async Task A_fork_is_charged_for_its_time_on_a_thread_and_not_for_its_wait()
    {
        var host = Host(new(MaxCpuPercent: 1));
        var waited = new TaskCompletionSource();
        var charged = new ConcurrentQueue<TimeSpan>();
        var waiting = new ThreadTime(charged.Enqueue).Measure(async () =>
        {
            await waited.Task;
            return true;
        });

        _ = host.Start([new("work", step =>
        {
            step.Fork("busy", _ => Occupy());
            return Rest(step);
        })]);

        await Until(() => host.Usage.GetDelay() > TimeSpan.Zero);
        Assert.Single(charged);
        waited.SetResult();
        await waiting;
        Assert.Equal(2, charged.Count);
    }

    /// <summary>After a first wait, it takes twice the 100 ms that a share of one percent can save up.</summary>
    private static async Task<bool> Occupy()
    {
        await Task.Yield();
        Thread.Sleep(200);
        return true;
    }

    private static Task Rest(LoopStep step) => step.Idle(new TaskCompletionSource().Task);

    private static Task Until(Func<bool> condition) => Eventually.Async(() => Task.FromResult(condition()));

    private LoopHost Host(LoopLimits limits, string owner = "owner") => runtime.GetHost("part", owner, limits);

    private Task AdvanceUntil(Func<bool> condition) => Until(() =>
    {
        if (condition()) return true;
        time.Advance(2 * Second);
        return false;
    });
}
