using System.Text;
using System.Text.Json;
using Vivim.Cli.Commands.Syncing.Copying;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Content;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>The folder into which an account is exported (docs/spec/export.md). Only its owner can read it.</summary>
internal sealed class AccountFolder(DirectoryInfo folder)
{
    public const string Manifest = "account.json";
    public const string Logs = "logs.bin";
    public const string History = "history.bin";
    public const string Files = "files";

    /// <summary>An empty file that is there while an export runs. It tells a repeat that the folder's content is its own.</summary>
    private const string Marker = "unfinished";

    private static readonly string[] Subfolders = ["media", "messages"];

    /// <summary>What a repeat writes anew. It keeps the files, which may have taken long to fetch.</summary>
    private static readonly string[] Derived =
        [Manifest, Logs, History, "index.html", "posts.json", "people.json", "messages.json", "notes.json"];

    /// <summary>The page to open first.</summary>
    public string IndexPath => PathOf("index.html");

    public FileInfo FileOf(Cid cid) => new(PathOf($"{Files}/{cid}"));

    /// <summary>Creates the folder, or takes an empty one or that of an interrupted export.</summary>
    /// <exception cref="CommandFailedException">FILE_EXISTS.</exception>
    public void Begin()
    {
        string[] own = File.Exists(PathOf(Marker)) ? [Files, Marker, .. Subfolders, .. Derived] : [Files];
        if (folder.Exists && FolderEntries.List(folder.FullName).Except(own.Select(PathOf)).Any())
        {
            throw new CommandFailedException(
                "FILE_EXISTS", $"{folder} is not empty, and nothing is written over: name a new folder");
        }

        CreatePrivate(folder.FullName, PathOf(Files));
        if (!File.Exists(PathOf(Marker))) DurableFile.Create(PathOf(Marker), [], KeyStore.OwnerOnly);
        foreach (var path in Subfolders.Select(PathOf).Where(Directory.Exists)) Directory.Delete(path, recursive: true);
        foreach (var name in Derived) File.Delete(PathOf(name));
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

    /// <summary>Writes a new file, and removes it again if that fails.</summary>
    /// <param name="name">Its path from the folder.</param>
    public void Write(string name, Action<Stream> fill)
    {
        var path = PathOf(name);
        CreatePrivate(Path.GetDirectoryName(path)!);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = KeyStore.OwnerOnly;
        var file = new FileStream(path, options);
        try
        {
            using (file)
            {
                fill(file);
                file.Flush(flushToDisk: true);
            }
        }
        catch
        {
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Writes the pages and their JSON.</summary>
    public void Write(AccountCopy copy)
    {
        foreach (var (name, page) in CopyPages.Render(copy)) Write(name, file => file.Write(Encoding.UTF8.GetBytes(page)));
        WriteJson("posts.json", copy.Posts);
        WriteJson("people.json", copy.People);
        if (copy.Conversations is not null) WriteJson("messages.json", copy.Conversations);
        if (copy.Notes is not null) WriteJson("notes.json", copy.Notes);
    }

    /// <summary>Writes what an import reads, and makes the folder durable.</summary>
    public void Complete(AccountManifest manifest, byte[] logs, byte[] history)
    {
        Write(Logs, file => file.Write(logs));
        Write(History, file => file.Write(history));
        foreach (var path in Subfolders.Append(Files).Select(PathOf).Where(Directory.Exists)) DurableFile.SyncFolder(path);
        WriteJson(Manifest, manifest);
        DurableFile.SyncFolder(folder.FullName);
        File.Delete(PathOf(Marker));
        DurableFile.SyncFolder(folder.FullName);
    }

    /// <summary>Whether a path holds the bytes of a CID.</summary>
    public static bool IsIntact(string path, Cid cid)
    {
        if (!File.Exists(path)) return false;
        using var bytes = RegularFile.Open(path);
        return FileTree.Of(bytes).Cid == cid;
    }

    public static CommandFailedException Invalid(string message) => new("EXPORT_INVALID", message);

    private void WriteJson<T>(string name, T value) =>
        Write(name, file => JsonSerializer.Serialize(file, value, AccountManifest.Json));

    private string PathOf(string name) => Path.GetFullPath(name, folder.FullName);
}
