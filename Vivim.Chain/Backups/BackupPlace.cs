using Vivim.Actors.Disks;
using Vivim.Actors.Parts;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;

namespace Vivim.Chain.Backups;

/// <summary>Where a node's backups and their log lie, and how much room they have there. Thread-safe.</summary>
internal sealed class BackupPlace
{
    /// <summary>What the log leaves free on a disk of its own.</summary>
    private const long SpareBytes = 16 << 20;

    private readonly Lock deleting = new();
    private readonly DiskReserve dataDisk;
    private readonly BackupDisk disk;
    private readonly TimeProvider clock;
    private readonly string genesisHash;
    private readonly int keep;
    private int adoptions;

    public BackupPlace(BackupSettings settings, PartContext node, GenesisFile genesis)
    {
        dataDisk = node.Disk;
        clock = node.Clock;
        keep = settings.Keep;
        genesisHash = genesis.Hash.ToString();
        Directory = new BackupDirectory(
            settings.Directory, genesis.ChainId, node.Cluster.NodeName, _ => MeasureRoom(LogThreshold));
        Log = new LogFolder(Directory.Path, genesis.ChainId, genesisHash, node.Cluster.NodeName);
        disk = new BackupDisk(Directory, Log, node.Folder.FullPath);
    }

    public BackupDirectory Directory { get; }

    public LogFolder Log { get; }

    /// <summary>Whether one lost disk would take both the data and the backups.</summary>
    public bool SharesDataDisk => System.IO.Directory.Exists(Directory.Path) && dataDisk.Holds(Directory.Path);

    /// <summary>How often the node has begun anew in the directory. The log that it wrote before is then elsewhere.</summary>
    public int Adoptions => Volatile.Read(ref adoptions);

    /// <summary>On the data's disk, backups and log stop after uploads, but well before they would stop the messages.</summary>
    private long LogThreshold => (dataDisk.FileThreshold + dataDisk.MinFreeBytes) / 2;

    /// <exception cref="BackupException">The disk is gone or another one, or the directory cannot be written.</exception>
    public void RequireDisk()
    {
        if (disk.Require()) Interlocked.Increment(ref adoptions);
    }

    /// <summary>Checks that the log may write rows and blocks.</summary>
    /// <exception cref="BackupException">It may not.</exception>
    public void RequireLogRoom() => RequireRoom(0, LogThreshold);

    /// <summary>Checks that the log may copy a large file.</summary>
    /// <exception cref="BackupException">It may not.</exception>
    public void RequireFileRoom(long bytes) => RequireRoom(bytes, dataDisk.FileThreshold);

    /// <summary>The node's backups of this chain, newest first.</summary>
    /// <exception cref="BackupException">The directory cannot be read.</exception>
    public List<BackupFolder> List()
    {
        if (!System.IO.Directory.Exists(Directory.Path)) return [];

        // By time, because a recovered chain can be lower than an older backup.
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return
        [
            .. Directory.List().Where(folder => folder.Manifest.GenesisHash == genesisHash)
                .OrderByDescending(folder => folder.Manifest.MadeAt <= nowMs ? folder.Manifest.MadeAt : 0),
        ];
    }

    /// <summary>Returns a segment number above all that have been used, even if the segments are deleted.</summary>
    public long FindFreeSegmentNumber() => Log.ListSegments().Select(segment => segment.Number)
        .Concat(List().Select(folder => folder.Manifest.LogFrom ?? 0))
        .DefaultIfEmpty()
        .Max() + 1;

    /// <summary>Deletes the backups beyond the number to keep, and their part of the log.</summary>
    /// <param name="made">The backup that was just verified.</param>
    public void DeleteOld(BackupFolder made)
    {
        using var exclusive = deleting.EnterScope();
        Directory.Keep(keep, made);
        TrimLog();
    }

    /// <summary>Sums the bytes of the backups that may give way on a full disk.</summary>
    public long MeasureDispensable() => ListDispensable().Sum(folder => folder.Manifest.Size);

    /// <summary>Deletes the oldest backups until so many bytes are free, or only indispensable ones are left.</summary>
    public void GiveWay(long bytes)
    {
        using var exclusive = deleting.EnterScope();
        foreach (var folder in ListDispensable().TakeWhile(_ => bytes > 0))
        {
            Directory.Delete(folder);
            bytes -= folder.Manifest.Size;
        }

        TrimLog();
    }

    /// <summary>All but the newest, and those that are kept for their files. The oldest comes first.</summary>
    private List<BackupFolder> ListDispensable()
    {
        try
        {
            var all = List();
            return [.. all.Skip(1).Except(BackupDirectory.ListKeptForFiles(all)).Reverse()];
        }
        catch (BackupException)
        {
            // The backup worker reports a directory that it cannot use.
            return [];
        }
    }

    /// <summary>An old backup that stays only for its files holds only the files of the log, which later ones lack.</summary>
    private void TrimLog()
    {
        var manifests = List().ConvertAll(folder => folder.Manifest);
        var starts = manifests.Select(manifest => manifest.LogFrom).OfType<long>().OrderDescending().Take(keep).ToList();
        if (starts is not [.., var oldest]) return;

        var leavesFrom = Math.Min(oldest, manifests.Find(manifest => manifest.FilesElsewhere == 0)?.LogFrom ?? 0);
        foreach (var segment in Log.ListSegments())
        {
            if (segment.Number < (segment.Lane == LogStreams.Leaves ? leavesFrom : oldest)) File.Delete(segment.Path);
        }
    }

    private void RequireRoom(long bytes, long dataReserve)
    {
        RequireDisk();
        if (MeasureRoom(dataReserve) >= bytes + SpareBytes) return;
        throw new BackupException(BackupProblem.NoSpace, $"the disk of the backup directory {Directory.Path} is full");
    }

    /// <param name="dataReserve">The bytes that stay free if this is the data's disk.</param>
    private long MeasureRoom(long dataReserve) =>
        Math.Max(0, new DriveInfo(Directory.Path).AvailableFreeSpace - (SharesDataDisk ? dataReserve : 0));
}
