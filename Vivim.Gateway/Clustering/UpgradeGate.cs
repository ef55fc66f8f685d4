using System.Data;
using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Gateway.Clustering;

/// <summary>
/// Decides whether a program may use a cluster's database beside the running nodes (docs/decisions/node.md). It holds a lock until it is
/// disposed, so that no node registers between another's check and its migration.
/// </summary>
internal sealed class UpgradeGate : IDisposable
{
    /// <summary>A node's schema level is the sum of the versions to which it has migrated the tables.</summary>
    public static readonly SharedSchema Schema = new("node_release", new Schema(new Migration(1, """
        CREATE TABLE IF NOT EXISTS node_release (
          name text PRIMARY KEY, version text NOT NULL, oldest_protocol integer NOT NULL, newest_protocol integer NOT NULL,
          schema_level integer NOT NULL);
        CREATE TABLE IF NOT EXISTS cluster_identity (only_one boolean PRIMARY KEY CHECK (only_one), id text NOT NULL);
        """)));

    /// <summary>The lock's holder may be migrating a large table.</summary>
    private const int LockTimeoutSeconds = 600;

    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(10);

    private readonly NpgsqlConnection connection;
    private readonly Sql sql;
    private readonly IReadOnlyList<SharedSchema> schemas;
    private readonly NodeRelease release;

    /// <param name="schemas">All tables that the program declares.</param>
    public UpgradeGate(DatabaseSettings.PostgreSql database, IReadOnlyList<SharedSchema> schemas, NodeRelease release)
    {
        // Not from the pool, so that closing it releases the lock.
        connection = new NpgsqlConnection($"{database.ConnectionString};Pooling=false");
        sql = new Sql(connection, null);
        this.schemas = schemas;
        this.release = release;
    }

    /// <summary>How long a running node may need to take its name again, after the database has failed over.</summary>
    public TimeSpan ReturnLimit { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Hears of a long wait for the lock.</summary>
    public ILogger? Log { get; init; }

    /// <summary>Whether <c>init</c> has run.</summary>
    public bool IsPrepared => HasTable("node");

    /// <summary>Takes the lock, and checks the tables and the running nodes. A refusal changes nothing.</summary>
    /// <exception cref="NewerSchemaException">A newer release has changed a table.</exception>
    /// <exception cref="StartException">A running node shares no protocol, or would not survive a migration.</exception>
    public async Task Enter(CancellationToken cancellation)
    {
        await connection.OpenAsync(cancellation);
        await TakeLock(cancellation);
        // No node uses tables that do not exist yet, such as those of a new extension.
        var breaking = schemas
            .Where(schema => schema.ListPending(connection).Any(step => !step.IsAdditive) && HasTable(schema.MainTable))
            .ToList();
        if (!IsPrepared) return;
        var recorded = ReadReleases();
        RequireCompatible(recorded, breaking);

        var absent = recorded.Keys.Where(name => breaking.Count > 0 || !release.CanJoin(recorded[name])).ToArray();
        // Nodes of 0.1 record no release.
        var mayReturn = absent.Length > 0 || (breaking.Count > 0 && sql.Number("SELECT count(*) FROM node WHERE is_up") > 0);
        if (!mayReturn) return;
        await Task.Delay(ReturnLimit, cancellation);
        RequireCompatible(recorded, breaking);
        // Later starts need not wait for these nodes again.
        foreach (var name in absent) sql.Execute("DELETE FROM node_release WHERE name = @p0", name);
        if (breaking.Count > 0) sql.Execute($"UPDATE node SET is_up = false WHERE NOT {NameLock.IsHeld}");
    }

    /// <summary>Creates or migrates all tables.</summary>
    public void Migrate(CancellationToken cancellation)
    {
        foreach (var schema in schemas)
        {
            try
            {
                schema.Migrate(connection, cancellation);
            }
            catch (TimeoutException e)
            {
                throw new StartException(e.Message);
            }
            catch (PostgresException e) when (e is { IsTransient: false, SqlState: not PostgresErrorCodes.InsufficientPrivilege })
            {
                throw new StartException($"the migration of {schema.MainTable} and its tables has failed: {e.MessageText}");
            }
        }
    }

    /// <summary>Records the release of a node that has just taken its name.</summary>
    public ClusterIdentity Record(string name)
    {
        sql.Execute(
            """
            INSERT INTO node_release (name, version, oldest_protocol, newest_protocol, schema_level)
            VALUES (@p0, @p1, @p2, @p3, @p4) ON CONFLICT (name)
            DO UPDATE SET version = @p1, oldest_protocol = @p2, newest_protocol = @p3, schema_level = @p4
            """,
            name, release.Version, release.OldestProtocol, release.NewestProtocol, schemas.Sum(shared => shared.Schema.Version));
        sql.Execute(
            "INSERT INTO cluster_identity (only_one, id) VALUES (true, @p0) ON CONFLICT DO NOTHING",
            $"{Guid.NewGuid():N}");
        return sql.Query("SELECT id FROM cluster_identity", row => new ClusterIdentity(row.GetString(0)))[0];
    }

    public void Dispose() => connection.Dispose();

    private async Task TakeLock(CancellationToken cancellation)
    {
        await using var wait = new NpgsqlCommand("SELECT pg_advisory_lock(hashtext('vivim'), hashtext('upgrade'))", connection);
        wait.CommandTimeout = LockTimeoutSeconds;
        Task locking = wait.ExecuteNonQueryAsync(cancellation);
        await locking.WaitAsync(QuietWait, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!locking.IsCompleted) Log?.LogInformation("waiting for another node or `init`, which checks or migrates the database");
        await locking;
    }

    private bool HasTable(string name) =>
        sql.Number("SELECT count(*) FROM pg_class WHERE relname = @p0 AND pg_table_is_visible(oid)", name) > 0;

    private void RequireCompatible(Dictionary<string, NodeRelease> recorded, List<SharedSchema> breaking)
    {
        const string Remedy = "Nothing is changed: stop all nodes first (docs/operations/cluster.md)";
        var running = sql.Query($"SELECT name FROM node WHERE {NameLock.IsHeld} ORDER BY name", row => row.GetString(0));
        var foreign = running.GroupBy(name => recorded.GetValueOrDefault(name, NodeRelease.Unrecorded))
            .Where(nodes => !release.CanJoin(nodes.Key))
            .Select(nodes => $"{nodes.Key} on {string.Join(", ", nodes)}")
            .ToList();
        if (foreign.Count > 0)
        {
            throw new StartException($"this program is {release}, and cannot run beside {string.Join(" or ", foreign)}. {Remedy}");
        }

        if (running.Count > 0 && breaking.Count > 0)
        {
            throw new StartException(
                $"the migration of {string.Join(", ", breaking.Select(schema => schema.MainTable))} does not only add, "
                + $"so it cannot run beside {string.Join(", ", running)}. {Remedy}");
        }
    }

    /// <summary>
    /// Leaves out rows above the database's own level. They have outlived the restore of an older dump, after which
    /// 0.1 may run under their names.
    /// </summary>
    private Dictionary<string, NodeRelease> ReadReleases()
    {
        if (!HasTable(Schema.MainTable)) return [];
        var rows = sql.Query(
            "SELECT name, version, oldest_protocol, newest_protocol FROM node_release WHERE schema_level <= @p0",
            row => KeyValuePair.Create(
                row.GetString("name"),
                new NodeRelease(
                    row.GetString("version"), row.GetInt32("oldest_protocol"), row.GetInt32("newest_protocol"))),
            SharedSchema.SumVersions(connection));
        return new(rows, StringComparer.Ordinal);
    }
}
