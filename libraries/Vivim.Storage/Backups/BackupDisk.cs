using System.Text;
using Vivim.Protocol;
using Vivim.Storage.Backups.Log;

namespace Vivim.Storage.Backups;

/// <summary>
/// Notices that the disk of the backups has vanished or been swapped.
///
/// An unmounted disk leaves an empty folder, or none. Backups would then go to the node's own disk, and seem fine. So the
/// node puts a random id into its log's folder, and notes it in its data folder, which outlasts a restart.
/// Thread-safe.
/// </summary>
/// <param name="data">The data folder.</param>
public sealed class BackupDisk(BackupDirectory directory, LogFolder log, string data)
{
    /// <summary>The note in the data folder.</summary>
    public const string NoteName = "backup-disk";

    private const int MaxBytes = 8 << 10;
    private const UnixFileMode Secret = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Lock gate = new();
    private readonly string note = Path.Combine(data, NoteName);
    private readonly string mark = Path.Combine(log.Path, "disk-id");

    /// <summary>Checks that the directory is on the known disk. A directory that the node has not used yet is adopted.</summary>
    /// <returns>Whether it has just been adopted.</returns>
    /// <exception cref="BackupException">It is another disk, or cannot be written.</exception>
    public bool Require()
    {
        using var checking = gate.EnterScope();
        return directory.Guarded(() =>
        {
            if (ReadLines(note) is not [var id, var known, ..] || known != log.Path) return Adopt();
            if (ReadLines(mark) is [var found, ..] && found == id) return false;
            throw new BackupException(
                BackupProblem.FolderUnusable,
                $"the disk of the backup directory {directory.Path} is gone or is another one, because {mark} is not as "
                + $"this node wrote it: mount it again, or delete {note} to begin anew on the present disk");
        });
    }

    private static string[] ReadLines(string file) => File.Exists(file) ? RegularFile.ReadText(file, MaxBytes).Split('\n') : [];

    private bool Adopt()
    {
        directory.RequireWritable();
        Directory.CreateDirectory(log.Path);
        if (!File.Exists(mark)) DurableFile.Create(mark, Encoding.UTF8.GetBytes($"{Guid.NewGuid():n}\n"), Secret);
        DurableFile.SyncFolder(directory.Path);
        File.Delete(note);
        DurableFile.Create(note, Encoding.UTF8.GetBytes($"{ReadLines(mark)[0]}\n{log.Path}\n"), Secret);
        return true;
    }
}
