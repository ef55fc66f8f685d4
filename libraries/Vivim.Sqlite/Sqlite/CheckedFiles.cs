using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using static Vivim.Storage.Sqlite.SqliteFileSystem;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Adds a <see cref="PageChecksum"/> to every database page on write, and verifies it on read. This is SQLite's native file system with
/// four functions of an open database replaced. SQLite calls all other functions directly. The cksumvfs extension does this job too, but
/// the .NET library does not include it. Logs are left alone, because they have their own checksums.
/// </summary>
internal static unsafe class CheckedFiles
{
    /// <summary>The name by which a connection string asks for it (<c>Vfs</c>).</summary>
    public static readonly string Name = Register();

    private const int HeaderSize = 100;

    /// <summary>SQLite reads less than this only of a file's header.</summary>
    private const int SmallestPage = 512;

    private static delegate* unmanaged[Cdecl]<FileSystem*, byte*, OpenFile*, int, int*, int> openFile;
    private static volatile DataDamagedException? lastDamage;

    /// <summary>The last damaged page that was read: SQLite's own error names neither file nor page.</summary>
    public static DataDamagedException? LastDamage => lastDamage;

    /// <summary>Has a new database leave room for checksums. To be called before anything is in it; changes nothing later.</summary>
    public static void ReserveRoom(SqliteConnection connection)
    {
        var size = PageChecksum.Size;
        _ = Control(connection.Handle!, null, ReserveBytes, &size);
    }

    /// <summary>Whether a database that is not empty has room for checksums: those written by 0.1.0a have none.</summary>
    public static bool HasRoom(SqliteConnection connection)
    {
        var header = stackalloc byte[HeaderSize];
        var file = FileOf(connection);
        return file->Functions->Read(file, header, HeaderSize, 0) != 0 || header[FileHeader.ReservedAt] == PageChecksum.Size;
    }

    /// <summary>Whether a page can be read and is as it was written. Says nothing to anybody else.</summary>
    /// <param name="number">From 0.</param>
    public static bool IsWhole(SqliteConnection connection, Span<byte> page, long number)
    {
        var file = FileOf(connection);
        var offset = number * page.Length;
        fixed (byte* buffer = page)
        {
            if (((CheckedFunctions*)file->Functions)->System->Read(file, buffer, page.Length, offset) != 0) return false;
        }

        return PageChecksum.Holds(page, offset);
    }

    private static OpenFile* FileOf(SqliteConnection connection)
    {
        OpenFile* file;
        _ = Control(connection.Handle!, null, FilePointer, &file);
        return file;
    }

    private static string Register()
    {
        const string name = "vivim-checked";
        var added = (FileSystem*)NativeMemory.Alloc((nuint)sizeof(FileSystem));
        *added = *Find(null);
        openFile = added->Open;
        added->Next = null;
        added->Name = (byte*)Marshal.StringToCoTaskMemUTF8(name);
        added->Open = &Open;
        if (SqliteFileSystem.Register(added, isDefault: 0) != 0) throw new InvalidOperationException("SQLite takes no other file system");
        FullSync.Enable();
        return name;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Open(FileSystem* system, byte* path, OpenFile* file, int flags, int* flagsOut)
    {
        var result = openFile(system, path, file, flags, flagsOut);
        if (result != 0 || (flags & OpenDatabase) == 0) return result;
        var functions = (CheckedFunctions*)NativeMemory.Alloc((nuint)sizeof(CheckedFunctions));
        functions->Own = *file->Functions;
        functions->Own.Close = &Close;
        functions->Own.Read = &Read;
        functions->Own.Write = &Write;
        functions->Own.Characteristics = &Characteristics;
        functions->System = file->Functions;
        functions->Path = path;
        file->Functions = &functions->Own;
        return result;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Close(OpenFile* file)
    {
        var functions = (CheckedFunctions*)file->Functions;
        var result = functions->System->Close(file);
        NativeMemory.Free(functions);
        return result;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(OpenFile* file, byte* buffer, int count, long offset)
    {
        var functions = (CheckedFunctions*)file->Functions;
        var result = functions->System->Read(file, buffer, count, offset);
        if (result != 0 || count < SmallestPage || PageChecksum.Holds(new ReadOnlySpan<byte>(buffer, count), offset)) return result;
        lastDamage = DataDamage.Report(Marshal.PtrToStringUTF8((nint)functions->Path)!, PageScrub.Describe(offset / count));
        return DamagedPage;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(OpenFile* file, byte* buffer, int count, long offset)
    {
        if (count >= SmallestPage)
        {
            // Where no room was reserved the checksum would overwrite what the page holds.
            if (offset == 0 && buffer[FileHeader.ReservedAt] != PageChecksum.Size) return DamagedPage;
            PageChecksum.Write(new Span<byte>(buffer, count), offset);
        }

        return ((CheckedFunctions*)file->Functions)->System->Write(file, buffer, count, offset);
    }

    /// <summary>A part of a page cannot be checked, so SQLite is to read whole ones.</summary>
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Characteristics(OpenFile* file) =>
        ((CheckedFunctions*)file->Functions)->System->Characteristics(file) & ~SubpageReads;

    /// <summary>The functions of one open database, and what they need.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct CheckedFunctions
    {
        public FileFunctions Own;
        public FileFunctions* System;

        /// <summary>SQLite keeps it until the file is closed.</summary>
        public byte* Path;
    }
}
