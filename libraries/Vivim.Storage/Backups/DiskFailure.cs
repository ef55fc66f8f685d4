using Microsoft.Data.Sqlite;
using SQLitePCL;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Backups;

/// <summary>Tells a failure of the disk that a verification writes to from a flaw in what it verifies.</summary>
public static class DiskFailure
{
    private const int NoSpaceOnUnix = 28;
    private const int NoSpaceOnWindows = unchecked((int)0x80070070);

    /// <summary>Returns NoSpace or FolderUnusable, or null if the disk is not the cause.</summary>
    public static BackupProblem? Classify(Exception failure) => failure switch
    {
        _ when DataDamage.Of(failure) is not null => null,
        SqliteException { SqliteErrorCode: raw.SQLITE_FULL } => BackupProblem.NoSpace,
        IOException { HResult: NoSpaceOnUnix or NoSpaceOnWindows } => BackupProblem.NoSpace,
        SqliteException { SqliteErrorCode: raw.SQLITE_IOERR or raw.SQLITE_CANTOPEN } => BackupProblem.FolderUnusable,
        IOException or UnauthorizedAccessException => BackupProblem.FolderUnusable,
        InvalidDataException { InnerException: SqliteException cause } => Classify(cause),
        _ => null,
    };
}
