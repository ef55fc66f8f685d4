using Vivim.Protocol;

namespace Vivim.Extensions;

/// <summary>How to handle runs that came due while the worker was unavailable. Several missed runs lead to at most one run.</summary>
public enum MissedRuns
{
    /// <summary>The newest missed run is executed late.</summary>
    RunOnce = 1,

    /// <summary>Missed runs are skipped, and the next run starts on time.</summary>
    Skip = 2,
}

/// <summary>A job that a worker runs repeatedly. A run waits until the previous run has finished.</summary>
/// <param name="Name">Unique among a worker's schedules. A task's id consists of this name and the time of the run.</param>
/// <param name="When">The times at which the job runs.</param>
public sealed record Schedule(string Name, string Job, string Argument, ScheduleTimes When, MissedRuns Missed)
{
    /// <summary>A run counts as missed if it is late by more than this.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);
}

/// <summary>When a schedule runs. Two instances with the same text are equal.</summary>
public abstract record ScheduleTimes
{
    private protected ScheduleTimes()
    {
    }

    /// <summary>The form that <see cref="Parse"/> reads: <c>every 30s</c> or <c>cron 0 4 * * *</c>.</summary>
    public abstract string Text { get; }

    /// <summary>Returns the first run after the given time, or null if there is none. Times are Unix milliseconds.</summary>
    public abstract long? NextAfter(long time);

    /// <summary>The last time after <paramref name="after"/> up to <paramref name="now"/>, or null if there is none.</summary>
    public abstract long? LatestBetween(long after, long now);

    /// <exception cref="FormatException">The text is not a valid schedule. The message lists the allowed formats.</exception>
    public static ScheduleTimes Parse(string text)
    {
        if (text.StartsWith("cron ", StringComparison.Ordinal)) return new CronTimes(text["cron ".Length..].Trim());
        foreach (var (unit, length) in IntervalTimes.Units)
        {
            if (text.StartsWith("every ", StringComparison.Ordinal) && text.EndsWith(unit, StringComparison.Ordinal)
                && int.TryParse(text.AsSpan()["every ".Length..^unit.Length], System.Globalization.NumberStyles.None, null, out var count)
                && count > 0)
                return new IntervalTimes(count * length);
        }

        throw new FormatException(
            $"'{text}' is no schedule: allowed are 'every 30s' (ms, s, m, h) and 'cron MINUTE HOUR DAY MONTH WEEKDAY', in UTC");
    }

    /// <inheritdoc/>
    public sealed override string ToString() => Text;
}

/// <summary>Runs at a fixed interval, counted from when the schedule was first declared.</summary>
/// <param name="IntervalMs">Milliseconds.</param>
[Deterministic]
public sealed record IntervalTimes(long IntervalMs) : ScheduleTimes
{
    /// <summary>The units, longest first. The last unit divides every interval.</summary>
    internal static readonly (string Name, long Length)[] Units = [("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    /// <inheritdoc/>
    public override string Text
    {
        get
        {
            var (name, length) = Units.First(unit => IntervalMs % unit.Length == 0);
            return $"every {IntervalMs / length}{name}";
        }
    }

    /// <inheritdoc/>
    public override long? NextAfter(long time) => time + IntervalMs;

    /// <inheritdoc/>
    public override long? LatestBetween(long after, long now) =>
        now - after < IntervalMs ? null : after + ((now - after) / IntervalMs * IntervalMs);
}
