using System.Collections.Concurrent;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Telemetry;

namespace Vivim.Actors.Loops;

/// <summary>What all loops of a node share. Thread-safe.</summary>
/// <param name="maxBusy">How many of the workers' loops work at the same time.</param>
/// <param name="stopping">Cancelled when the node begins to stop.</param>
public sealed class LoopRuntime(PartMeters meters, int maxBusy, TimeProvider clock, CancellationToken stopping)
    : IAsyncDisposable
{
    /// <summary>How long the end waits for steps. One that cannot be cancelled must not keep the node running.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, LoopHost> hosts = new(StringComparer.Ordinal);

    internal PartMeters Meters => meters;

    internal TimeProvider Clock => clock;

    internal CancellationToken Stopping => stopping;

    /// <summary>The loops' turns. They are not those of the tasks, of which a backup holds one for an hour.</summary>
    internal WorkerTurns Turns { get; } = new(maxBusy);

    /// <summary>Returns an owner's host, and creates it at the first call.</summary>
    /// <param name="owner">A worker's id, or the name of a loop that has no worker.</param>
    public LoopHost GetHost(string part, string owner, LoopLimits limits) =>
        hosts.GetOrAdd(owner, _ => new LoopHost(this, part, owner, limits));

    /// <summary>Stops all loops and waits for them, so that their stores can be closed.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(hosts.Values.Select(host => host.Stop()))
        .WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
