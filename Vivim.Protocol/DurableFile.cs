using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Vivim.Protocol;

/// <summary>
/// Makes files such as keys, the genesis and backups durable. They survive a power loss from the moment the call returns.
/// </summary>
public static partial class DurableFile
{
    /// <summary>
    /// Creates a file with its final content. Writes a temporary file, syncs it, renames it, and syncs the folder. Never overwrites an
    /// existing file.
    /// </summary>
    /// <exception cref="IOException">The file already exists, or cannot be written.</exception>
    public static void Create(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        if (File.Exists(path)) throw new IOException($"{path} exists already");
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (!Directory.Exists(folder)) throw new DirectoryNotFoundException($"{path} cannot be written: there is no folder {folder}");
        // A unique name avoids overwriting an existing file, which could be a key.
        // A power loss may leave this temporary file behind, which is harmless.
        var temporary = Path.Combine(folder, $".{Path.GetFileName(path)}.{Guid.NewGuid():n}");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        try
        {
            using (var stream = new FileStream(temporary, options))
            {
                stream.Write(content);
                stream.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: false);
        }
        catch (Exception e)
        {
            // Otherwise every failed attempt, such as on a full disk, would leave a partial file behind.
            File.Delete(temporary);
            // The system's words name the temporary file, which the user does not know.
            var message = $"{path} cannot be written: {e.Message.Replace(temporary, path, StringComparison.Ordinal)}";
            if (e is UnauthorizedAccessException) throw new UnauthorizedAccessException(message, e);
            if (e is IOException) throw new IOException(message, e) { HResult = e.HResult };
            throw;
        }

        SyncFolder(folder);
    }

    /// <summary>Makes what was written to a file durable.</summary>
    /// <exception cref="IOException">The file cannot be synced.</exception>
    public static void Sync(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        file.Flush(flushToDisk: true);
    }

    /// <summary>
    /// Makes the folder's entries durable. Calls the C library, because .NET cannot open a folder. Does nothing on Windows, which journals
    /// the entries itself.
    /// </summary>
    /// <exception cref="IOException">The folder cannot be synced.</exception>
    public static void SyncFolder(string folder)
    {
        if (OperatingSystem.IsWindows()) return;
        const int readOnly = 0;
        var descriptor = Open(folder, readOnly);
        if (descriptor < 0) throw Failure();
        var result = Sync(descriptor);
        var failure = result < 0 ? Failure() : null;
        _ = Close(descriptor);
        if (failure is not null) throw failure;

        IOException Failure() => new($"{folder} cannot be synced: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int descriptor);
}
