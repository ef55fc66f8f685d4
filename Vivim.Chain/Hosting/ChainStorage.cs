using Akka.Actor;
using Vivim.Actors.Disks;
using Vivim.Actors.Parts;
using Vivim.Chain.StateSync;
using Vivim.Chain.Stores;

namespace Vivim.Chain.Hosting;

/// <summary>The chain's files, as the node's storage report and its disk's reserve know them.</summary>
internal static class ChainStorage
{
    private static readonly TimeSpan DropTimeout = TimeSpan.FromSeconds(5);

    public static void Declare(PartContext node, ChainSettings settings, IActorRef stateSync)
    {
        var folder = node.Folder;
        var snapshots = folder.PathOf(ChainFiles.Snapshots);
        var kept = settings.KeepBlocks == 0 ? "nothing: ledger.keep-blocks is 0" : "ledger.keep-blocks";
        node.StorageParts.InsertRange(
            0,
            [
                new("blocks", kept) { Paths = [folder.PathOf(ChainFiles.Blocks), folder.PathOf(ChainFiles.Branches)] },
                new("state", "the chain's quotas for each person") { Paths = [folder.PathOf(ChainFiles.State)] },
                new("snapshots", "state-sync.keep; a cache") { Paths = [snapshots], IsCache = true },
            ]);
        node.Disk.Caches.Add(new DiskCache(() => FolderSize.Measure(snapshots), DropSnapshots));

        Task DropSnapshots(long bytes, CancellationToken cancellation) =>
            stateSync.Ask<Status.Success>(new SnapshotServer.DropAll(), DropTimeout, cancellation);
    }
}
