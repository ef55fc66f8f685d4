using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Vivim.Actors.Telemetry;

/// <summary>The metrics of one node at /metrics.</summary>
public sealed class NodeMeter() : Meter("Vivim")
{
    private readonly ConcurrentQueue<Func<Task>> refreshes = new();

    /// <summary>Creates a gauge whose value must be requested from an actor. No request is sent unless the metrics are read.</summary>
    /// <param name="ask">Must answer within a few seconds. Null omits the metric.</param>
    public void CreateAskedGauge(string name, Func<Task<long?>> ask, string? unit, string description)
    {
        Measurement<long>[] last = [];
        refreshes.Enqueue(async () => last = await ask() is { } value ? [new(value)] : []);
        CreateObservableGauge<long>(name, () => last, unit, description);
    }

    /// <summary>Requests the values of the actor-backed gauges. Call this before reading the metrics.</summary>
    public Task Refresh() => Task.WhenAll(refreshes.Select(refresh => refresh()));
}
