using System.Data;
using Npgsql;
using Vivim.Actors.Stores;

namespace Vivim.Gateway.Clustering;

/// <summary>The advisory lock on a node's name. It ends with its connection, and no standby inherits it. Not thread-safe.</summary>
internal sealed class NameLock(DatabasePools pools, string name) : IAsyncDisposable
{
    /// <summary>The condition that the lock of the column <c>name</c> is held.</summary>
    public const string IsHeld = $"EXISTS (SELECT 1 FROM {LocksWithKey} {Key})";

    private const string Key = "hashtextextended('vivim node ' || name, 0)";

    private const string LocksWithKey = """
        pg_locks WHERE locktype = 'advisory' AND granted AND objsubid = 1
          AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
          AND (classid::bigint << 32 | objid::bigint) =
        """;

    private const string TryLock = $"SELECT pg_try_advisory_lock({Key}) FROM (SELECT $1::text AS name) AS self";

    /// <summary>All sessions of this process share a lock on this number, by which it recognises them.</summary>
    private readonly long incarnation = Random.Shared.NextInt64();

    private NpgsqlConnection? connection;
    private string? host;

    /// <summary>Opens a connection outside the pools, so that closing it releases its locks.</summary>
    public async Task<NpgsqlConnection> OpenSession(CancellationToken cancellation)
    {
        var settings = new NpgsqlConnectionStringBuilder(pools.AtPrimary.ConnectionString)
        {
            Pooling = false,
            ApplicationName = $"vivim {name}",
        };
        var session = new NpgsqlConnection(settings.ConnectionString);
        await session.OpenAsync(cancellation);
        return session;
    }

    /// <summary>Checks the lock, and takes it if the connection is lost or the primary has moved.</summary>
    /// <returns>False if another process holds it.</returns>
    /// <exception cref="NpgsqlException">The database is away.</exception>
    public async Task<bool> Hold(CancellationToken cancellation)
    {
        var primary = pools.Primary.RequireHost();
        var isHeld = false;
        try
        {
            isHeld = connection is { State: ConnectionState.Open } && host == primary
                ? await Query("SELECT $1", true)
                : await Take(cancellation);
            host = primary;
            return isHeld;
        }
        finally
        {
            if (!isHeld) await DisposeAsync();
        }
    }

    public ValueTask DisposeAsync() => connection?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<bool> Take(CancellationToken cancellation)
    {
        await DisposeAsync();
        connection = await OpenSession(cancellation);
        await Query("SELECT pg_try_advisory_lock_shared($1)", incarnation);
        if (await Query(TryLock, name)) return true;

        // The holder may be this process's former session, whose end the server has not noticed yet.
        await Query($"SELECT pg_terminate_backend(pid, 5000) FROM {LocksWithKey} $1 AND pid <> pg_backend_pid()", incarnation);
        return await Query(TryLock, name);
    }

    private async Task<bool> Query(string sql, object value)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        command.Parameters.AddWithValue(value);
        return await command.ExecuteScalarAsync() is true;
    }
}
