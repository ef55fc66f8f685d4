using System.Data.Common;
using Npgsql;

namespace Vivim.Storage.Tables;

/// <summary>Tables in the PostgreSQL database that a cluster's nodes share.</summary>
public sealed class SharedDatabase : SqlDatabase
{
    private readonly NpgsqlDataSource source;

    /// <summary>Connects, and creates the tables if they are missing.</summary>
    /// <param name="schema">The statements that make the tables, each with IF NOT EXISTS.</param>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public SharedDatabase(string connectionString, string schema)
    {
        source = NpgsqlDataSource.Create(connectionString);
        try
        {
            Transact(sql =>
            {
                Exclude(sql, "schema");
                sql.Execute(schema);
            });
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    public override void Dispose() => source.Dispose();

    internal override T Use<T>(Func<DbConnection, T> work)
    {
        using var connection = source.OpenConnection();
        return work(connection);
    }

    /// <inheritdoc/>
    public override void Exclude(Sql transaction, string name) =>
        transaction.Execute("SELECT pg_advisory_xact_lock(hashtext('claim'), hashtext(@p0))", name);
}
