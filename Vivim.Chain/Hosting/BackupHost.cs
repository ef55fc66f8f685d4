using Microsoft.Extensions.Logging;
using Vivim.Actors.Disks;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Chain.Backups;
using Vivim.Chain.Queries;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Hosting;

/// <summary>Connects the backups and their log to a starting node.</summary>
internal static class BackupHost
{
    /// <summary>The exports of a cluster's journals.</summary>
    public static readonly IReadOnlyList<JournalExport> Journals =
        [.. ChainStores.Journals.Select(group => new JournalExport(group))];

    /// <summary>Creates the backups, after the stage Stores. Returns null if the node makes none.</summary>
    public static NodeBackups? Create(PartContext node, ChainSettings settings, ChainStores stores, ChainActors actors)
    {
        foreach (var journal in Journals) node.Tables.Include(journal);
        if (settings.Backup is not { } backup) return null;

        var place = new BackupPlace(backup, node, stores.Network.Genesis);
        node.Backup.FetchExports = isWanted => FetchExports(node, place, isWanted);
        var source = BackupSource.Of(settings.Network, node, isMined: stores.Branches is not null);
        var keys = new BackupKeys(node, settings.Network, backup.CodeFile);
        return new NodeBackups(backup, source, place, keys, stores.Network, actors.Ledger, node.Clock);
    }

    /// <summary>Opens the log, after the restored rows are imported. Without backups, it stops the databases' notes.</summary>
    public static void OpenLog(PartContext node, ChainStores stores, NodeBackups? backups)
    {
        var sources = new LogSources(node, isMined: stores.Branches is not null);
        if (backups is null)
        {
            foreach (var feed in sources.All) feed.Close();
            return;
        }

        backups.Log = node.OwnAsync(new BackupLog(sources, backups.Place, backups.Keys, node.Clock));
        node.Offers.Add<IBackups>(backups);
        node.StartLoop(sources.DropOverflow);
    }

    /// <summary>Starts the log's loops and adds the worker, in the stage Workers.</summary>
    public static void Start(PartContext node, NodeBackups backups)
    {
        var place = backups.Place;
        foreach (var loop in backups.Log.Loops) node.StartLoop(loop);
        var log = node.Loggers.CreateLogger<BackupWorker>();
        node.AddWorkers(new WorkerType(backups.Settings.Config, 0, _ => new BackupWorker(backups, node.Clock, log)));
        node.StorageParts.Add(new StoragePart("backups", "workers.backup.keep; older ones give way")
        {
            Paths = [place.Directory.Path],
            OwnsEntry = name => place.Directory.IsOwn(name) || name == Path.GetFileName(place.Log.Path),
        });
        node.Disk.Caches.Add(new DiskCache(
            () => place.SharesDataDisk ? place.MeasureDispensable() : 0,
            (bytes, cancellation) => Task.Run(() => place.GiveWay(bytes), cancellation)));
    }

    /// <summary>A cluster that has a backup has had rows, so its empty database stands in for a lost one.</summary>
    private static void FetchExports(PartContext node, BackupPlace place, Predicate<string> isWanted)
    {
        try
        {
            // A node that has never used the directory, as in a new cluster, finds nothing there.
            place.RequireDisk();
            if (place.List() is not [var newest, ..]) return;

            var replayed = new BackupRestore(BackupCheck.Restore)
                .RestoreExports(newest, node.Folder.FullPath, isWanted, node.Stopping);
            var log = node.Loggers.CreateLogger<NodeBackups>();
            log.LogWarning(
                "the database has empty tables, so they are restored from {Backup} and its log, as of {Time:u}",
                newest.Path,
                DateTimeOffset.FromUnixTimeMilliseconds(replayed.UntilMs));
            foreach (var problem in replayed.Problems) log.LogWarning("{Problem}", problem);
        }
        catch (BackupException e) when (File.Exists(node.Folder.PathOf(BackupDisk.NoteName)))
        {
            throw new StartException($"the database is empty, and its tables cannot be restored: {e.Message}");
        }
        catch (BackupException)
        {
            // No backup was ever made there, and the worker reports why.
        }
    }
}
