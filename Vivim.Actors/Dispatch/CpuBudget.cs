using Vivim.Protocol;

namespace Vivim.Actors.Dispatch;

/// <summary>
/// Limits a worker to a share of one processor's time. Tasks draw their measured time from a budget that refills steadily.
/// While the budget is overdrawn, the next task waits.
/// Over a window, a worker uses at most its share plus the one task that overdrew the budget.
/// </summary>
[Deterministic]
public sealed class CpuBudget
{
    /// <summary>A worker can save up at most its share of this period.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly int percent;
    private double left;
    private long asOf;

    /// <param name="percent">1 to 100.</param>
    /// <param name="now">Unix milliseconds.</param>
    public CpuBudget(int percent, long now)
    {
        this.percent = percent;
        left = Most;
        asOf = now;
    }

    private double Most => Window.TotalMilliseconds * percent / 100;

    /// <summary>Charges a task's duration to the budget.</summary>
    public void Spend(TimeSpan used, long now)
    {
        Fill(now);
        left -= used.TotalMilliseconds;
    }

    /// <summary>How long the next task must wait. Always zero at 100 percent.</summary>
    public TimeSpan DelayAt(long now)
    {
        Fill(now);
        return percent >= 100 || left >= 0 ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Ceiling(-left * 100 / percent));
    }

    private void Fill(long now)
    {
        // Setting the clock back neither adds to the budget nor reduces it.
        if (now > asOf) left = Math.Min(Most, left + ((now - asOf) * percent / 100.0));
        asOf = now;
    }
}
