using System.Data;
using System.Data.Common;
using Npgsql;
using Vivim.Storage.Postgres;

namespace Vivim.Storage.Tables;

/// <summary>Tables in the PostgreSQL database that a cluster's nodes share.</summary>
public sealed class SharedDatabase : SqlDatabase
{
    private readonly NpgsqlDataSource source;

    /// <summary>Creates or migrates the tables.</summary>
    /// <param name="source">The pool of all parts' tables. The caller disposes of it.</param>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public SharedDatabase(NpgsqlDataSource source, SharedSchema schema)
    {
        this.source = source;
        using var connection = source.OpenConnection();
        schema.Migrate(connection);
    }

    /// <summary>Does nothing, since no connection is held between calls.</summary>
    public override void Dispose()
    {
    }

    internal override T Use<T>(Func<DbConnection, T> work)
    {
        using var connection = source.OpenConnection();
        return work(connection);
    }

    internal override DbTransaction BeginSnapshot(DbConnection connection) =>
        connection.BeginTransaction(IsolationLevel.RepeatableRead);

    /// <inheritdoc/>
    public override void Exclude(Sql transaction, string name) =>
        transaction.Execute("SELECT pg_advisory_xact_lock(hashtext('claim'), hashtext(@p0))", name);
}
