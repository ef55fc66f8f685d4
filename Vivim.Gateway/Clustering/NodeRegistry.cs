using System.Data;
using System.Net.Sockets;
using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Extensions;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;

namespace Vivim.Gateway.Clustering;

/// <summary>
/// The database's record of the nodes that share it. A node is registered while its connection holds an advisory lock on its name. A killed
/// node therefore disappears at once, and a second node with the same name is refused. The first seed node also checks here whether other
/// nodes are up, and then joins them instead of founding a second cluster.
/// </summary>
internal sealed class NodeRegistry : IAsyncDisposable
{
    public static readonly SharedSchema Schema = new("network", new Schema(new Migration(1, """
        CREATE TABLE IF NOT EXISTS network (only_one boolean PRIMARY KEY CHECK (only_one), chain_id text NOT NULL, genesis text NOT NULL);
        CREATE TABLE IF NOT EXISTS node (name text PRIMARY KEY, host text NOT NULL, port integer NOT NULL, is_up boolean NOT NULL);
        """)));
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NamesLimit = TimeSpan.FromSeconds(1);

    /// <summary>How long a running member may take to lock its name at a new primary.</summary>
    private static readonly TimeSpan RelockTimeout = TimeSpan.FromSeconds(30);

    private readonly PostgresPool pool;
    private readonly ClusterSettings self;
    private readonly NameLock nameLock;
    private volatile IReadOnlyList<(string Name, HostPort Address)> names = [];
    private volatile bool isUp;

    private NodeRegistry(DatabasePools pools, ClusterSettings self)
    {
        this.self = self;
        pool = pools.Get(ConnectionPool.General);
        nameLock = new NameLock(pools, self.Name);
    }

    /// <summary>The names of all nodes that have started and were not forgotten, as the database has told last.</summary>
    public IEnumerable<string> Expected => names.Select(node => node.Name);

    /// <summary>Hears why a founder waits.</summary>
    public ILogger? Log { get; set; }

    /// <summary>Writes down which chain the database belongs to; the tables are made where they are absent.</summary>
    /// <returns>Whether the database belonged to no chain before.</returns>
    /// <exception cref="StartException">It belongs to another chain.</exception>
    public static async Task<bool> Adopt(DatabaseSettings.PostgreSql database, GenesisFile genesis, CancellationToken cancellation)
    {
        await using var opened = new NpgsqlConnection(database.ConnectionString);
        await opened.OpenAsync(cancellation);
        Schema.Migrate(opened, cancellation);
        await using var insert =
            new NpgsqlCommand("INSERT INTO network (only_one, chain_id, genesis) VALUES (true, $1, $2) ON CONFLICT DO NOTHING", opened);
        insert.Parameters.AddWithValue(genesis.ChainId);
        insert.Parameters.AddWithValue(genesis.Hash.ToString());
        var isNew = await insert.ExecuteNonQueryAsync(cancellation) == 1;
        await CheckChain(opened, database, genesis, cancellation);
        return isNew;
    }

    /// <exception cref="StartException">The database belongs to another chain, or is not prepared.</exception>
    public static async Task RequireChain(DatabasePools pools, GenesisFile genesis, CancellationToken cancellation)
    {
        await using var opened = await pools.Get(ConnectionPool.General).OpenAsync(cancellation);
        await CheckChain(opened, pools.Settings, genesis, cancellation);
    }

    /// <summary>Takes the node's name. The name is kept until the registry is disposed.</summary>
    /// <exception cref="StartException">The name is taken, or the database belongs to another chain or to none.</exception>
    public static async Task<NodeRegistry> Register(
        DatabasePools pools, ClusterSettings self, GenesisFile genesis, CancellationToken cancellation)
    {
        var registry = new NodeRegistry(pools, self);
        try
        {
            await RequireChain(pools, genesis, cancellation);
            if (!await registry.nameLock.Hold(cancellation)) throw new StartException(NameTaken(self.Name));
            await registry.Write(cancellation);
            return registry;
        }
        catch
        {
            await registry.DisposeAsync();
            throw;
        }
    }

    /// <summary>The addresses of the other nodes that are members of the cluster now, or that are founding it.</summary>
    public async Task<IReadOnlyList<HostPort>> OthersUp(CancellationToken cancellation) =>
        await SelectOthers($"is_up AND {NameLock.IsHeld}", cancellation);

    /// <summary>Lists the addresses of all nodes that hold their names.</summary>
    public async Task<List<HostPort>> ListRunning(CancellationToken cancellation) =>
        [.. (await Select(NameLock.IsHeld, cancellation)).Select(node => node.Address)];

    /// <summary>Marks this node as up if no other node is. Of several nodes that try at once, only one succeeds.</summary>
    /// <returns>The other nodes that are up. If there are none, this node may found the cluster.</returns>
    public async Task<IReadOnlyList<HostPort>> TryFound(CancellationToken cancellation)
    {
        await AwaitRelocks(cancellation);
        await using var turn = await nameLock.OpenSession(cancellation);
        await using var wait = new NpgsqlCommand("SELECT pg_advisory_lock(hashtextextended('vivim founder', 0))", turn);
        await wait.ExecuteNonQueryAsync(cancellation);
        var others = await OthersUp(cancellation);
        if (others.Count == 0) await MarkUp(cancellation);
        return others;
    }

