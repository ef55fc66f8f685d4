using System.Text.Json;
using System.Text.Json.Serialization;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>A file of an exported account.</summary>
/// <param name="Reason">That of its pin.</param>
/// <param name="IsPublished">Whether a post or the profile named it at the time of the export.</param>
internal sealed record ExportedFile(string Cid, string Reason, bool IsPublished);

/// <summary>A preference of an exported account.</summary>
internal sealed record ExportedPreference(V1.PreferenceKind Kind, string Name, string Value);

/// <summary>The file account.json. An export writes it last, so it marks a complete one.</summary>
/// <param name="Genesis">The hash of the genesis.</param>
/// <param name="Posts">The ids of the person's posts.</param>
/// <param name="Logs">SHA-256 of logs.bin.</param>
internal sealed record AccountManifest(
    int Format,
    string Person,
    string Genesis,
    IReadOnlyList<string> Posts,
    IReadOnlyList<ExportedFile> Files,
    IReadOnlyList<ExportedPreference> Preferences,
    string Logs)
{
    public const int CurrentFormat = 1;
}

/// <summary>The folder of an exported account: account.json, logs.bin and files/CID.</summary>
internal sealed class AccountFolder(DirectoryInfo folder)
{
    private const int MaxManifestBytes = 256 << 20;
    private const int MaxLogBytes = 1_200 << 20;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    private string ManifestPath => Path.Combine(folder.FullName, "account.json");

    private string LogsPath => Path.Combine(folder.FullName, "logs.bin");

    private string FilesPath => Path.Combine(folder.FullName, "files");

    public FileInfo FileOf(Cid cid) => new(Path.Combine(FilesPath, $"{cid}"));

    /// <summary>Creates the folder for its owner alone, or takes an empty one or that of an interrupted export.</summary>
    /// <exception cref="CommandFailedException">FILE_EXISTS.</exception>
    public void Begin()
    {
        if (folder.Exists && FolderEntries.List(folder.FullName).Any(entry => entry != FilesPath))
        {
            throw new CommandFailedException(
                "FILE_EXISTS", $"{folder} is not empty, and nothing is written over: name a new folder");
        }

        CreatePrivate(folder.FullName, FilesPath);
    }

    /// <summary>Creates those of some folders that are missing, for their owner alone.</summary>
    public static void CreatePrivate(params string[] paths)
    {
        foreach (var path in paths)
        {
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
            else Directory.CreateDirectory(path, KeyStore.OwnerOnly | UnixFileMode.UserExecute);
        }
    }

    public void Complete(AccountManifest manifest, byte[] logs)
    {
        DurableFile.SyncFolder(FilesPath);
        DurableFile.Create(LogsPath, logs, KeyStore.OwnerOnly);
        DurableFile.Create(ManifestPath, JsonSerializer.SerializeToUtf8Bytes(manifest, Json), KeyStore.OwnerOnly);
    }

    /// <exception cref="CommandFailedException">EXPORT_INVALID.</exception>
    public AccountManifest ReadManifest()
    {
        if (!File.Exists(ManifestPath))
        {
            throw Invalid($"{folder} has no account.json: name the folder of a finished export");
        }

        try
        {
            using var json = JsonDocument.Parse(RegularFile.ReadText(ManifestPath, MaxManifestBytes));
            if (json.Deserialize<Header>(Json) is { Format: not AccountManifest.CurrentFormat } other)
            {
                throw Invalid($"{ManifestPath} has the format {other.Format}, which needs another release of vivim");
            }

            return json.Deserialize<AccountManifest>(Json) is { } manifest && IsWellFormed(manifest)
                ? manifest
                : throw Invalid($"{ManifestPath} is damaged: it has an invalid id, CID or preference");
        }
        catch (JsonException e)
        {
            throw Invalid($"{ManifestPath} is damaged: {e.Message}");
        }
    }

    /// <exception cref="CommandFailedException">EXPORT_INVALID.</exception>
    public byte[] ReadLogs(AccountManifest manifest)
    {
        var logs = RegularFile.Read(LogsPath, MaxLogBytes);
        return Hash256.Of(logs).ToString() == manifest.Logs
            ? logs
            : throw Invalid($"{LogsPath} is damaged: its hash is not the one in account.json");
    }

    /// <summary>Whether a file is there with the bytes that its name says.</summary>
    public bool IsIntact(Cid cid) => IsIntact(FileOf(cid).FullName, cid);

    /// <summary>Whether a path holds the bytes of a CID.</summary>
    public static bool IsIntact(string path, Cid cid)
    {
        if (!File.Exists(path)) return false;
        using var bytes = RegularFile.Open(path);
        return FileTree.Of(bytes).Cid == cid;
    }

    public static CommandFailedException Invalid(string message) => new("EXPORT_INVALID", message);

    /// <summary>The serializer lets null elements of lists through.</summary>
    private static bool IsWellFormed(AccountManifest manifest) =>
        manifest.Posts.All(id => id is not null && IdArgument.IsId(id))
        && manifest.Files.All(file => file is not null && Cid.TryParse(file.Cid, out _))
        && manifest.Preferences.All(preference => preference is not null && Enum.IsDefined(preference.Kind));

    private sealed record Header(int Format);
}
