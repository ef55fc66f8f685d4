using System.Globalization;
using System.Text.RegularExpressions;
using Npgsql;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Postgres;

/// <summary>Tables that a cluster keeps in PostgreSQL.</summary>
/// <remarks>
/// The version is a comment on the main table. A central table of versions would go wrong after a restore, because
/// dumps leave the signer rows out, and old dumps lack that table.
/// A comment on that table's first column names the oldest version whose programs may still use the tables. It cannot be
/// part of the table's comment: 0.1.0c would read that as version 0, and not refuse it.
/// </remarks>
/// <param name="MainTable">A table that every version has.</param>
/// <param name="Schema">The tables.</param>
public sealed partial record SharedSchema(string MainTable, Schema Schema)
{
    private const string VersionPrefix = "VIVIM schema version ";

    /// <summary>A migration may rewrite a large table, or wait for a node that does.</summary>
    private const int TimeoutSeconds = 600;

    /// <summary>All queries of a table queue behind a migration that waits for its lock, so it gives way after this time.</summary>
    private const int LockTimeoutMs = 200;

    private const int LockAttempts = 100;

    private static readonly TimeSpan LockPause = TimeSpan.FromSeconds(1);

    /// <summary>Applies all pending migrations in one transaction. Several nodes may call this at once.</summary>
    /// <exception cref="NewerSchemaException">A newer release has changed the tables.</exception>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    /// <exception cref="TimeoutException">A table stays locked for two minutes.</exception>
    public void Migrate(NpgsqlConnection connection, CancellationToken cancellation = default)
    {
        for (var attempt = 1; ListPending(connection).Count > 0; attempt++)
        {
            try
            {
                ApplyPending(connection);
                return;
            }
            catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.LockNotAvailable)
            {
                if (attempt == LockAttempts)
                {
                    throw new TimeoutException(
                        $"a long transaction, such as a dump, blocks the migration of {MainTable}: try again after it", e);
                }

                Thread.Sleep(LockPause);
                cancellation.ThrowIfCancellationRequested();
            }
        }
    }

    /// <summary>Lists the migrations that the tables lack. Tables to which a newer release has only added lack none.</summary>
    /// <exception cref="NewerSchemaException">A newer release has changed the tables.</exception>
    public IReadOnlyList<Migration> ListPending(NpgsqlConnection connection)
    {
        var (version, oldestCompatible) = ReadVersions(connection);
        if (version > Schema.Version && oldestCompatible <= Schema.Version) return [];
        return Schema.ListPending(version, $"the table {MainTable} of {connection.Host}:{connection.Port}/{connection.Database}");
    }

    /// <summary>Adds up the versions of all tables, also of those that only a newer release declares.</summary>
    public static long SumVersions(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand(
            $"SELECT coalesce(sum(substring(description FROM '^{VersionPrefix}([0-9]+)$')::integer), 0) FROM pg_description "
            + "WHERE classoid = 'pg_class'::regclass AND pg_table_is_visible(objoid)",
            connection);
        return (long)command.ExecuteScalar()!;
    }

    /// <summary>Lists the tables that the migrations create.</summary>
    public List<string> ListTables() =>
    [
        .. Schema.Migrations
            .SelectMany(migration => CreatedTable().Matches(migration.PostgresSql))
            .Select(match => match.Groups["name"].Value)
            .Distinct(),
    ];

    [GeneratedRegex(
        @"CREATE TABLE (?:IF NOT EXISTS )?(?<name>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: -1)]
    private static partial Regex CreatedTable();

    private void ApplyPending(NpgsqlConnection connection)
    {
        using var transaction = connection.BeginTransaction();
        Execute(connection, "SELECT pg_advisory_xact_lock(hashtext('vivim'), hashtext('migration'))");

        // Another node may have migrated while this one waited for the lock.
        var pending = ListPending(connection);
        if (pending.Count == 0) return;

        Execute(connection, $"SET LOCAL lock_timeout = {LockTimeoutMs}");
        foreach (var migration in pending) Execute(connection, migration.PostgresSql);
        Execute(connection, $"COMMENT ON TABLE {MainTable} IS '{VersionPrefix}{Schema.Version}'");
        using var firstColumn = new NpgsqlCommand(
            $"SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = '{MainTable}'::regclass "
            + "AND attnum = 1 AND NOT attisdropped",
            connection);
        if (firstColumn.ExecuteScalar() is string column)
        {
            var comment = $"{FormatCompatiblePrefix(Schema.Version)}{Schema.OldestCompatible}";
            Execute(connection, $"COMMENT ON COLUMN {MainTable}.{column} IS '{comment}'");
        }

        transaction.Commit();
    }

    private (int Version, int OldestCompatible) ReadVersions(NpgsqlConnection connection)
    {
        // to_regclass would answer from the session's cache, which can miss a table that another node has just created.
        using var command = new NpgsqlCommand(
            "SELECT obj_description(oid, 'pg_class') AS table_comment, col_description(oid, 1) AS column_comment "
            + "FROM pg_class WHERE relname = $1 AND pg_table_is_visible(oid)",
            connection);
        command.Parameters.AddWithValue(MainTable);
        using var row = command.ExecuteReader();
        if (!row.Read()) return (0, 0);
        var version = ParseNumber(row["table_comment"], VersionPrefix) ?? 0;
        return (version, ParseNumber(row["column_comment"], FormatCompatiblePrefix(version)) ?? version);
    }

    private static string FormatCompatiblePrefix(int version) => $"{VersionPrefix}{version} only adds to version ";

    private static int? ParseNumber(object comment, string prefix) =>
        comment is string text
        && text.StartsWith(prefix, StringComparison.Ordinal)
        && int.TryParse(text.AsSpan(prefix.Length), CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static void Execute(NpgsqlConnection connection, string sql)
    {
        using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = TimeoutSeconds };
        command.ExecuteNonQuery();
    }
}
