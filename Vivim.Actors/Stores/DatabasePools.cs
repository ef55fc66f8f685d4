using Vivim.Actors.Settings;
using Vivim.Storage.Postgres;

namespace Vivim.Actors.Stores;

/// <summary>A node's connections to its cluster's PostgreSQL, which all follow one primary. Thread-safe.</summary>
public sealed class DatabasePools : IDisposable
{
    private readonly Dictionary<ConnectionPool, PostgresPool> pools;

    private DatabasePools(DatabaseSettings.PostgreSql settings, PostgresPrimary primary)
    {
        Settings = settings;
        Primary = primary;
        pools = Enum.GetValues<ConnectionPool>()
            .ToDictionary(pool => pool, pool => new PostgresPool(settings.GetConnectionString(pool), primary.RequireHost));
    }

    /// <summary>The settings, with all hosts.</summary>
    public DatabaseSettings.PostgreSql Settings { get; }

    /// <summary>The settings with only the present primary, for a connection outside the pools.</summary>
    /// <exception cref="System.Data.Common.DbException">There is no primary.</exception>
    public DatabaseSettings.PostgreSql AtPrimary => Settings with { Host = Primary.RequireHost() };

    /// <summary>Says which server is the primary.</summary>
    public PostgresPrimary Primary { get; }

    /// <summary>Whether a primary is known.</summary>
    public bool HasPrimary => Primary.Host is not null;

    /// <summary>Finds the primary.</summary>
    /// <exception cref="System.Data.Common.DbException">There is none.</exception>
    public static async Task<DatabasePools> Connect(DatabaseSettings.PostgreSql settings, CancellationToken cancellation)
    {
        var primary = new PostgresPrimary(settings.ConnectionString);
        await primary.Check(cancellation);
        return new DatabasePools(settings, primary);
    }

    /// <summary>Returns a pool, which the caller must not dispose.</summary>
    public PostgresPool Get(ConnectionPool pool) => pools[pool];

    /// <inheritdoc cref="PostgresPrimary.Check"/>
    public async Task<bool> Follow(CancellationToken cancellation)
    {
        var hasSearched = true;
        try
        {
            hasSearched = await Primary.Check(cancellation);
            return hasSearched;
        }
        finally
        {
            if (hasSearched) Clear();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Primary.Dispose();
        foreach (var pool in pools.Values) pool.Dispose();
    }

    private void Clear()
    {
        foreach (var pool in pools.Values) pool.Clear();
    }
}
