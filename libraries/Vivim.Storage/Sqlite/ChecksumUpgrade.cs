using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Converts the SQLite files written by 0.1.0a, whose pages have no room for a <see cref="PageChecksum"/>.
/// It copies each file's rows into a new file at schema version 1, and renames that over the old one.
/// After a crash, every file is whole in one of the two formats, and the next run converts the rest.
/// </summary>
public static class ChecksumUpgrade
{
    private const string Unfinished = ".upgrading";

    /// <summary>Whether a file that this process has not opened needs the upgrade.</summary>
    public static bool IsNeeded(string path) => FileHeader.Read(path) is { PredatesChecksums: true };

    /// <summary>Converts files that need it. None is replaced unless all could be copied.</summary>
    /// <exception cref="DataDamagedException">A file is damaged.</exception>
    /// <exception cref="InvalidDataException">A file has foreign tables, or is in use, or the disk is full.</exception>
    public static void Run(string folder, IReadOnlyList<DatabaseFile> files, CancellationToken cancellation)
    {
        var schemas = files.ToDictionary(file => Path.Combine(folder, file.Name), file => file.Schema);
        try
        {
            foreach (var (path, schema) in schemas) Convert(path, schema, cancellation);
            // The old logs must be gone for good, or SQLite would apply them to the new files.
            DurableFile.SyncFolder(folder);
            foreach (var path in schemas.Keys) File.Move(path + Unfinished, path, overwrite: true);
            DurableFile.SyncFolder(folder);
        }
        finally
        {
            foreach (var path in schemas.Keys) SqliteDatabase.Delete(path + Unfinished);
        }
    }

    private static void Convert(string path, Schema schema, CancellationToken cancellation)
    {
        SqliteDatabase.Delete(path + Unfinished);
        try
        {
            var address = new SqliteConnectionStringBuilder { DataSource = path, Pooling = false, DefaultTimeout = 5 };
            using var source = new SqliteConnection(address.ConnectionString);
            source.Open();
            RequireIntact(source, path);
            using var target = SqliteDatabase.OpenWriter(path + Unfinished, new Schema(schema.Migrations[0]));
            // A log would double the disk space, and an unfinished copy is discarded anyway.
            target.Execute("PRAGMA journal_mode = OFF");
            CopyRows(source, target, path, cancellation);
            // This merges and removes the log that a killed node has left. It fails if another process has the file open.
            source.Execute("PRAGMA synchronous = FULL; PRAGMA journal_mode = DELETE");
        }
        catch (SqliteException e) when (e.SqliteErrorCode is SQLitePCL.raw.SQLITE_CORRUPT or SQLitePCL.raw.SQLITE_NOTADB)
        {
            throw new DataDamagedException(path, e.Message.TrimEnd('.'));
        }
        catch (SqliteException e)
        {
            throw new InvalidDataException(
                $"{path} cannot be upgraded: {e.Message.TrimEnd('.')}: no other program may have it open, "
                + "and the disk needs room for a copy of all databases",
                e);
        }

        DurableFile.Sync(path + Unfinished);
    }

    /// <summary>The new checksums would vouch for whatever the old pages hold.</summary>
    private static void RequireIntact(SqliteConnection source, string path)
    {
        using var check = source.Statement("PRAGMA integrity_check(1)", 0);
        if (check.ExecuteScalar() is not "ok" and var problem)
            throw new DataDamagedException(path, $"{problem}".ReplaceLineEndings(" "));
    }

    private static void CopyRows(
        SqliteConnection source, SqliteConnection target, string path, CancellationToken cancellation)
    {
        const string table = "table ";
        const string counters = "sqlite_sequence";
        var objects = SqliteSchema.Read(source).Keys;
        if (objects.Except(SqliteSchema.Read(target).Keys).FirstOrDefault() is { } foreign)
            throw new InvalidDataException($"{path} cannot be upgraded: it has the {foreign}, which no release has made");

        var tables = objects.Where(name => name.StartsWith(table, StringComparison.Ordinal))
            .Select(name => name[table.Length..]);
        using var transaction = target.BeginTransaction();
        // The AUTOINCREMENT counters come first, because inserting into their tables would add them a second time.
        foreach (var name in tables.OrderBy(name => name != counters)) RowCopy.Copy(source, target, name, cancellation);
        transaction.Commit();
    }
}
