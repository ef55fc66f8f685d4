using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>What a backup is made of.</summary>
/// <param name="Manifest">All but the files.</param>
/// <param name="Genesis">Path of the genesis file.</param>
/// <param name="Databases">Snapshots that were taken, by their names in the backup. Writing the backup ends them.</param>
public sealed record BackupContent(BackupManifest Manifest, string Genesis, IReadOnlyDictionary<string, SqliteSnapshot> Databases)
{
    /// <summary>How long copying stored files may take. The backup leaves the remaining files out.</summary>
    public TimeSpan TimeForFiles { get; init; } = TimeSpan.MaxValue;

    /// <summary>The parts' tables, each with the database that holds them.</summary>
    public IReadOnlyDictionary<TableExport, SqlDatabase> Exports { get; init; } = new Dictionary<TableExport, SqlDatabase>();

    /// <summary>The files that the content database lists, or null if that database is not in the backup.</summary>
    public BackedUpContent? Files { get; init; }

    /// <summary>The node's sealed keys, or null.</summary>
    public byte[]? Keys { get; init; }
}

/// <summary>
/// The directory where the backups of one node of one chain are kept; other nodes and chains may use the same. A backup is a folder, named
/// <c>CHAIN-NODE-HEIGHT-TIME</c>, which gets its name when all in it is synced.
/// </summary>
/// <param name="spaceLeft">Bytes left on the disk of a folder; null to ask the system.</param>
public sealed class BackupDirectory(string directory, string chainId, string node, Func<string, long>? spaceLeft = null)
{
    /// <summary>The end of the name of a backup that is being made, or deleted.</summary>
    public const string Unfinished = ".partial";

    /// <summary>Room for what the node itself writes meanwhile.</summary>
    private const long SpareSpace = 64L << 20;

    private readonly Func<string, long> spaceLeft = spaceLeft ?? (static folder => new DriveInfo(folder).AvailableFreeSpace);

