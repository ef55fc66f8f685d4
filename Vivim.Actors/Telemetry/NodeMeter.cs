using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Vivim.Actors.Telemetry;

/// <summary>The figures of one node at /metrics.</summary>
public sealed class NodeMeter() : Meter("Vivim")
{
    private readonly ConcurrentQueue<Func<Task>> refreshes = new();

    /// <summary>Makes a gauge whose value an actor must be asked for. A node that nobody watches asks nothing.</summary>
    /// <param name="ask">Answers within a few seconds; null leaves the figure out.</param>
    public void CreateAskedGauge(string name, Func<Task<long?>> ask, string? unit, string description)
    {
        Measurement<long>[] last = [];
        refreshes.Enqueue(async () => last = await ask() is { } value ? [new(value)] : []);
        CreateObservableGauge<long>(name, () => last, unit, description);
    }

    /// <summary>Asks for the values of those gauges, before the figures are read.</summary>
    public Task Refresh() => Task.WhenAll(refreshes.Select(refresh => refresh()));
}
