using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Diagnostics;
using Npgsql;

namespace Vivim.Storage.Postgres;

/// <summary>A pool of connections that follows the primary. Thread-safe.</summary>
/// <param name="findPrimary">Returns the host that replaces the string's hosts.</param>
public sealed class PostgresPool(string connectionString, Func<string> findPrimary) : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<Server>> servers = new(StringComparer.Ordinal);

    /// <summary>Creates a connection that is not open yet.</summary>
    /// <exception cref="NpgsqlException">There is no primary.</exception>
    public NpgsqlConnection Create() => GetServer().Source.CreateConnection();

    /// <summary>Opens a connection.</summary>
    /// <exception cref="NpgsqlException">There is no primary, or it does not answer.</exception>
    public NpgsqlConnection Open() => GetServer().Source.OpenConnection();

    /// <inheritdoc cref="Open"/>
    public ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellation) =>
        GetServer().Source.OpenConnectionAsync(cancellation);

    /// <summary>Runs work, and returns its result only when all that it has read would survive a failover.</summary>
    /// <exception cref="NpgsqlException">The outcome is unknown.</exception>
    public T UseConfirmed<T>(Func<NpgsqlConnection, T> work)
    {
        var server = GetServer();
        using var connection = server.Source.OpenConnection();
        T result;
        try
        {
            result = work(connection);
        }
        catch (Exception e) when (e is not DbException && connection.State == ConnectionState.Open)
        {
            // A refusal rests on what was read, too.
            server.Confirm(connection);
            throw;
        }

        server.Confirm(connection);
        return result;
    }

    /// <summary>Closes the connections, so that no caller meets one that an outage has broken.</summary>
    public void Clear()
    {
        foreach (var server in servers.Values) server.Value.Source.Clear();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var server in servers.Values) server.Value.Source.Dispose();
    }

    private Server GetServer() => servers.GetOrAdd(findPrimary(), host => new(() => Connect(host))).Value;

    private Server Connect(string host)
    {
        var builder = new NpgsqlDataSourceBuilder(PostgresPrimary.WithHosts(connectionString, [host]).ConnectionString);
        // A server that has restarted shows its unconfirmed commits at once, but only to new connections.
        builder.UsePhysicalConnectionInitializer(ReplicationBarrier.Pass, ReplicationBarrier.PassAsync);
        return new Server(builder.Build());
    }

    private sealed class Server(NpgsqlDataSource source)
    {
        private long confirmedAt;

        public NpgsqlDataSource Source => source;

        /// <summary>
        /// An unconfirmed commit stays invisible until its statement times out. A barrier that began well within
        /// that timeout therefore covers it, and most calls need none of their own.
        /// </summary>
        public void Confirm(NpgsqlConnection connection)
        {
            var now = Stopwatch.GetTimestamp();
            var age = Stopwatch.GetElapsedTime(Volatile.Read(ref confirmedAt), now);
            if (age < TimeSpan.FromSeconds(connection.CommandTimeout) / 5) return;
            ReplicationBarrier.Pass(connection);
            Volatile.Write(ref confirmedAt, now);
        }
    }
}
