using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Vivim.Actors.Telemetry;

/// <summary>The registry of a node's <see cref="ActivityMeter"/>s. Thread-safe.</summary>
public sealed class PartMeters(ILogger log, TimeProvider clock)
{
    private readonly ConcurrentDictionary<(string Part, string Activity), ActivityMeter> meters = new();

    /// <summary>Returns an activity's meter, and creates it at the first call.</summary>
    /// <param name="activity">In kebab case. It becomes a label, so no caller or peer may choose it.</param>
    public ActivityMeter Get(string part, string activity) =>
        meters.GetOrAdd((part, activity), key => new ActivityMeter(key.Part, key.Activity, log, clock));

    /// <summary>The meters so far.</summary>
    public IEnumerable<ActivityMeter> All => meters.Values;

    /// <summary>Lists the outages for the public. Their causes stay out, since they may name paths and hosts.</summary>
    public IEnumerable<string> ListOutages() => meters.Values
        .Where(meter => meter.Outage.Problem is not null)
        .Select(meter => $"{meter.Name} is failing: the node's log has the cause")
        .Order(StringComparer.Ordinal);

    /// <inheritdoc cref="ActivityMeter.EndOutageIfUnused"/>
    public void EndUnusedOutages()
    {
        foreach (var meter in meters.Values) meter.EndOutageIfUnused();
    }

    /// <summary>Adds all present and future meters to a node's metrics.</summary>
    public void Export(Meter metrics)
    {
        metrics.CreateObservableCounter(
            "vivim.part.calls",
            () => Read(meter => meter.Calls),
            description: "Calls or steps that have ended, by `part` and `activity`");
        metrics.CreateObservableCounter(
            "vivim.part.failures",
            () => Read(meter => meter.Failures),
            description: "Calls or steps that have failed, by `part` and `activity`. A caller's mistake is no failure");
        metrics.CreateObservableGauge(
            "vivim.part.backlog",
            () => Read(meter => meter.Backlog),
            description: "Items that wait or are under way, by `part` and `activity`");
        metrics.CreateObservableGauge(
            "vivim.part.outage",
            () => Read(meter => meter.Outage.Problem is null ? 0 : 1),
            description: "1 while an `activity` of a `part` keeps failing, otherwise 0. For most, that begins "
                + "with three failures in a row");
    }

    private IEnumerable<Measurement<long>> Read(Func<ActivityMeter, long> read) => meters.Select(entry =>
        new Measurement<long>(read(entry.Value), new("part", entry.Key.Part), new("activity", entry.Key.Activity)));
}
