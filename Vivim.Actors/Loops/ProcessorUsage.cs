using Vivim.Actors.Dispatch;

namespace Vivim.Actors.Loops;

/// <summary>The time that one owner's tasks and loops have worked, against its <see cref="CpuBudget"/>. Thread-safe.</summary>
internal sealed class ProcessorUsage(int maxPercent, TimeProvider clock)
{
    private readonly Lock gate = new();
    private CpuBudget budget = new(maxPercent, clock.GetUtcNow().ToUnixTimeMilliseconds());

    public TimeSpan Processing { get; private set; }

    public TimeSpan Throttled { get; private set; }

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc cref="CpuBudget.DelayAt"/>
    public TimeSpan GetDelay()
    {
        lock (gate) return budget.DelayAt(NowMs);
    }

    public void SetLimit(int percent)
    {
        lock (gate) budget = new CpuBudget(percent, NowMs);
    }

    public void Spend(TimeSpan used)
    {
        lock (gate)
        {
            Processing += used;
            budget.Spend(used, NowMs);
        }
    }

    public void AddThrottled(TimeSpan delay)
    {
        lock (gate) Throttled += delay;
    }
}
