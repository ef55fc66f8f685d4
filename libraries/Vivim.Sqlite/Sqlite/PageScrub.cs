using Microsoft.Data.Sqlite;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Reads the pages of a database as they are on the disk, also those that no statement needs, and finds those that are not as they were
/// written. It holds no lock: whoever uses the database is not disturbed.
/// </summary>
public sealed class PageScrub : IDisposable
{
    /// <summary>Bytes of a page: SQLite's default, which our databases have.</summary>
    public const int PageSize = 4_096;

    /// <summary>A page that is being written while it is read looks damaged, for a moment.</summary>
    private const int Tries = 4;

    /// <summary>SQLite never writes the page at 1 GiB, which it reserves for file locks.</summary>
    private const long LockBytePage = (1L << 30) / PageSize;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly SqliteConnection connection;
    private readonly string path;
    private readonly byte[] page = new byte[PageSize];
    private bool? isStructureSound;

    /// <exception cref="SqliteException">The file cannot be opened as a database.</exception>
    public PageScrub(string path)
    {
        this.path = path;
        connection = SqliteDatabase.OpenReader(path);
    }

    /// <summary>How many pages the file has at this moment, without those in its log.</summary>
    public long Pages => new FileInfo(path).Length / PageSize;

    /// <summary>Reads a whole database.</summary>
    /// <exception cref="DataDamagedException">The first page that is damaged.</exception>
    public static void Require(string path, CancellationToken cancellation = default)
    {
        using var scrub = new PageScrub(path);
        var pages = scrub.Pages;
        for (var number = 0L; number < pages; number++)
        {
            cancellation.ThrowIfCancellationRequested();
            scrub.Require(number, count: 1);
        }
    }

    /// <summary>Reads some pages.</summary>
    /// <param name="first">Number of the first, from 0.</param>
    /// <exception cref="DataDamagedException">The first of them that is damaged.</exception>
    public void Require(long first, long count)
    {
        for (var number = first; number < first + count; number++)
        {
            if (!IsWhole(number)) throw DataDamage.Report(path, Describe(number));
        }
    }

    public void Dispose() => connection.Dispose();

    /// <summary>For people, who count from 1 as SQLite does.</summary>
    internal static string Describe(long number) => $"its page {number + 1} is not as it was written";

    private bool IsWhole(long number)
    {
        for (var tries = 1; !CheckedFiles.IsWhole(connection, page, number); tries++)
        {
            // It may also have been given back to the file system meanwhile.
            if (number >= Pages) return true;
            if (tries == Tries) return false;
            Thread.Sleep(Pause);
        }

        // Zeros are a page that was never written, or one that the disk has lost. Only the tables' structure tells which.
        return page.AsSpan().ContainsAnyExcept((byte)0) || number == LockBytePage || (isStructureSound ??= CheckStructure());
    }

    private bool CheckStructure()
    {
        try
        {
            using var check = connection.Statement("PRAGMA quick_check(1)", 0);
            return check.ExecuteScalar() is "ok";
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_CORRUPT)
        {
            return false;
        }
    }
}