    private readonly Regex ownName = new(
        $@"^\.?{Regex.Escape($"{chainId}-{node}-")}\d{{12,}}-\d{{8}}T\d{{9}}Z(\.[a-z]+)?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        TimeSpan.FromSeconds(1));

    public string Path { get; } = System.IO.Path.GetFullPath(directory);

    /// <summary>Whether a name in the directory is that of one of this node's backups, whole or not.</summary>
    public bool IsOwn(string name) => ownName.IsMatch(name);

    /// <summary>This node's whole backups, newest first.</summary>
    /// <exception cref="BackupException">The directory cannot be read.</exception>
    public IReadOnlyList<BackupFolder> List()
    {
        if (Directory.Exists(Path)) Guarded(RequireClosedToOthers);
        return BackupFolder.List(Path, ownName.IsMatch);
    }

    /// <summary>Makes the directory where it is absent, and writes in it.</summary>
    /// <exception cref="BackupException">It cannot be written.</exception>
    public void RequireWritable() => Guarded(() =>
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(Path);
        else Directory.CreateDirectory(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        RequireClosedToOthers();
        // A name that nobody knows before, and a file that must be new: a link here may lead to a file of the node.
        var probe = System.IO.Path.Combine(Path, $".{chainId}-{node}-{Guid.NewGuid():n}");
        using var file =
            new FileStream(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
        file.WriteByte(0);
        file.Flush(flushToDisk: true);
    });

    /// <summary>Sees that a backup of this many bytes can be made and restored beside itself.</summary>
    /// <exception cref="BackupException">The disk has no room for it.</exception>
    public void RequireSpace(long bytes)
    {
        var (needed, left) = (SpaceFor(bytes), spaceLeft(Path));
        if (left < needed) throw NoSpace($"a backup needs {needed >> 20} MiB for a while, {left >> 20} MiB are left");
    }

    /// <summary>The bytes that are missing for a backup of this size. Negative if there is room.</summary>
    public long MeasureShortage(long bytes) => SpaceFor(bytes) - spaceLeft(Path);

    /// <summary>Writes a backup; it is whole and durable when this returns, and nothing of it is there when this throws.</summary>
    /// <exception cref="BackupException">The disk is full, or the directory cannot be written.</exception>
    public BackupFolder Write(BackupContent content, CancellationToken cancellationToken)
    {
        var made = DateTimeOffset.FromUnixTimeMilliseconds(content.Manifest.MadeAt)
            .ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);
        var path = System.IO.Path.Combine(
            Path, string.Create(CultureInfo.InvariantCulture, $"{chainId}-{node}-{content.Manifest.Height:D12}-{made}"));
        RequireWritable();
        var databaseBytes = content.Databases.Values.Sum(snapshot => LengthOf(snapshot.Path) + LengthOf(snapshot.Path + "-wal"));
        RequireSpace(databaseBytes);
        DropUnfinished();
        // What people store must never cost the chain its backup.
        var hasRoom = content.Files is { } files && spaceLeft(Path) >= SpaceFor(databaseBytes + BackupFiles.SizeOf(files.Folder));
        var unfinished = path + Unfinished;
        try
        {
            return Guarded(() =>
            {
                Directory.CreateDirectory(unfinished);
                WriteFiles(unfinished, content, hasRoom ? content.TimeForFiles : TimeSpan.Zero, cancellationToken);
                DurableFile.SyncFolder(unfinished);
                Directory.Move(unfinished, path);
                DurableFile.SyncFolder(Path);
                return BackupFolder.Open(path);
            });
        }
        catch
        {
            if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
            throw;
        }
    }

    /// <summary>Deletes this node's oldest whole backups beyond a number, and what was never finished.</summary>
    /// <param name="made">The backup that was just verified. It stays, and so do backups of another genesis.</param>
    /// <returns>How many whole ones.</returns>
    /// <exception cref="BackupException">One cannot be deleted.</exception>
    public int Keep(int newest, BackupFolder made)
    {
        var others = List().Where(folder => folder.Path != made.Path && folder.Manifest.GenesisHash == made.Manifest.GenesisHash);

        // After a recovery from an older backup, the higher ones belong to the branch that was given up.
        others = [.. others.OrderBy(folder => folder.Manifest.Height > made.Manifest.Height)];

        var old = others.Skip(newest - 1).Except(ListKeptForFiles([made, .. others])).ToList();
        foreach (var folder in old) Delete(folder);
        DropUnfinished();
        return old.Count;
    }

    /// <summary>
    /// Backups that lack stored files must push out neither the last one that has them all, nor the last one on which they
    /// rely for files that they had no room for.
    /// </summary>
    /// <param name="backups">Newest first.</param>
    public static IEnumerable<BackupFolder> ListKeptForFiles(List<BackupFolder> backups) =>
        backups.Where(folder => folder.Manifest.FilesLeftOut == 0).Take(1)
            .Concat(backups.Where(folder => folder.Manifest.FilesElsewhere == 0).Take(1));

    /// <summary>Deletes a backup. One that is half deleted does not look like a whole one.</summary>
    /// <exception cref="BackupException">It cannot be deleted.</exception>
    public void Delete(BackupFolder folder) => Guarded(() =>
    {
        var leaving = folder.Path + Unfinished;
        Directory.Move(folder.Path, leaving);
        Directory.Delete(leaving, recursive: true);
    });

    /// <summary>Deletes what a process that died had begun to make, to verify or to delete. One node makes one backup at a time.</summary>
    public void DropUnfinished() => Guarded(() =>
    {
        foreach (var path in Directory.GetDirectories(Path).Where(path =>
            System.IO.Path.GetExtension(path) is Unfinished or BackupRestore.Unfinished
                && ownName.IsMatch(System.IO.Path.GetFileName(path))))
            Directory.Delete(path, recursive: true);
    });

    /// <summary>Whoever can write here can feign newer backups, and the node would delete its real ones.</summary>
    private void RequireClosedToOthers()
    {
        const UnixFileMode ofOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        if (OperatingSystem.IsWindows() || (File.GetUnixFileMode(Path) & ofOthers) == UnixFileMode.None) return;
        throw new BackupException(
            BackupProblem.FolderUnusable,
            $"others can write in the backup directory {Path}: run chmod go-w on it, or name another in vivim.workers.backup.directory");
    }

    private static long SpaceFor(long bytes) => (3 * bytes) + SpareSpace;

    private static long LengthOf(string file) => new FileInfo(file) is { Exists: true } found ? found.Length : 0;

    private void WriteFiles(string folder, BackupContent content, TimeSpan timeForFiles, CancellationToken cancellationToken)
    {
        WriteSynced(System.IO.Path.Combine(folder, BackupFolder.Genesis), RegularFile.Read(content.Genesis, GenesisFile.MaxSize));
        foreach (var (name, snapshot) in content.Databases) snapshot.CopyTo(System.IO.Path.Combine(folder, name), cancellationToken);
        // An open snapshot keeps the node's write-ahead log from being emptied, and copying the files can take long.
        foreach (var snapshot in content.Databases.Values) snapshot.Dispose();
        foreach (var (export, source) in content.Exports) export.Write(source, folder, cancellationToken);
        var copiedBytes = content.Databases.Values.Sum(snapshot => LengthOf(snapshot.Path))
            + (content.Files is { } own ? BackupFiles.SizeOf(own.Folder) : 0);
        var omitted = content.Files is { } stored
            ? BackupFiles.Write(stored, new(folder), timeForFiles, HasRoom, cancellationToken)
            : default;
        if (content.Keys is { } keys) WriteSynced(System.IO.Path.Combine(folder, BackupFolder.Keys), keys);
        var files = content.Databases.Keys.Prepend(BackupFolder.Genesis)
            .Concat(content.Keys is null ? [] : [BackupFolder.Keys])
            .Concat(content.Exports.Keys.Select(export => export.File.Name))
            .Select(name => Describe(folder, name)).ToList();
        var contentBytes = BackupFiles.SizeOf(new ContentFolder(folder));
        var manifest = content.Manifest with
        {
            Files = files,
            ContentBytes = contentBytes,
            FilesLeftOut = omitted.Lost + omitted.Elsewhere,
            FilesElsewhere = omitted.Elsewhere,
        };
        var json = manifest.ToJson();
        WriteSynced(
            System.IO.Path.Combine(folder, BackupFolder.ManifestHashFile), System.Text.Encoding.UTF8.GetBytes(BackupFolder.HashLine(json)));
        // The last: without it there is no backup.
        WriteSynced(System.IO.Path.Combine(folder, BackupFolder.ManifestFile), json);

        // The test of the backup restores a second copy of everything.
        bool HasRoom(long bytes)
        {
            if (spaceLeft(Path) < SpareSpace + copiedBytes + (2 * bytes)) return false;
            copiedBytes += bytes;
            return true;
        }
    }

    private static BackupFile Describe(string folder, string name)
    {
        using var file = RegularFile.Open(System.IO.Path.Combine(folder, name));
        return new BackupFile(name, file.Length, Convert.ToHexStringLower(SHA256.HashData(file)));
    }

    private static void WriteSynced(string path, byte[] content)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
        file.Write(content);
        file.Flush(flushToDisk: true);
    }

    private void Guarded(Action action) => Guarded(() =>
    {
        action();
        return true;
    });

    /// <summary>Runs work in the directory, and explains its failure.</summary>
    internal T Guarded<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception e) when (DiskFailure.Classify(e) == BackupProblem.NoSpace)
        {
            throw NoSpace("it became full while the backup was written", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException)
        {
            throw new BackupException(
                BackupProblem.FolderUnusable,
                $"the backup directory {Path} cannot be used: {e.Message.TrimEnd('.')}; "
                + "name another in vivim.workers.backup.directory, or let the node write there",
                e);
        }
    }

    private BackupException NoSpace(string how, Exception? inner = null) =>
        new(
            BackupProblem.NoSpace,
            $"the disk of the backup directory {Path} has no room: {how}; "
            + "make room, keep fewer backups (vivim.workers.backup.keep) or use another disk",
            inner);
}
