using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Vivim.Storage.Sqlite;

/// <summary>SQLite's interface to a file system, as its header sqlite3.h has it. It never changes, it only grows at the end.</summary>
internal static unsafe partial class SqliteFileSystem
{
    /// <summary>SQLITE_OPEN_MAIN_DB: the file is a database, and not its log or a temporary file.</summary>
    public const int OpenDatabase = 0x100;

    /// <summary>SQLITE_IOERR_DATA: a page is not as it was written.</summary>
    public const int DamagedPage = 10 | (32 << 8);

    /// <summary>SQLITE_IOCAP_SUBPAGE_READ: SQLite may read a part of a page.</summary>
    public const int SubpageReads = 0x8000;

    /// <summary>SQLITE_FCNTL_FILE_POINTER: gives the <see cref="OpenFile"/> of a connection's database.</summary>
    public const int FilePointer = 7;

    /// <summary>SQLITE_FCNTL_RESERVE_BYTES: leaves bytes free at the end of each page of a new database.</summary>
    public const int ReserveBytes = 38;

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_vfs_find")]
    [UnmanagedCallConv(CallConvs = [typeof(CallConvCdecl)])]
    public static partial FileSystem* Find(byte* name);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_vfs_register")]
    [UnmanagedCallConv(CallConvs = [typeof(CallConvCdecl)])]
    public static partial int Register(FileSystem* added, int isDefault);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_file_control")]
    [UnmanagedCallConv(CallConvs = [typeof(CallConvCdecl)])]
    public static partial int Control(SafeHandle connection, byte* schema, int operation, void* value);

    /// <summary>sqlite3_vfs.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct FileSystem
    {
        public int Version;
        public int OpenFileSize;
        public int LongestPath;
        public FileSystem* Next;
        public byte* Name;
        public void* Data;
        public delegate* unmanaged[Cdecl]<FileSystem*, byte*, OpenFile*, int, int*, int> Open;
        public FifteenFunctions Others;
    }

    /// <summary>sqlite3_file; the system's own fields follow it.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct OpenFile
    {
        public FileFunctions* Functions;
    }

    /// <summary>sqlite3_io_methods.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct FileFunctions
    {
        public int Version;
        public delegate* unmanaged[Cdecl]<OpenFile*, int> Close;
        public delegate* unmanaged[Cdecl]<OpenFile*, byte*, int, long, int> Read;
        public delegate* unmanaged[Cdecl]<OpenFile*, byte*, int, long, int> Write;
        public EightFunctions Others;
        public delegate* unmanaged[Cdecl]<OpenFile*, int> Characteristics;
        public SixFunctions SharedMemory;
    }

    [InlineArray(6)]
    public struct SixFunctions
    {
        private nint first;
    }

    [InlineArray(8)]
    public struct EightFunctions
    {
        private nint first;
    }

    [InlineArray(15)]
    public struct FifteenFunctions
    {
        private nint first;
    }
}
