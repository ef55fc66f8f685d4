using Microsoft.Data.Sqlite;
using SQLitePCL;
using Vivim.Ledger.Storage;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Backups;

/// <summary>Validates a database that was copied out of a backup.</summary>
internal static class RestoredDatabase
{
    /// <summary>Upgrades the copy if the backup has format 1. Checks its schema, its pages and its structure.</summary>
    /// <remarks>It also drops the triggers of the backup log, which the check of the schema cannot vouch for.</remarks>
    /// <param name="folder">Holds the copy.</param>
    /// <exception cref="BackupException">A node must not use the database.</exception>
    public static void Prepare(BackupFolder backup, string name, string folder, CancellationToken cancellation)
    {
        var path = Path.Combine(folder, name);
        var schema = BackupFolder.Schemas.GetValueOrDefault(name);
        try
        {
            if (backup.Manifest.Format == 1 && schema is not null && ChecksumUpgrade.IsNeeded(path))
                ChecksumUpgrade.Run(folder, [new DatabaseFile(name, schema)], cancellation);
            using var connection = SqliteDatabase.OpenReader(path);
            ValidateSchema(connection, schema, Path.Combine(backup.Path, name));
            PageScrub.Require(path, cancellation);
            if (CheckIntegrity(connection, cancellation) is not "ok" and var problem) throw backup.Damaged(name, $"{problem}");
            ChangeTables.Drop(path);
        }
        catch (NewerSchemaException e)
        {
            throw new BackupException(BackupProblem.BackupFormatUnknown, e.Message, e);
        }
        catch (InvalidDataException e) when (DiskFailure.Classify(e) is null)
        {
            var problem = e.InnerException is SqliteException ? BackupProblem.FolderUnusable : BackupProblem.BackupForbidden;
            throw new BackupException(problem, e.Message, e);
        }
        catch (Exception e) when ((e is SqliteException or DataDamagedException) && DiskFailure.Classify(e) is null)
        {
            throw backup.Damaged(name, DataDamage.Of(e)?.Part ?? e.Message.TrimEnd('.'), e);
        }
    }

    /// <summary>It is one statement, which takes minutes on a large file.</summary>
    private static object? CheckIntegrity(SqliteConnection connection, CancellationToken cancellation)
    {
        const int instructions = 100_000;
        raw.sqlite3_progress_handler(connection.Handle, instructions, _ => cancellation.IsCancellationRequested ? 1 : 0, null);
        try
        {
            using var check = connection.Statement("PRAGMA integrity_check(1)", 0);
            return check.ExecuteScalar();
        }
        catch (SqliteException e) when (e.SqliteErrorCode == raw.SQLITE_INTERRUPT)
        {
            throw new OperationCanceledException(e.Message, e, cancellation);
        }
    }

    /// <param name="schema">Null for an export, whose schema only its part knows. The import validates it.</param>
    private static void ValidateSchema(SqliteConnection connection, Schema? schema, string original)
    {
        if (SqliteSchema.Read(connection).ContainsKey("table signer"))
        {
            throw new BackupException(
                BackupProblem.BackupForbidden,
                $"{original} has a table of signers' rows, which no backup may hold: "
                + "an old row lets a key sign twice; use another backup");
        }

        if (schema is null) return;
        // The files of format 2 have the tables of version 1, but record no version.
        var pending = schema.ListPending(Math.Max(1, SqliteSchema.ReadVersion(connection)), original);
        if (SqliteSchema.FindDifference(connection, schema.Migrations.Except(pending)) is { } difference)
            throw new BackupException(BackupProblem.BackupForbidden, $"{original}: {difference}; use another backup");
    }
}
