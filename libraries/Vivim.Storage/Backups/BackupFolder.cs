using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Vivim.Protocol;
using Vivim.Storage.Content;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Backups;

/// <summary>A finished backup: a folder with a manifest, the hash of the manifest, and the files that the manifest names.</summary>
public sealed class BackupFolder
{
    public const string ManifestFile = "manifest.json";

    /// <summary>The manifest's hash, in the form of <c>sha256sum</c>.</summary>
    public const string ManifestHashFile = "manifest.sha256";

    /// <summary>
    /// The file that marks a restored data folder and holds the backup's manifest. In such a folder, a validator without a signer row stays
    /// silent instead of stopping the node.
    /// </summary>
    public const string RestoredMark = "restored.json";

    /// <summary>The file with a restored folder's random id, which differs between two restores of one backup.</summary>
    public const string RestoreIdFile = "restore-id";

    public const string Genesis = "genesis";
    public const string Chain = "chain.db";
    public const string State = "state.db";
    public const string Branches = "branches.db";

    /// <summary>The node's keys, sealed to its <see cref="BackupCode"/>.</summary>
    public const string Keys = "node.keys";

    private const int MaxManifest = 1 << 20;

    /// <summary>The databases that a restore puts in place. All other tables travel in a <see cref="TableExport"/>.</summary>
    internal static readonly IReadOnlyDictionary<string, Schema> Schemas = new Dictionary<string, Schema>(StringComparer.Ordinal)
    {
        [Chain] = SqliteChainStore.Schema,
        [State] = SqliteStateStore.Schema,
        [Branches] = SqliteBranchStore.Schema,
        ["journal-pool.db"] = SqliteJournal.Schema,
        ["journal-consensus.db"] = SqliteJournal.Schema,
        [ContentFolder.DatabaseName] = ContentDatabase.Schema,
    };

    /// <summary>Whatever a manifest says, only these files and exports are ever restored.</summary>
    private static readonly string[] Allowed = [Genesis, Keys, .. Schemas.Keys];

    private BackupFolder(string path, BackupManifest manifest, byte[] manifestJson)
    {
        Path = path;
        Manifest = manifest;
        ManifestJson = manifestJson;
    }

    public string Path { get; }

