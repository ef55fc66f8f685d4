using System.Globalization;
using Npgsql;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Postgres;

/// <summary>Tables that a cluster keeps in PostgreSQL.</summary>
/// <remarks>
/// The version is a comment on the main table. A central table of versions would go wrong after a restore, because
/// dumps leave the signer rows out, and old dumps lack that table.
/// </remarks>
/// <param name="MainTable">A table that every version has.</param>
/// <param name="Schema">The tables.</param>
public sealed record SharedSchema(string MainTable, Schema Schema)
{
    private const string VersionPrefix = "VIVIM schema version ";

    /// <summary>A migration may rewrite a large table, or wait for a node that does.</summary>
    private const int TimeoutSeconds = 600;

    /// <summary>Checks the version, and changes nothing.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated the tables.</exception>
    public void RequireKnown(NpgsqlConnection connection) => ListPending(connection);

    /// <summary>Applies all pending migrations in one transaction. Several nodes may call this at once.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated the tables.</exception>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public void Migrate(NpgsqlConnection connection)
    {
        if (ListPending(connection).Count == 0) return;
        using var transaction = connection.BeginTransaction();
        Execute(connection, "SELECT pg_advisory_xact_lock(hashtext('vivim'), hashtext('migration'))");
        // Another node may have migrated while this one waited for the lock.
        foreach (var migration in ListPending(connection))
        {
            Execute(connection, migration.PostgresSql);
            Execute(connection, $"COMMENT ON TABLE {MainTable} IS '{VersionPrefix}{migration.Version}'");
        }

        transaction.Commit();
    }

    private List<Migration> ListPending(NpgsqlConnection connection) => Schema.ListPending(
        ReadVersion(connection), $"the table {MainTable} of {connection.Host}:{connection.Port}/{connection.Database}");

    private int ReadVersion(NpgsqlConnection connection)
    {
        // to_regclass would answer from the session's cache, which can miss a table that another node has just created.
        using var command = new NpgsqlCommand(
            "SELECT obj_description(oid, 'pg_class') FROM pg_class WHERE relname = $1 AND pg_table_is_visible(oid)",
            connection);
        command.Parameters.AddWithValue(MainTable);
        return command.ExecuteScalar() is string comment
            && comment.StartsWith(VersionPrefix, StringComparison.Ordinal)
            && int.TryParse(comment.AsSpan(VersionPrefix.Length), CultureInfo.InvariantCulture, out var version)
            ? version
            : 0;
    }

    private static void Execute(NpgsqlConnection connection, string sql)
    {
        using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = TimeoutSeconds };
        command.ExecuteNonQuery();
    }
}
