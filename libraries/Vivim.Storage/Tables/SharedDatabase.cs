using System.Data;
using System.Data.Common;
using Npgsql;
using Vivim.Storage.Postgres;

namespace Vivim.Storage.Tables;

/// <summary>Tables in the PostgreSQL database that a cluster's nodes share.</summary>
public sealed class SharedDatabase : SqlDatabase
{
    private readonly PostgresPool pool;

    /// <summary>Uses tables that others create, such as the journals.</summary>
    public SharedDatabase(PostgresPool pool) => this.pool = pool;

    /// <summary>Creates or migrates the tables.</summary>
    /// <param name="pool">The pool of all parts' tables. The caller disposes of it.</param>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public SharedDatabase(PostgresPool pool, SharedSchema schema)
        : this(pool)
    {
        using var connection = pool.Open();
        schema.Migrate(connection);
    }

    /// <summary>Does nothing, since no connection is held between calls.</summary>
    public override void Dispose()
    {
    }

    /// <inheritdoc/>
    /// <remarks>The commit needs a timeout of its own, on which <see cref="PostgresPool.UseConfirmed"/> relies.</remarks>
    public override int Execute(string text, params object[] values)
    {
        var changed = 0;
        Transact(sql => changed = sql.Execute(text, values));
        return changed;
    }

    internal override T Use<T>(Func<DbConnection, T> work) => pool.UseConfirmed(work);

    internal override DbTransaction BeginSnapshot(DbConnection connection) =>
        connection.BeginTransaction(IsolationLevel.RepeatableRead);

    /// <inheritdoc/>
    public override void Exclude(Sql transaction, string name) =>
        transaction.Execute("SELECT pg_advisory_xact_lock(hashtext('claim'), hashtext(@p0))", name);
}
