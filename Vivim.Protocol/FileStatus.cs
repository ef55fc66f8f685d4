using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vivim.Protocol;

/// <summary>The fields that we use of Linux's <c>struct statx</c>, whose layout is identical on every architecture (statx(2)).</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly partial struct FileStatus
{
    /// <summary>The <see cref="Kind"/> of a regular file.</summary>
    public const int Regular = 0x8000;

    private const uint BasicFields = 0x7FF;

    /// <summary>The number of the file's names.</summary>
    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint Owner;

    [FieldOffset(28)]
    private readonly ushort mode;

    [FieldOffset(32)]
    private readonly ulong number;

    /// <summary>The file's length in bytes.</summary>
    [FieldOffset(40)]
    public readonly ulong Length;

    [FieldOffset(136)]
    private readonly ulong device;

    public int Kind => mode & 0xF000;

    /// <summary>Identifies the file independently of its names.</summary>
    public (ulong Device, ulong Number) Identity => (device, number);

    /// <summary>The status of an open file, or null on failure. The last P/Invoke error gives the reason.</summary>
    public static FileStatus? Of(SafeFileHandle file)
    {
        const int ofHandle = 0x1000;
        return Read(file, "", ofHandle, BasicFields, out var status) == 0 ? status : null;
    }

    /// <summary>The status of the file at a path, or null if there is no such file. Does not open the file.</summary>
    /// <param name="followsLinks">If false, a symbolic link has its own status.</param>
    public static FileStatus? Of(string path, bool followsLinks = true)
    {
        const int fromWorkingDirectory = -100, noFollow = 0x100;
        return Read(fromWorkingDirectory, path, followsLinks ? 0 : noFollow, BasicFields, out var status) == 0 ? status : null;
    }

    public static string NameOf(int kind) => kind switch
    {
        0x1000 => "a pipe",
        0x2000 or 0x6000 => "a device",
        0x4000 => "a folder",
        _ => "something else",
    };

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Read(SafeFileHandle file, string path, int flags, uint fields, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Read(int folder, string path, int flags, uint fields, out FileStatus status);
}
