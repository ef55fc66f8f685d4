using Cronos;

namespace Vivim.Extensions;

/// <summary>The times of a five-field cron expression, in UTC: minute, hour, day of month, month, day of week.</summary>
public sealed record CronTimes : ScheduleTimes
{
    /// <summary>Limits the search, because an expression can name a date that never occurs, such as 31 February.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromDays(5 * 366);

    private static readonly TimeSpan FirstLook = TimeSpan.FromMinutes(1);

    private readonly string expression;
    private readonly CronExpression times;

    /// <exception cref="FormatException">The text is not a valid cron expression.</exception>
    public CronTimes(string expression)
    {
        this.expression = expression;
        try
        {
            times = CronExpression.Parse(expression);
        }
        catch (CronFormatException e)
        {
            throw new FormatException($"'{expression}' is no cron expression of five fields: {e.Message}", e);
        }
    }

    /// <inheritdoc/>
    public override string Text => $"cron {expression}";

    /// <inheritdoc/>
    public override long? NextAfter(long time) => Next(time, time + (long)Horizon.TotalMilliseconds);

    /// <inheritdoc/>
    /// <remarks>
    /// Searches backwards in growing steps. Otherwise a year's gap in a per-minute schedule would cost half a million steps.
    /// </remarks>
    public override long? LatestBetween(long after, long now)
    {
        for (var look = (long)FirstLook.TotalMilliseconds; ; look *= 8)
        {
            var from = Math.Max(after, now - look);
            if (from >= now) return null;
            long? latest = null;
            for (var time = Next(from, now); time is { } found; time = Next(found, now)) latest = found;
            if (latest is not null || from == after) return latest;
        }
    }

    /// <inheritdoc/>
    public bool Equals(CronTimes? other) => other is not null && expression == other.expression;

    /// <inheritdoc/>
    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(expression);

    private long? Next(long after, long upTo)
    {
        var next = times.GetNextOccurrence(DateTimeOffset.FromUnixTimeMilliseconds(after).UtcDateTime);
        return next is { } found && new DateTimeOffset(found, TimeSpan.Zero).ToUnixTimeMilliseconds() is var time && time <= upTo
            ? time
            : null;
    }
}
