using System.Data.Common;
using Npgsql;

namespace Vivim.Storage.Content;

/// <summary>
/// The PostgreSQL database in which a cluster's nodes share their <see cref="ClaimTable"/> and <see cref="PreferenceTable"/>.
/// </summary>
public sealed class ClusterClaims : SqlDatabase
{
    private readonly NpgsqlDataSource source;

    /// <summary>Connects, and creates the tables if they are missing.</summary>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public ClusterClaims(string connectionString)
    {
        source = NpgsqlDataSource.Create(connectionString);
        try
        {
            Transact(sql =>
            {
                Exclude(sql, "schema");
                sql.Execute(ClaimTable.Schema + PreferenceTable.Schema);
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

    internal override void Exclude(Sql transaction, string name) =>
        transaction.Execute("SELECT pg_advisory_xact_lock(hashtext('claim'), hashtext(@p0))", name);
}
