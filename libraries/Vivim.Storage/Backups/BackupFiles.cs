using System.Diagnostics;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>The stored files whose bytes a backup lacks.</summary>
/// <param name="Lost">Those that it does not even list.</param>
/// <param name="Elsewhere">See <see cref="BackupManifest.FilesElsewhere"/>.</param>
internal readonly record struct OmittedFiles(int Lost, int Elsewhere);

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
    /// Copies the files that the backup's database lists, and fetches the pinned files that only other nodes store.
    /// Removes unfinished uploads from that database, and files that are gone or damaged.
    /// One bad file must not cost the backup of everything else.
    /// </summary>
    /// <param name="time">After this time, it skips the bytes of the remaining files that lie outside the database.</param>
    /// <param name="hasRoom">Whether the disk can take so many bytes of a file that only other nodes store.</param>
    public static OmittedFiles Write(
        BackedUpContent node, ContentFolder backup, TimeSpan time, Func<long, bool> hasRoom, CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        OmittedFiles omitted;
        using (var database = new ContentDatabase(backup.Database))
        {
            // One sync at the end serves all deletions. An unfinished backup never counts.
            database.Execute("PRAGMA synchronous = OFF");
            database.Execute("DELETE FROM upload; DELETE FROM claim WHERE expires_at_ms IS NOT NULL");
            var store = new FileStore(database, backup.Files);
            var uncopied = Copy(database, node.Folder, backup, time, cancellation).ToList();
            var failed = uncopied.Where(file => !file.IsSkipped).Select(file => file.Cid).ToHashSet();
            foreach (var cid in failed) store.Delete(cid);
            foreach (var (cid, size) in node.ReadElsewhere is null ? [] : ListClaimed(backup, "expires_at_ms IS NULL"))
            {
                if (store.Find(cid) is not null) continue;
                var mayFetch = size <= FileStore.InlineBytes || (clock.Elapsed < time && hasRoom(size));
                if (mayFetch && TryFetch(node, cid, size, store, backup, cancellation)) failed.Remove(cid);
                else failed.Add(cid);
            }

            omitted = new OmittedFiles(failed.Count, uncopied.Count(file => file.IsSkipped));
            database.Execute("PRAGMA journal_mode = DELETE");
        }

        DurableFile.Sync(backup.Database);
        return omitted;
    }

    /// <summary>Copies the files that the restored database lists.</summary>
    /// <exception cref="BackupException">A file is missing or damaged.</exception>
    public static void Restore(BackupFolder backup, ContentFolder node, CancellationToken cancellation)
    {
        using var database = new ContentDatabase(node.Database);
        var from = new ContentFolder(backup.Path);
        var elsewhere = backup.Manifest.FilesElsewhere;
        foreach (var (cid, _) in Copy(database, from, node, TimeSpan.MaxValue, cancellation))
        {
            var path = Path.Combine(from.Files, $"{cid}");
            if (File.Exists(path) || --elsewhere < 0)
            {
                throw backup.Damaged(Path.GetRelativePath(from.Root, path), "it is missing, or has other bytes");
            }
        }
    }

    /// <summary>Deletes the entries of the files that nobody claims in a cluster's restored export.</summary>
    public static void DropUnclaimed(ContentFolder folder)
    {
        var claimed = ListClaimed(folder, "TRUE").Select(file => file.Cid).ToHashSet();
        using var database = OpenUnsynced(folder);
        var store = new FileStore(database, folder.Files);
        foreach (var file in ListAll(store).Where(file => !claimed.Contains(file.Cid))) store.Delete(file.Cid);
    }

    /// <summary>Makes a restored folder's files agree with its index, which may list files that the backup lacks.</summary>
    /// <param name="others">The other backups beside the restored one.</param>
    /// <param name="findLeaf">Returns the bytes with a hash, or null.</param>
    /// <returns>The number of files that cannot be had, and have left the index.</returns>
    public static int Complete(
        ContentFolder folder, List<ContentFolder> others, Func<Hash256, byte[]?> findLeaf, CancellationToken cancellation)
    {
        using var database = OpenUnsynced(folder);
        var store = new FileStore(database, folder.Files);
        var buffer = new byte[UnixFs.LeafBytes];
        var missing = 0;
        var unlisted = Directory.GetFiles(folder.Files).ToHashSet(StringComparer.Ordinal);
        foreach (var file in ListAll(store).Where(file => file.Size > FileStore.InlineBytes))
        {
            cancellation.ThrowIfCancellationRequested();
            var isWhole = unlisted.Remove(store.PathOf(file.Cid))
                || others.Exists(other => TryCopy(new FileStore(database, other.Files), file, folder, buffer, cancellation))
                || TryAssemble(store, file.Cid, findLeaf);
            if (isWhole) continue;
            store.Delete(file.Cid);
            missing++;
        }

        foreach (var path in unlisted) File.Delete(path);
        DurableFile.SyncFolder(folder.Files);
        return missing;
    }

    /// <summary>A restore syncs its files at the end, and must leave no deleted text in their free pages.</summary>
    private static ContentDatabase OpenUnsynced(ContentFolder folder)
    {
        var database = new ContentDatabase(folder.Database);
        database.Execute("PRAGMA synchronous = OFF; PRAGMA secure_delete = ON");
        return database;
    }

    private static IEnumerable<ContentFile> ListAll(FileStore store)
    {
        for (var page = store.List(null, PageFiles); page.Count > 0; page = store.List(page[^1].Cid, PageFiles))
        {
            foreach (var file in page) yield return file;
        }
    }

    /// <summary>Lists files by the claims of a cluster, which lie in an export beside the folder's database.</summary>
    private static List<(Cid Cid, long Size)> ListClaimed(ContentFolder folder, string condition)
    {
        using var export = SqliteDatabase.OpenReader(Path.Combine(folder.Root, BackedUpContent.SharedExport.File.Name));
        var claims = new Sql(export, null).Query(
            $"SELECT name, max(size) AS size FROM claim WHERE {condition} GROUP BY name",
            row => (Name: (string)row["name"], Size: (long)row["size"]));
        return [.. claims.Where(claim => Cid.TryParse(claim.Name, out _)).Select(claim => (Cid.Parse(claim.Name), claim.Size))];
    }

    private static bool TryFetch(
        BackedUpContent node, Cid cid, long size, FileStore store, ContentFolder to, CancellationToken cancellation)
    {
        var path = Path.Combine(to.Copies, $"{cid}");
        try
        {
            PartFile.Create(path);
            using var parts = new PartFile(path, size);
            var count = 0;
            var leaves = node.ReadElsewhere!(cid, cancellation);
            foreach (var bytes in leaves.ToBlockingEnumerable(cancellation)) parts.WriteLeaf(count++, bytes.Span);

            // The file is deleted, so the backup does not lack it.
            if (count == 0) return true;
            if (parts.Tree() is not { } tree || tree.Cid != cid) return false;
            if (size > FileStore.InlineBytes) parts.Sync();
            store.Add(tree, parts);
            return true;
        }
        catch (CallRefusedException)
        {
            return false;
        }
        finally
        {
            PartFile.Delete(path);
        }
    }

    private static bool TryAssemble(FileStore store, Cid cid, Func<Hash256, byte[]?> findLeaf)
    {
        if (store.IndexOf(cid) is not { Tree: var tree }) return false;
        using var file = new FileStream(store.PathOf(cid), FileMode.Create, FileAccess.Write);
        foreach (var (leaf, hash) in tree.Leaves.Index())
        {
            if (findLeaf(hash) is not { } bytes || !tree.Matches(leaf, bytes)) return false;
            file.Write(bytes);
        }

        file.Flush(flushToDisk: true);
        return true;
    }

    /// <returns>The files that it has skipped for lack of time, or could not copy.</returns>
    private static IEnumerable<(Cid Cid, bool IsSkipped)> Copy(
        ContentDatabase database, ContentFolder from, ContentFolder to, TimeSpan time, CancellationToken cancellation)
    {
        to.Create();
        if (from.ReadPinsId() is { } id) to.Adopt(id, isForced: true);
        var (source, buffer, clock) = (new FileStore(database, from.Files), new byte[UnixFs.LeafBytes], Stopwatch.StartNew());
        foreach (var file in ListAll(source))
        {
            cancellation.ThrowIfCancellationRequested();
            var isTooLate = file.Size > FileStore.InlineBytes && clock.Elapsed >= time;
            if (isTooLate || !TryCopy(source, file, to, buffer, cancellation)) yield return (file.Cid, isTooLate);
        }

        DurableFile.SyncFolder(to.Files);
    }

    private static bool TryCopy(FileStore source, ContentFile file, ContentFolder to, byte[] buffer, CancellationToken cancellation)
    {
        var isInline = file.Size <= FileStore.InlineBytes;
        if (!isInline && !File.Exists(source.PathOf(file.Cid))) return false;
        if (source.IndexOf(file.Cid) is not { Tree: var tree }) return false;
        using var copy = isInline
            ? null
            : new FileStream(Path.Combine(to.Files, $"{file.Cid}"), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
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
