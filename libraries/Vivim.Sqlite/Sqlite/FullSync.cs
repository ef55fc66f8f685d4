using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Sets <c>PRAGMA fullfsync</c>. Without it, macOS leaves a commit in the drive's cache. Other systems ignore it.
/// This is an automatic extension because the journal plugin opens its own connections.
/// </summary>
internal static unsafe partial class FullSync
{
    /// <summary>Applies to every connection that this process opens from now on.</summary>
    public static void Enable() => SqliteException.ThrowExceptionForRC(AddAutoExtension(&Configure), db: null);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Configure(nint connection, nint error, nint api) =>
        Execute(connection, "PRAGMA fullfsync = ON", callback: 0, argument: 0, error);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_auto_extension")]
    [UnmanagedCallConv(CallConvs = [typeof(CallConvCdecl)])]
    private static partial int AddAutoExtension(delegate* unmanaged[Cdecl]<nint, nint, nint, int> entryPoint);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_exec", StringMarshalling = StringMarshalling.Utf8)]
    [UnmanagedCallConv(CallConvs = [typeof(CallConvCdecl)])]
    private static partial int Execute(nint connection, string sql, nint callback, nint argument, nint error);
}