    /// <summary>The names of all nodes there have been; those that were known before, where the database does not answer at once.</summary>
    public async Task<IReadOnlyList<(string Name, HostPort Address)>> Names(CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(NamesLimit);
        try
        {
            names = await Select("true", limit.Token);
        }
        catch (Exception e) when (e is NpgsqlException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            // A name never changes its node for long.
        }

        return names;
    }

    /// <summary>Deletes a node's row. The node writes the row again if it starts.</summary>
    /// <exception cref="NpgsqlException">The database is away, or takes no writes.</exception>
    public async Task Forget(string name, CancellationToken cancellation)
    {
        await using var pooled = await pool.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand("DELETE FROM node WHERE name = $1", pooled);
        command.Parameters.AddWithValue(name);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    /// <summary>The node is a member of the cluster from now on.</summary>
    public async Task MarkUp(CancellationToken cancellation)
    {
        isUp = true;
        await Write(cancellation);
    }

    /// <summary>Writes this node's row as it is. When this returns, the database has taken a durable write.</summary>
    /// <exception cref="NpgsqlException">The database is away, or takes no writes.</exception>
    public async Task ProveWrite(CancellationToken cancellation)
    {
        await using var pooled = await pool.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand("UPDATE node SET is_up = is_up WHERE name = $1", pooled);
        command.Parameters.AddWithValue(self.Name);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    /// <summary>Returns the loop that notices a lost connection, and takes the name again on a new one.</summary>
    /// <param name="onLost">Called with a sentence if another node has the name by then.</param>
    public Loop KeepName(Action<string> onLost)
    {
        return Loop.Every(KeepInterval, "node-name", Check) with { RunsWhileStopping = true };

        async Task Check(CancellationToken cancellation)
        {
            if (!await nameLock.Hold(cancellation)) onLost(NameTaken(self.Name));
            names = await Select("true", cancellation);
        }
    }

    public ValueTask DisposeAsync() => nameLock.DisposeAsync();

    private static string NameTaken(string name) =>
        $"another node runs under the name {name} (vivim.cluster.name): give every node a name of its own, or stop the other one";

    private static async Task CheckChain(
        NpgsqlConnection opened, DatabaseSettings.PostgreSql database, GenesisFile genesis, CancellationToken cancellation)
    {
        try
        {
            await using var select = new NpgsqlCommand("SELECT chain_id, genesis FROM network", opened);
            await using var reader = await select.ExecuteReaderAsync(cancellation);
            if (!await reader.ReadAsync(cancellation) || reader.GetString("genesis") == genesis.Hash.ToString()) return;
            throw new StartException(
                $"the database {database.Place} belongs to the chain {reader.GetString("chain_id")} "
                + $"(genesis {reader.GetString("genesis")}), this node to {genesis.ChainId} (genesis {genesis.Hash}): "
                + "give vivim.network and vivim.database of the same chain");
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            throw new StartException($"the database {database.Place} has not been prepared: run `init` once for the cluster");
        }
    }

    private static async Task<bool> IsListening(HostPort address, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(KeepInterval);
        using var client = new TcpClient();
        var connecting = client.ConnectAsync(address.Host, address.Port, timeout.Token).AsTask();
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connecting.IsCompletedSuccessfully;
    }

    /// <summary>A failover ends all locks. Members that still listen get time to lock again, or a second cluster would form.</summary>
    private async Task AwaitRelocks(CancellationToken cancellation)
    {
        for (var waited = TimeSpan.Zero; waited < RelockTimeout; waited += KeepInterval)
        {
            if (await OthersUp(cancellation) is not []) return;
            var unlocked = (await SelectOthers("is_up", cancellation)).Except([self.Address]);
            var listening = await Task.WhenAll(unlocked.Select(address => IsListening(address, cancellation)));
            if (!listening.Contains(true)) return;
            if (waited == TimeSpan.Zero)
            {
                Log?.LogWarning("a former member's port is open: waiting up to a minute for it before forming a cluster");
            }

            await Task.Delay(KeepInterval, cancellation);
        }
    }

    private async Task<List<HostPort>> SelectOthers(string condition, CancellationToken cancellation) =>
        [.. (await Select(condition, cancellation)).Where(node => node.Name != self.Name).Select(node => node.Address)];

    private async Task<List<(string Name, HostPort Address)>> Select(string condition, CancellationToken cancellation)
    {
        await using var other = await pool.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand($"SELECT name, host, port FROM node WHERE {condition} ORDER BY name", other);
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        var nodes = new List<(string, HostPort)>();
        while (await reader.ReadAsync(cancellation))
            nodes.Add((reader.GetString("name"), new HostPort(reader.GetString("host"), reader.GetInt32("port"))));
        return nodes;
    }

    private async Task Write(CancellationToken cancellation)
    {
        await using var other = await pool.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand(
            "INSERT INTO node (name, host, port, is_up) VALUES ($1, $2, $3, $4) "
            + "ON CONFLICT (name) DO UPDATE SET host = $2, port = $3, is_up = $4",
            other);
        command.Parameters.AddWithValue(self.Name);
        command.Parameters.AddWithValue(self.Address.Host);
        command.Parameters.AddWithValue(self.Address.Port);
        command.Parameters.AddWithValue(isUp);
        await command.ExecuteNonQueryAsync(cancellation);
    }
}
