namespace Vivim.Chain.Queries;

/// <summary>The disk of a node's data folder, when it is nearly full.</summary>
/// <param name="ReclaimableBytes">About how much the gc worker's job <c>free-space</c> would give back.</param>
public sealed record LowDisk(string Folder, long FreeBytes, long ReclaimableBytes);

/// <summary>The backups of a node that makes some.</summary>
/// <param name="IsOverdue">Whether the newest is older than <c>workers.backup.old-after</c>.</param>
/// <param name="Obstacle">Why none can be made now, or null.</param>
public sealed record BackupState(bool IsOverdue, string? Obstacle);

/// <summary>A node's disk and backups, as its gc and backup workers judge them. Each call blocks on the disk.</summary>
public interface INodeStorage
{
    /// <summary>Returns null while the disk has enough room.</summary>
    LowDisk? FindLowDisk();

    /// <summary>Returns null if the node makes no backups.</summary>
    BackupState? ReadBackups();
}
