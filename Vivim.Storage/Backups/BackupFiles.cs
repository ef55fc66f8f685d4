using System.Diagnostics;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Storage.Content;

namespace Vivim.Storage.Backups;

/// <summary>
/// Copies stored content into a backup and out of it. The manifest vouches for the content database, and that database lists every file's
/// leaf hashes. So the manifest stays small, and every copy is verified.
/// </summary>
internal static class BackupFiles
{
    private const int PageFiles = 1_000;

    /// <summary>The bytes of the files that a data folder holds outside its database.</summary>
    public static long SizeOf(ContentFolder folder) =>
        Directory.Exists(folder.Files) ? new DirectoryInfo(folder.Files).EnumerateFiles().Sum(file => file.Length) : 0;

    /// <summary>
    /// Copies the files that the backup's database lists.
    /// Removes unfinished uploads from that database, and files that are gone or damaged.
    /// One bad file must not cost the backup of everything else.
    /// </summary>
    /// <param name="time">After this time, it leaves out the remaining files that lie outside the database.</param>
    /// <returns>The number of files that it has left out.</returns>
    public static int Write(ContentFolder node, ContentFolder backup, TimeSpan time, CancellationToken cancellation)
    {
        var leftOut = 0;
        using (var database = new ContentDatabase(backup.Database))
        {
            // One sync at the end serves all deletions. An unfinished backup never counts.
            database.Execute("PRAGMA synchronous = OFF");
            database.Execute("DELETE FROM upload; DELETE FROM claim WHERE expires_at_ms IS NOT NULL");
            foreach (var cid in Copy(database, node, backup, time, cancellation))
            {
                new FileStore(database, backup.Files).Delete(cid);
                leftOut++;
            }

            database.Execute("PRAGMA journal_mode = DELETE");
        }

        DurableFile.Sync(backup.Database);
        return leftOut;
    }

    /// <summary>Copies the files that the restored database lists.</summary>
    /// <exception cref="BackupException">A file is missing or damaged.</exception>
    public static void Restore(BackupFolder backup, ContentFolder node, CancellationToken cancellation)
    {
        using var database = new ContentDatabase(node.Database);
        foreach (var cid in Copy(database, new ContentFolder(backup.Path), node, TimeSpan.MaxValue, cancellation))
            throw backup.Damaged(Path.GetRelativePath(node.Root, Path.Combine(node.Files, $"{cid}")), "it is missing, or has other bytes");
    }

    /// <returns>The files that it could not copy.</returns>
    private static IEnumerable<Cid> Copy(
        ContentDatabase database, ContentFolder from, ContentFolder to, TimeSpan time, CancellationToken cancellation)
    {
        to.Create();
        if (from.ReadPinsId() is { } id) to.Adopt(id, isForced: true);
        var (source, buffer, clock) = (new FileStore(database, from.Files), new byte[UnixFs.LeafBytes], Stopwatch.StartNew());
        for (var page = source.List(null, PageFiles); page.Count > 0; page = source.List(page[^1].Cid, PageFiles))
        {
            foreach (var file in page)
            {
                cancellation.ThrowIfCancellationRequested();
                var isTooLate = file.Size > FileStore.InlineBytes && clock.Elapsed >= time;
                if (isTooLate || !TryCopy(source, file, to, buffer, cancellation)) yield return file.Cid;
            }
        }

        DurableFile.SyncFolder(to.Files);
    }

    private static bool TryCopy(FileStore source, ContentFile file, ContentFolder to, byte[] buffer, CancellationToken cancellation)
    {
        if (source.IndexOf(file.Cid) is not { Tree: var tree }) return false;
        using var copy = file.Size <= FileStore.InlineBytes
            ? null
            : new FileStream(Path.Combine(to.Files, $"{file.Cid}"), FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        for (var leaf = 0; leaf < tree.Leaves.Count; leaf++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (source.ReadLeaf(file.Cid, leaf, buffer) is not { } read || !tree.Matches(leaf, buffer.AsSpan(0, read))) return false;
            copy?.Write(buffer, 0, read);
        }

        copy?.Flush(flushToDisk: true);
        return true;
    }
}
