using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Extensions;

namespace Vivim.Actors.Settings;

/// <summary>Reads the settings common to all workers from <c>workers.TYPE</c>, falling back to <c>workers.defaults</c>.</summary>
public sealed class WorkerSection(SettingsReader reader, string type)
{
    private const string Defaults = "workers.defaults.";

    private static readonly TimeSpan Longest = TimeSpan.FromHours(24);

    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(10);

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public WorkerConfig ReadConfig() => new()
    {
        WorkerId = new WorkerId(type, 0).ToString(),
        WorkerType = type,
        Priority = (int)reader.Number(Key("priority"), 1, WorkerConfig.MaxPriority),
        MaxMemoryBytes = reader.Bytes(Key("max-memory-bytes"), WorkerConfig.MinMemoryBytes, 1L << 40),
        MaxCpuPercent = (int)reader.Number(Key("max-cpu-percent"), 1, 100),
        Timeout = reader.Duration(Key("timeout"), Shortest, Longest),
        RetryPolicy = ReadRetry(),
        OwnSettings = [.. Management.Essential.Tunables.Select(tunable => tunable.Name).Where(IsOwn)],
    };

    /// <summary>Whether the operator has given the value that the type's workers get.</summary>
    public bool IsOwn(string name) => reader.IsOperators(Key(name));

    /// <summary>Reads a job's schedule, which is named after the job.</summary>
    /// <param name="setting">The setting that holds the schedule's times.</param>
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public Schedule ReadSchedule(string job, string setting = "schedule") => new(
        job,
        job,
        "",
        ReadTimes(Key(setting)),
        reader.OneOf(Key("missed"), "run-once", "skip") == "skip" ? MissedRuns.Skip : MissedRuns.RunOnce);

    /// <summary>The keys that each worker type inherits from the defaults.</summary>
    internal static List<string> InheritedKeys(IReadOnlyCollection<string> keys) =>
    [
        .. from section in keys.Where(key => key.StartsWith("workers.", StringComparison.Ordinal)).Select(key => key.Split('.')[1])
        .Distinct()
           from shared in keys.Where(key => key.StartsWith(Defaults, StringComparison.Ordinal))
           select $"workers.{section}.{shared[Defaults.Length..]}",
    ];

    private string Key(string name) => reader.IsGiven($"workers.{type}.{name}") ? $"workers.{type}.{name}" : Defaults + name;

    private RetryPolicy ReadRetry()
    {
        var (first, longest) = (Key("retry.first-pause"), Key("retry.longest-pause"));
        var retry = new RetryPolicy(
            (int)reader.Number(Key("retry.attempts"), 1, RetryPolicy.MaxAttempts),
            reader.Duration(first, Shortest, Longest),
            reader.Duration(longest, Shortest, Longest),
            (int)reader.Number(Key("retry.jitter-percent"), 0, 100));
        reader.RequireTogether(first, longest, retry.First <= retry.Longest, "make the second at least as long as the first");
        return retry;
    }

    private ScheduleTimes ReadTimes(string key)
    {
        var text = reader.Text(key);
        try
        {
            // Start from a fixed time, so that a setting's validity does not depend on today's date.
            if (ScheduleTimes.Parse(text) is var times && times.NextAfter(0) is not null) return times;
            throw reader.Wrong(key, text, "times that come: these never do");
        }
        catch (FormatException)
        {
            throw reader.Wrong(key, text, "'every 30s' (ms, s, m, h), or 'cron MINUTE HOUR DAY MONTH WEEKDAY' in UTC");
        }
    }
}
