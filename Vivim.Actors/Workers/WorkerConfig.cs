using Vivim.Actors.Tasks;
using Vivim.Extensions;
using Vivim.Protocol.Governance;

namespace Vivim.Actors.Workers;

/// <summary>A worker's configuration is invalid.</summary>
public sealed class WorkerConfigException(string field, string value, string allowed)
    : Exception($"{field} = {value} is not possible; allowed: {allowed}")
{
    /// <summary>The name of the invalid field in <see cref="WorkerConfig"/>.</summary>
    public string Field { get; } = field;
}

/// <summary>A worker's identity and resource limits. <see cref="Validate"/> checks them.</summary>
public sealed record WorkerConfig
{
    /// <summary>The highest priority. The lowest is 1.</summary>
    public const int MaxPriority = 10;

    /// <summary>The lowest memory limit, which leaves room for one task of any allowed size.</summary>
    public const long MinMemoryBytes = 64 << 10;

    private const int MaxIdLength = 100;

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    /// <summary>Unique in the cluster: <c>type-partition</c>.</summary>
    public required string WorkerId { get; init; }

    /// <summary>The name of its <see cref="WorkerType"/>.</summary>
    public required string WorkerType { get; init; }

    /// <summary>The worker's weight, from 1 to 10, when workers compete for the node's turns.</summary>
    public int Priority { get; init; } = 5;

    /// <summary>The maximum total size of open tasks and running calls. Beyond it, tasks are refused and calls wait.</summary>
    public long MaxMemoryBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The worker's share of one processor's time, from 1 to 100. The next task waits until usage is back within this share.
    /// </summary>
    public int MaxCpuPercent { get; init; } = 100;

    /// <summary>The timeout of a task or a call, and also the duration of a lease.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The policy for failed tasks. Its pauses also apply between restarts of the worker.</summary>
    public RetryPolicy RetryPolicy { get; init; } = new(5, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1), 20);

    /// <summary>The types whose workers must all be running before this worker starts.</summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    /// <summary>The names of the tunable settings that the operator has given. No agent changes those.</summary>
    public IReadOnlyList<string> OwnSettings { get; init; } = [];

    /// <summary>Returns the value of a <see cref="Tunable"/>.</summary>
    public ulong GetTunable(string name) => name switch
    {
        "priority" => (ulong)Priority,
        "max-cpu-percent" => (ulong)MaxCpuPercent,
        "timeout" => (ulong)Timeout.TotalMilliseconds,
        _ => throw new WorkerConfigException(name, "", "a tunable setting"),
    };

    /// <exception cref="WorkerConfigException">A field is invalid. The exception names the first invalid field.</exception>
    public void Validate()
    {
        Require(IsName(WorkerId), nameof(WorkerId), WorkerId, $"1 to {MaxIdLength} letters, digits, '-', '_' and '.'");
        Require(IsName(WorkerType), nameof(WorkerType), WorkerType, "letters, digits and '-'");
        Require(WorkerId.StartsWith(WorkerType + "-", StringComparison.Ordinal), nameof(WorkerId), WorkerId, $"{WorkerType}-PARTITION");
        Require(Priority is >= 1 and <= MaxPriority, nameof(Priority), $"{Priority}", $"1 to {MaxPriority}");
        Require(MaxMemoryBytes >= MinMemoryBytes, nameof(MaxMemoryBytes), $"{MaxMemoryBytes}", $"at least {MinMemoryBytes} bytes");
        Require(MaxCpuPercent is >= 1 and <= 100, nameof(MaxCpuPercent), $"{MaxCpuPercent}", "1 to 100 percent");
        Require(
            Timeout > TimeSpan.Zero && Timeout <= MaxTimeout, nameof(Timeout), $"{Timeout}", $"more than nothing and at most {MaxTimeout}");
        Require(
            RetryPolicy.Attempts is >= 1 and <= RetryPolicy.MaxAttempts,
            $"{nameof(RetryPolicy)}.{nameof(RetryPolicy.Attempts)}",
            $"{RetryPolicy.Attempts}",
            $"1 to {RetryPolicy.MaxAttempts}");
        Require(
            RetryPolicy.First > TimeSpan.Zero,
            $"{nameof(RetryPolicy)}.{nameof(RetryPolicy.First)}",
            $"{RetryPolicy.First}",
            "more than nothing");
        Require(
            RetryPolicy.Longest >= RetryPolicy.First && RetryPolicy.Longest <= MaxTimeout,
            $"{nameof(RetryPolicy)}.{nameof(RetryPolicy.Longest)}",
            $"{RetryPolicy.Longest}",
            $"{RetryPolicy.First} to {MaxTimeout}");
        Require(
            RetryPolicy.JitterPercent is >= 0 and <= 100,
            $"{nameof(RetryPolicy)}.{nameof(RetryPolicy.JitterPercent)}",
            $"{RetryPolicy.JitterPercent}",
            "0 to 100 percent");
        Require(Dependencies.All(IsName), nameof(Dependencies), string.Join(", ", Dependencies), "names of worker types");
    }

    /// <summary>Applies a proposal's or an agent's setting. A pause moves the other one along, if they would be out of order.</summary>
    internal WorkerConfig With(WorkerSetting setting)
    {
        var number = checked((int)setting.Value);
        var time = TimeSpan.FromMilliseconds(number);
        var retry = RetryPolicy;
        return setting.Name switch
        {
            "priority" => this with { Priority = number },
            "max-memory-bytes" => this with { MaxMemoryBytes = number },
            "max-cpu-percent" => this with { MaxCpuPercent = number },
            "timeout" => this with { Timeout = time },
            "retry.attempts" => this with { RetryPolicy = retry with { Attempts = number } },
            "retry.first-pause" => WithPauses(time, time > retry.Longest ? time : retry.Longest),
            "retry.longest-pause" => WithPauses(time < retry.First ? time : retry.First, time),
            "retry.jitter-percent" => this with { RetryPolicy = retry with { JitterPercent = number } },
            _ => throw new WorkerConfigException(setting.Name, $"{number}", "a known setting"),
        };

        WorkerConfig WithPauses(TimeSpan first, TimeSpan longest) =>
            this with { RetryPolicy = retry with { First = first, Longest = longest } };
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= MaxIdLength && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    private static void Require(bool isPossible, string field, string value, string allowed)
    {
        if (!isPossible) throw new WorkerConfigException(field, value, allowed);
    }
}
