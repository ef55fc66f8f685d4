using System.Collections.Concurrent;

namespace Vivim.Benchmarks;

/// <summary>The median and the 99th percentile of some calls, in milliseconds. A failed call counts as the slowest.</summary>
internal sealed record LatencyReport(int Calls, double? P50Ms, double? P99Ms, IReadOnlyDictionary<string, int> Failures);

/// <summary>Collects the latencies of calls. Thread-safe.</summary>
internal sealed class Latencies
{
    private readonly ConcurrentQueue<double> milliseconds = new();
    private readonly ConcurrentDictionary<string, int> failures = new(StringComparer.Ordinal);

    public void Add(TimeSpan latency) => milliseconds.Enqueue(latency.TotalMilliseconds);

    public void AddFailure(string reason)
    {
        milliseconds.Enqueue(double.PositiveInfinity);
        failures.AddOrUpdate(reason, 1, static (_, count) => count + 1);
    }

    /// <summary>A percentile is null if it falls on a failed call, or there was none.</summary>
    public LatencyReport Report()
    {
        var sorted = milliseconds.Order().ToList();
        return new LatencyReport(sorted.Count, GetPercentile(50), GetPercentile(99), failures);

        double? GetPercentile(int percent) =>
            sorted.Count > 0 && sorted[sorted.Count * percent / 100] is var value && double.IsFinite(value) ? Math.Round(value) : null;
    }
}
