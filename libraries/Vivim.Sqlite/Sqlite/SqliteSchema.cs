using System.Data;
using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Migrates and validates the schema of a SQLite file, whose version is its <c>user_version</c>. Definitions are
/// compared word for word: a trigger that somebody has put into a file would run whenever the node writes to it.
/// </summary>
public static class SqliteSchema
{
    /// <summary>
    /// Begins the names of the backup log's tables and triggers, which no schema lists. A restore removes them, and a
    /// starting node makes its own.
    /// </summary>
    internal const string LogPrefix = "backup_";

    /// <summary>Checks the version of a file that this process has not opened, and changes nothing.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated the file.</exception>
    public static void RequireKnown(string path, Schema schema)
    {
        // Whoever opens the file reports damage, and can name the remedy.
        if (FileHeader.Read(path) is not { HasChecksum: true } header) return;
        var version = header.UserVersion;
        // A power cut while a file gets its log leaves a rollback journal, which only a writer can apply.
        if (File.Exists(path + "-wal") && !File.Exists(path + "-journal"))
        {
            using var connection = SqliteDatabase.OpenReader(path);
            version = ReadVersion(connection);
        }

        _ = schema.ListPending(version, path);
    }

    /// <summary>Applies all pending migrations in one transaction, so a crash leaves the former version whole.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated the file.</exception>
    /// <exception cref="InvalidDataException">The file has other tables than the schema. It is unchanged.</exception>
    internal static void Migrate(SqliteConnection connection, string path, Schema schema)
    {
        var pending = schema.ListPending(ReadVersion(connection), path);
        using var transaction = connection.BeginTransaction(deferred: pending.Count == 0);
        foreach (var migration in pending) Apply(connection, migration);
        if (FindDifference(connection, schema.Migrations) is { } difference)
            throw new InvalidDataException($"{path} cannot be used: {difference}; put back the file as it was before");
        transaction.Commit();
    }

    /// <summary>Applies one migration, within the caller's transaction.</summary>
    private static void Apply(SqliteConnection connection, Migration migration)
    {
        connection.Execute(migration.Sql);
        connection.Execute($"PRAGMA user_version = {migration.Version}");
    }

    internal static int ReadVersion(SqliteConnection connection)
    {
        using var command = connection.Statement("PRAGMA user_version", 0);
        return (int)(long)command.ExecuteScalar()!;
    }

    /// <summary>Says how a database differs from what the migrations create, or returns null if it does not.</summary>
    /// <exception cref="SqliteException">The database cannot be read.</exception>
    internal static string? FindDifference(SqliteConnection connection, IEnumerable<Migration> migrations)
    {
        using var fresh = new SqliteConnection("Data Source=:memory:;Pooling=False");
        fresh.Open();
        foreach (var migration in migrations) fresh.Execute(migration.Sql);
        var (found, own) = (Read(connection), Read(fresh));
        var added = found.Keys.FirstOrDefault(name => !own.ContainsKey(name));
        if (added is not null) return $"it has the {added}, which this program has not made";
        if (own.Keys.FirstOrDefault(name => !found.ContainsKey(name)) is { } missing) return $"it lacks the {missing}";
        var changed = own.Keys.FirstOrDefault(name => found[name] != own[name]);
        return changed is null ? null : $"its {changed} is another than this program makes";
    }

    /// <summary>The statement that made each thing, by kind and name.</summary>
    internal static SortedDictionary<string, string?> Read(SqliteConnection connection)
    {
        var things = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        using var command = connection.Statement(
            $"SELECT type || ' ' || name AS thing, sql FROM sqlite_schema WHERE name NOT GLOB '{LogPrefix}*' "
            + $"AND name NOT GLOB 'sqlite_autoindex_{LogPrefix}*'",
            0);
        using var rows = command.ExecuteReader();
        while (rows.Read()) things[rows.GetString("thing")] = rows.IsDBNull("sql") ? null : rows.GetString("sql");
        return things;
    }
}
