using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Vivim.Protocol.Input;

namespace Vivim.Protocol;

/// <summary>
/// Reads untrusted files. It reads only regular files, and only up to a limit. A device, a pipe or a growing file can therefore neither
/// hang the reader nor fill its memory. On Linux it checks the open handle rather than the path, so nobody can swap the file after the
/// check.
/// </summary>
public static partial class RegularFile
{
    /// <summary>The maximum size of a secret such as a key or password, in bytes.</summary>
    public const int MaxSecretBytes = 16 << 10;

    private const int BufferBytes = 16 << 10;

    /// <summary>Opens a file for reading. The caller must limit how much it reads.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="UnauthorizedAccessException">The process has no permission to read the file.</exception>
    /// <exception cref="IOException">The file is not a regular file, or cannot be opened.</exception>
    public static FileStream Open(string path) => Open(path, isSecret: false);

    /// <summary>Reads a whole file. A symbolic link to a regular file counts as a regular file.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="UnauthorizedAccessException">The process has no permission to read the file.</exception>
    /// <exception cref="IOException">The file is not a regular file, exceeds the limit, or cannot be read.</exception>
    public static byte[] Read(string path, int maxBytes)
    {
        using var file = Open(path);
        return Read(file, path, maxBytes);
    }

    /// <summary>Reads a text file with <see cref="StrictText"/>.</summary>
    /// <exception cref="IOException"><see cref="Read(string, int)"/> failed, or some bytes are no text.</exception>
    public static string ReadText(string path, int maxBytes) => Decode(path, Read(path, maxBytes));

    /// <summary>
    /// Reads a secret as text. Like ssh, refuses a file that this user owns and other users can read. If another user owns the file, as
    /// when a container engine mounts it, that user is responsible for protecting it.
    /// </summary>
    /// <exception cref="IOException">
    /// Other users can read the file, or an error listed for <see cref="ReadText"/> occurred.
    /// </exception>
    public static string ReadSecret(string path)
    {
        using var file = Open(path, isSecret: true);
        return Decode(path, Read(file, path, MaxSecretBytes));
    }

    /// <summary>
    /// Whether writing to an open file changes nothing else. The file must be regular and this user's.
    /// It must have no second name, and no link may have led to it.
    /// Outside Linux, this only checks that the file is seekable.
    /// </summary>
    public static bool IsOwn(FileStream file) => OperatingSystem.IsLinux()
        ? StatusOf(file.SafeFileHandle, file.Name) is { Kind: FileStatus.Regular, Links: 1 } status && status.Owner == UserId()
            && FileStatus.Of(file.Name, followsLinks: false)?.Identity == status.Identity
        : file.CanSeek;

    private static string Decode(string path, byte[] bytes)
    {
        try
        {
            return StrictText.Decode(bytes);
        }
        catch (InvalidDataException e)
        {
            throw new IOException($"{path}: {e.Message}", e);
        }
    }

    private static byte[] Read(FileStream file, string path, int maxBytes)
    {
        using var content = new MemoryStream();
        var buffer = new byte[BufferBytes];
        for (int read; (read = file.Read(buffer)) > 0;)
        {
            if (content.Length + read > maxBytes)
                throw new IOException($"{path} has more than {maxBytes} bytes, the most that such a file may have");
            content.Write(buffer, 0, read);
        }

        return content.ToArray();
    }

    private static FileStream Open(string path, bool isSecret)
    {
        var handle = OperatingSystem.IsLinux() ? OpenOnLinux(Path.GetFullPath(path)) : File.OpenHandle(path);
        try
        {
            var status = OperatingSystem.IsLinux() ? StatusOf(handle, path) : default(FileStatus?);
            if (status is { Kind: var kind and not FileStatus.Regular })
                throw new IOException($"{path} is {FileStatus.NameOf(kind)}, not a regular file");
            if (isSecret) RequirePrivate(handle, path, status);
            // The stream is unbuffered, because the readers have their own buffers.
            var file = new FileStream(handle, FileAccess.Read, bufferSize: 0);
            return file.CanSeek ? file : throw new IOException($"{path} is not a regular file");
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    private static void RequirePrivate(SafeFileHandle handle, string path, FileStatus? status)
    {
        if (OperatingSystem.IsWindows()) return;
        if (status is { } known && known.Owner != UserId()) return;
        const UnixFileMode ofOthers = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
            | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        var mode = File.GetUnixFileMode(handle);
        if ((mode & ofOthers) != UnixFileMode.None)
            throw new IOException(
                $"{path} has mode 0{Convert.ToString((int)mode, 8)}, so that others can use it too: "
                + $"make it yours alone with: chmod 600 {path}");
    }

    /// <summary>Opens the file without waiting for a writer if it is a pipe.</summary>
    private static SafeFileHandle OpenOnLinux(string path)
    {
        const int readOnly = 0, noTerminal = 0x100, nonBlocking = 0x800, closeOnExec = 0x80000;
        const int notFound = 2, notPermitted = 1, noAccess = 13, notDirectory = 20;
        var descriptor = Open(path, readOnly | noTerminal | nonBlocking | closeOnExec);
        if (descriptor >= 0) return WrapBlocking(descriptor, path);
        var error = Marshal.GetLastPInvokeError();
        throw error switch
        {
            notFound or notDirectory => new FileNotFoundException($"there is no file {path}", path),
            notPermitted or noAccess => new UnauthorizedAccessException($"{path} may not be read: {Marshal.GetPInvokeErrorMessage(error)}"),
            _ => new IOException($"{path} cannot be opened: {new Win32Exception(error).Message}"),
        };
    }

    /// <summary>.NET reads a non-blocking descriptor like a pipe, and ignores each read's offset.</summary>
    private static SafeFileHandle WrapBlocking(int descriptor, string path)
    {
        const int setStatusFlags = 4;
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (Control(descriptor, setStatusFlags, 0) == 0) return handle;
        var cause = Marshal.GetLastPInvokeErrorMessage();
        handle.Dispose();
        throw new IOException($"{path} cannot be opened: {cause}");
    }

    private static FileStatus StatusOf(SafeFileHandle handle, string path) =>
        FileStatus.Of(handle)
            ?? throw new IOException($"{path} cannot be looked at: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "getuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial uint UserId();
}
