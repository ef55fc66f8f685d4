using System.IO.Compression;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Content;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Reads the files of an export from its folder, or from a zip file of it. Programs that pack and unpack may put the
/// export into a further folder.
/// </summary>
internal sealed class ExportSource : IDisposable
{
    /// <summary>An export is where one of these lies.</summary>
    private static readonly string[] Landmarks = [AccountFolder.Manifest, AccountFolder.History, AccountFolder.Logs];

    private readonly ZipArchive? zip;
    private readonly ILookup<string, ZipArchiveEntry>? entries;

    /// <summary>What stands before the name of a file, on the disk or in the zip file.</summary>
    private readonly string root;

    /// <exception cref="CommandFailedException">EXPORT_INVALID: the path holds no export, or several.</exception>
    public ExportSource(string path)
    {
        if (!File.Exists(path))
        {
            root = ChooseRoot(path, ListFolders(path).Where(folder => Landmarks.Any(name => File.Exists(folder + name))));
            return;
        }

        var file = RegularFile.Open(path);
        try
        {
            zip = new ZipArchive(file);
            entries = zip.Entries.ToLookup(entry => entry.FullName.Replace('\\', '/'));
            var landmarks = entries.Select(entry => entry.Key).Where(name => Landmarks.Contains(name.Split('/')[^1]));
            root = ChooseRoot(path, landmarks.Select(name => name[..(name.LastIndexOf('/') + 1)]).Distinct());
        }
        catch (Exception e)
        {
            file.Dispose();
            if (e is not InvalidDataException) throw;
            throw AccountFolder.Invalid($"{path} is neither the folder of an export nor a whole zip file: {e.Message}");
        }
    }

    /// <summary>Whether a read has failed because its file is missing, damaged, too large or closed to this user.</summary>
    public static bool IsBadFile(Exception failure) =>
        failure is IOException or InvalidDataException or UnauthorizedAccessException;

    /// <summary>Reads a whole file. See <see cref="IsBadFile"/> for its failures.</summary>
    public byte[] Read(string name, int maxBytes)
    {
        using var file = Open(name, maxBytes);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Opens a file if it is there with the bytes that its name says, and else returns null.</summary>
    public Stream? TryOpen(Cid cid)
    {
        Stream? file = null;
        try
        {
            file = Open($"{AccountFolder.Files}/{cid}", UnixFs.MaxFileBytes);
            if (FileTree.Of(file).Cid == cid) return file;
        }
        catch (Exception e) when (IsBadFile(e))
        {
            // The caller has other sources.
        }

        file?.Dispose();
        return null;
    }

    public void Dispose() => zip?.Dispose();

    private static IEnumerable<string> ListFolders(string path) => Directory.Exists(path)
        ? Directory.EnumerateDirectories(path).Prepend(path).Select(folder => folder + Path.DirectorySeparatorChar)
        : [];

    /// <summary>Takes the outermost folder, if it is the only one at its depth.</summary>
    private static string ChooseRoot(string path, IEnumerable<string> roots) =>
        roots.GroupBy(one => one.Count(c => c is '/' or '\\')).MinBy(depth => depth.Key)?.ToList() switch
        {
            null => throw AccountFolder.Invalid($"{path} has no account.json: name the folder of a finished export"),
            [var only] => only,
            _ => throw AccountFolder.Invalid($"{path} holds several exports: name the folder of one"),
        };

    /// <summary>An upload must seek, so an entry is unpacked. The library reads no more of it than its stated length.</summary>
    private static FileStream Unpack(ZipArchiveEntry entry)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = KeyStore.OwnerOnly;
        var copy = new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), options);
        try
        {
            using var packed = entry.Open();
            packed.CopyTo(copy);
            copy.Position = 0;
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    private FileStream Open(string name, long maxBytes)
    {
        if (entries is not null)
        {
            var entry = entries[root + name].FirstOrDefault() ?? throw new FileNotFoundException($"the zip file has no {name}");
            if (entry.Length > maxBytes) throw TooLarge();
            try
            {
                return Unpack(entry);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A damaged entry is an InvalidDataException. This must not pass for one.
                throw new CommandFailedException(
                    "FOLDER_UNUSABLE", $"{name} cannot be unpacked: {e.Message.TrimEnd('.')}; unpack the zip file yourself, or set TMPDIR");
            }
        }

        var file = RegularFile.Open(root + name);
        if (file.Length <= maxBytes) return file;
        file.Dispose();
        throw TooLarge();

        IOException TooLarge() => new($"{name} has more than {maxBytes} bytes");
    }
}
