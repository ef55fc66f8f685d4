using Akka.Actor;
using Vivim.Actors.Health;
using Vivim.Chain.Ledger;
using Vivim.Chain.StateSync;
using Vivim.Chain.Sync;

namespace Vivim.Chain.Hosting;

/// <summary>Asks whether the node's chain is as long as the others', and whether it grows.</summary>
/// <param name="longestPause">The time within which a block is due.</param>
internal sealed class ChainProbe(
    IActorRef sync, IActorRef stateSync, HeightSignal heights, Func<TimeSpan> longestPause, TimeProvider clock)
{
    /// <summary>For rounds in which nothing is decided.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private ulong height;
    private long since = clock.GetTimestamp();

    /// <summary>For the node's health.</summary>
    public Probe Probe => new("chain", "the chain's state cannot be told", Ask);

    private async Task<string?> Ask(CancellationToken cancellation)
    {
        if (heights.Current != height) (height, since) = (heights.Current, clock.GetTimestamp());
        var progress = await sync.Ask<SyncProgress>(new ReadSyncProgress(), cancellation);
        if (progress.IsCutOff || progress.NetworkHeight > progress.Height + heights.CountHeights(KnownHeights.LagSlots))
            return CatchUp.Describe(progress, await stateSync.Ask<StateSyncStatus>(new ReadStateSync(), cancellation));
        var due = longestPause();
        var stands = clock.GetElapsedTime(since);
        return stands > due + Patience
            ? $"the chain stands at height {height}: "
                + $"no block for {stands.TotalSeconds:N0} s, though one is due every {due.TotalSeconds:N0} s"
            : null;
    }
}
