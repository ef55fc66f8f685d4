using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vivim.Protocol;

/// <summary>What is used of Linux' <c>struct statx</c>, which is the same on every processor (statx(2)).</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly partial struct FileStatus
{
    /// <summary>A <see cref="Kind"/>.</summary>
    public const int Regular = 0x8000;

    private const uint BasicFields = 0x7FF;

    [FieldOffset(20)]
    public readonly uint Owner;

    [FieldOffset(28)]
    private readonly ushort mode;

    [FieldOffset(32)]
    private readonly ulong number;

    /// <summary>In bytes.</summary>
    [FieldOffset(40)]
    public readonly ulong Length;

    [FieldOffset(136)]
    private readonly ulong device;

    public int Kind => mode & 0xF000;

    /// <summary>Which file it is, whatever its names are.</summary>
    public (ulong Device, ulong Number) Identity => (device, number);

    /// <summary>Of an open file; null where it cannot be looked at, for the reason that the last P/Invoke error tells.</summary>
    public static FileStatus? Of(SafeFileHandle file)
    {
        const int ofHandle = 0x1000;
        return Read(file, "", ofHandle, BasicFields, out var status) == 0 ? status : null;
    }

    /// <summary>Of the file to which a path leads; null where there is none. The file is not opened.</summary>
    public static FileStatus? Of(string path)
    {
        const int fromWorkingDirectory = -100, resolveLinks = 0;
        return Read(fromWorkingDirectory, path, resolveLinks, BasicFields, out var status) == 0 ? status : null;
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
