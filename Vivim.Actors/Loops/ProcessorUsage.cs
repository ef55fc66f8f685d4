using Vivim.Actors.Dispatch;

namespace Vivim.Actors.Loops;

/// <summary>The time that one owner has worked, against its <see cref="CpuBudget"/>. Thread-safe.</summary>
internal sealed class ProcessorUsage(int maxPercent, TimeProvider clock)
{
    /// <summary>A long wait looks at the budget again after this time, because the limit may have been raised.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private CpuBudget budget = new(maxPercent, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Calls count against the whole budget, but wait only for their own use, since a person waits for each.</summary>
    private CpuBudget callBudget = new(maxPercent, clock.GetUtcNow().ToUnixTimeMilliseconds());

    private long heldBackUntilMs;

    public TimeSpan Processing { get; private set; }

    public TimeSpan Throttled { get; private set; }

    /// <summary>Whether the limit has delayed work within the budget's last window.</summary>
    public bool IsHeldBack => NowMs < Volatile.Read(ref heldBackUntilMs);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc cref="CpuBudget.DelayAt"/>
    public TimeSpan GetDelay()
    {
        lock (gate) return budget.DelayAt(NowMs);
    }

    /// <summary>Completes when a loop's step may begin.</summary>
    public Task WaitForStep(CancellationToken cancellation) => Wait(GetDelay, cancellation);

    /// <summary>Completes when a call may begin.</summary>
    public Task WaitForCall(CancellationToken cancellation) => Wait(GetCallDelay, cancellation);

    public void SetLimit(int percent)
    {
        lock (gate)
        {
            budget = new CpuBudget(percent, NowMs);
            callBudget = new CpuBudget(percent, NowMs);
            heldBackUntilMs = 0;
        }
    }

    public void Spend(TimeSpan used)
    {
        lock (gate)
        {
            Processing += used;
            budget.Spend(used, NowMs);
        }
    }

    /// <summary>It leaves <see cref="Processing"/> alone, because a worker reports the whole duration of its calls.</summary>
    public void SpendOnCall(TimeSpan used)
    {
        lock (gate)
        {
            budget.Spend(used, NowMs);
            callBudget.Spend(used, NowMs);
        }
    }

    public void AddThrottled(TimeSpan delay)
    {
        lock (gate)
        {
            Throttled += delay;
            heldBackUntilMs = NowMs + (long)(delay + CpuBudget.Window).TotalMilliseconds;
        }
    }

    private TimeSpan GetCallDelay()
    {
        lock (gate) return callBudget.DelayAt(NowMs);
    }

    private async Task Wait(Func<TimeSpan> getDelay, CancellationToken cancellation)
    {
        var delay = getDelay();
        if (delay > TimeSpan.Zero) AddThrottled(delay);

        // Only the present debt is waited out, so that running forks cannot put a step off for ever.
        while (delay > TimeSpan.Zero && getDelay() > TimeSpan.Zero)
        {
            var sleep = delay < MaxSleep ? delay : MaxSleep;
            await Task.Delay(sleep, clock, cancellation);
            delay -= sleep;
        }
    }
}