    /// <summary>The directory that holds the backup, and the logs.</summary>
    public string Parent =>
        System.IO.Path.GetDirectoryName(System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(Path)))!;

    public BackupManifest Manifest { get; }

    /// <summary>Whether it holds the node's keys.</summary>
    public bool HasKeys => Manifest.Files.Any(file => file.Name == Keys);

    /// <summary>The manifest as it is in its file.</summary>
    public byte[] ManifestJson { get; }

    /// <summary>
    /// Reads a folder's manifest and checks that the folder holds exactly the listed files. <see cref="BackupRestore"/> checks their
    /// content.
    /// </summary>
    /// <exception cref="BackupException">It is no whole backup of a known format.</exception>
    public static BackupFolder Open(string path)
    {
        if (!Directory.Exists(path))
            throw new BackupException(
                BackupProblem.BackupNotFound,
                $"there is no backup {path}: name the folder of one, as 'vivim backup list DIRECTORY' prints it");
        var json = Read(path, ManifestFile);
        var stated = Encoding.UTF8.GetString(Read(path, ManifestHashFile));
        if (stated != HashLine(json)) throw Damaged(path, ManifestFile, $"it does not have the hash that {ManifestHashFile} states");
        try
        {
            var format = BackupManifest.FormatOf(json);
            if (format is < 1 or > BackupManifest.CurrentFormat)
                throw new BackupException(
                    BackupProblem.BackupFormatUnknown,
                    $"{System.IO.Path.Combine(path, ManifestFile)} has format {format}, "
                    + $"this program knows up to {BackupManifest.CurrentFormat}: use the version of vivim that made it");
            var folder = new BackupFolder(path, BackupManifest.FromJson(json), json);
            folder.RequireFiles();
            return folder;
        }
        catch (JsonException e)
        {
            throw Damaged(path, ManifestFile, e.Message.TrimEnd('.'), e);
        }
    }

    /// <summary>Opens a backup, or the newest one in a directory of backups.</summary>
    /// <exception cref="BackupException">There is none, or the directory has those of several nodes or chains.</exception>
    public static BackupFolder OpenOrNewest(string path)
    {
        var isDirectory = Directory.Exists(path) && !File.Exists(System.IO.Path.Combine(path, ManifestFile));
        var newest = (isDirectory ? List(path) : []).GroupBy(folder => (folder.Manifest.GenesisHash, folder.Manifest.Node))
            .Select(backups => backups.MaxBy(folder => folder.Manifest.MadeAt)!)
            .ToList();
        return newest switch
        {
            [] => Open(path),
            [var only] => only,
            _ => throw new BackupException(
                BackupProblem.BackupNotFound,
                $"{path} has backups of several nodes or chains: name one of their newest, "
                + string.Join(" or ", newest.Select(folder => folder.Path).Order(StringComparer.Ordinal))),
        };
    }

    /// <summary>
    /// Lists the complete backups in a directory, newest first, and skips everything else. They are ordered by chain height, because a
    /// clock may have been set back.
    /// </summary>
    /// <param name="isWanted">Judges a folder by its name, before anything in it is read; null wants all.</param>
    /// <exception cref="BackupException">The directory cannot be read.</exception>
    public static IReadOnlyList<BackupFolder> List(string directory, Func<string, bool>? isWanted = null)
    {
        try
        {
            return [.. Directory.GetDirectories(directory).Where(path =>
                !path.EndsWith(BackupDirectory.Unfinished, StringComparison.Ordinal))
                .Where(path => isWanted?.Invoke(System.IO.Path.GetFileName(path)) ?? true).Select(TryOpen).OfType<BackupFolder>()
                .OrderByDescending(folder => folder.Manifest.Height).ThenByDescending(folder => folder.Manifest.MadeAt)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(
                BackupProblem.FolderUnusable, $"the directory {directory} cannot be read: {e.Message.TrimEnd('.')}", e);
        }
    }

    internal static string HashLine(byte[] manifest) => $"{Convert.ToHexStringLower(SHA256.HashData(manifest))}  {ManifestFile}\n";

    internal BackupException Damaged(string file, string how, Exception? inner = null) => Damaged(Path, file, how, inner);

    private static BackupException Damaged(string path, string file, string how, Exception? inner = null) =>
        new(BackupProblem.BackupDamaged, $"{System.IO.Path.Combine(path, file)} is damaged: {how}; use another backup", inner);

    private static BackupFolder? TryOpen(string path)
    {
        try
        {
            return Open(path);
        }
        catch (BackupException)
        {
            return null;
        }
    }

    private static byte[] Read(string path, string file)
    {
        var full = System.IO.Path.Combine(path, file);
        try
        {
            return RegularFile.Read(full, MaxManifest);
        }
        catch (FileNotFoundException e)
        {
            throw new BackupException(
                BackupProblem.BackupIncomplete,
                $"{full} is missing: the backup was never finished, or a part of it is gone; use another one",
                e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(BackupProblem.FolderUnusable, $"{full} cannot be read: {e.Message.TrimEnd('.')}", e);
        }
    }

    private void RequireFiles()
    {
        var named = Manifest.Files.Select(file => file.Name).ToList();
        var there = FolderEntries.List(Path).Select(entry => System.IO.Path.GetFileName(entry)!)
            .ToHashSet(StringComparer.Ordinal);
        if (named.Contains(ContentFolder.DatabaseName)) there.Remove(ContentFolder.Name);
        if (named.Except(Allowed).FirstOrDefault(name => !TableExport.IsFileName(name)) is { } forbidden)
            throw Forbidden(forbidden, "no backup may hold such a file");
        if (there.Except([.. named, ManifestFile, ManifestHashFile]).Order(StringComparer.Ordinal).FirstOrDefault() is { } stray)
            throw Forbidden(stray, "the manifest does not name it; take it away");
        if (named.Concat([Genesis, Chain, State]).Except(there).FirstOrDefault() is { } missing)
            throw new BackupException(
                BackupProblem.BackupIncomplete,
                $"{System.IO.Path.Combine(Path, missing)} is missing: a part of the backup is gone; use another one");
    }

    private BackupException Forbidden(string file, string why) =>
        new(BackupProblem.BackupForbidden, $"{System.IO.Path.Combine(Path, file)}: {why}");
}
