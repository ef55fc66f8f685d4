namespace Vivim.Gateway.Logging;

/// <summary>What makes two log records equal in kind, whatever values are in them.</summary>
/// <param name="Template">The message before its values are put in.</param>
/// <param name="Failure">The type of the exception; empty where there is none.</param>
internal readonly record struct LogKind(string Category, LogLevel Level, string Template, string Failure, string? EventName = null);

/// <summary>How often a kind of record came that was not written.</summary>
/// <param name="Message">The last of them.</param>
/// <param name="Within">The time in which they came.</param>
internal sealed record RepeatedRecord(LogKind Kind, long Count, string Message, TimeSpan Within);

/// <summary>
/// Decides which warnings and errors are written, and counts the others: a database that refuses writes gives the same stack trace many
/// times a second. The first record of a kind with an exception is written, and the first ten without one. A kind that has not come for a
/// minute begins anew. A deterministic core; its memory has a bound.
/// </summary>
internal sealed class RepeatedRecords
{
    /// <summary>Kinds that are told apart. When there are more, the new ones of a level count as one kind.</summary>
    public const int MaxKinds = 1_000;

    /// <summary>
    /// Records of a kind that are written before the others are counted, where they have no exception: a line is short, a stack trace is
    /// not.
    /// </summary>
    public const int PlainRecords = 10;

    /// <summary>From one count of a kind to the next.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LogKind, Tally> tallies = [];

    private sealed class Tally
    {
        public TimeSpan Since { get; set; }

        public int Written { get; set; }

        public long Counted { get; set; }

        public string Last { get; set; } = "";
    }

    /// <summary>Whether a record is to be written; otherwise it is counted.</summary>
    /// <param name="now">Of a clock that never goes back.</param>
    public bool Admit(LogKind kind, string message, TimeSpan now)
    {
        if (!tallies.TryGetValue(kind, out var tally))
        {
            if (tallies.Count >= MaxKinds) kind = new LogKind("", kind.Level, "", "");
            if (!tallies.TryGetValue(kind, out tally)) tallies[kind] = tally = new Tally { Since = now };
        }

        if (tally.Written < (kind.Failure.Length > 0 ? 1 : PlainRecords))
        {
            tally.Written++;
            return true;
        }

        tally.Counted++;
        tally.Last = message;
        return false;
    }

    /// <summary>The counts whose interval is over; each is told once.</summary>
    public IReadOnlyList<RepeatedRecord> TakeDue(TimeSpan now) => Take(now, Interval);

    /// <summary>All counts, at the end.</summary>
    public IReadOnlyList<RepeatedRecord> TakeAll(TimeSpan now) => Take(now, TimeSpan.Zero);

    private List<RepeatedRecord> Take(TimeSpan now, TimeSpan least)
    {
        var taken = new List<RepeatedRecord>();
        foreach (var (kind, tally) in tallies.Where(entry => now - entry.Value.Since >= least).ToList())
        {
            if (tally.Counted == 0)
            {
                tallies.Remove(kind);
                continue;
            }

            taken.Add(new RepeatedRecord(kind, tally.Counted, tally.Last, now - tally.Since));
            (tally.Since, tally.Counted, tally.Last) = (now, 0, "");
        }

        return taken;
    }
}
