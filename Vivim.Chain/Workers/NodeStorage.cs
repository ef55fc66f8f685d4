using Vivim.Chain.Backups;
using Vivim.Chain.Queries;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Workers;

/// <inheritdoc/>
/// <param name="folder">The data folder.</param>
/// <param name="lowBytes">With fewer free bytes, the disk is low.</param>
/// <param name="databases">The node's SQLite files.</param>
/// <param name="backups">Null if the node makes none.</param>
internal sealed class NodeStorage(string folder, long lowBytes, IReadOnlyList<string> databases, NodeBackups? backups)
    : INodeStorage
{
    public LowDisk? FindLowDisk()
    {
        var free = new DriveInfo(folder).AvailableFreeSpace;
        return free < lowBytes ? new LowDisk(folder, free, databases.Sum(MeasureReclaimable)) : null;
    }

    public BackupState? ReadBackups()
    {
        if (backups is null) return null;
        try
        {
            return new BackupState(
                IsOverdue: backups.Age(backups.RequireRoom()) > backups.Settings.OldAfter, Obstacle: null);
        }
        catch (BackupException e)
        {
            return new BackupState(IsOverdue: false, e.Message);
        }
    }

    private static long MeasureReclaimable(string file)
    {
        try
        {
            return SqliteSpace.Measure(file).ReclaimableBytes;
        }
        catch (InvalidDataException)
        {
            // The gc worker reports a damaged file.
            return 0;
        }
    }
}
