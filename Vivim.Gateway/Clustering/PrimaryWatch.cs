using System.Data;
using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;

namespace Vivim.Gateway.Clustering;

/// <summary>Keeps a node's pools at the database's primary, and reports each failover.</summary>
internal sealed class PrimaryWatch(PartContext node, DatabasePools pools)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StandbyInterval = TimeSpan.FromSeconds(5);

    private readonly ActivityMeter meter = node.Measure("database-primary");
    private readonly ILogger log = node.Loggers.CreateLogger<PrimaryWatch>();
    private string? lastHost = pools.Primary.Host;

    /// <summary>Starts the checks.</summary>
    public void Start()
    {
        pools.Primary.Silenced += (_, _) => meter.Fail($"{lastHost} or its synchronous standby is silent", isLasting: true);
        node.StartLoop(Loop.Every(Interval, "primary-watch", Check) with { RunsWhileStopping = true });
        if (pools.Settings.Hosts.Count == 1) return;
        var standbys = node.Measure("database-standbys");
        node.StartLoop(Loop.Every(StandbyInterval, "standby-watch", async cancellation =>
        {
            if (await FindStandbyProblem(pools, cancellation) is { } problem) standbys.Fail(problem);
            else standbys.Succeed();
        }));
    }

    /// <summary>Says why the next failover is at risk, or returns null.</summary>
    public static async Task<string?> FindStandbyProblem(DatabasePools database, CancellationToken cancellation)
    {
        await using var connection = await database.Get(ConnectionPool.General).OpenAsync(cancellation);
        await using var command = new NpgsqlCommand(
            """
            SELECT current_setting('synchronous_standby_names') = '' AS is_asynchronous, count(*) AS standbys
            FROM pg_stat_replication
            """,
            connection);
        await using var row = await command.ExecuteReaderAsync(cancellation);
        await row.ReadAsync(cancellation);
        if (row.GetBoolean("is_asynchronous"))
            return "commits wait for no standby, so a failover could make a validator sign twice";
        var expected = database.Settings.Hosts.Count - 1;
        var standbys = row.GetInt64("standbys");
        return standbys < expected ? $"only {standbys} of {expected} standbys follow the primary" : null;
    }

    private async Task Check(CancellationToken cancellation)
    {
        try
        {
            if (await pools.Follow(cancellation)) Resume();
            meter.Succeed();
        }
        catch (NpgsqlException e)
        {
            // The loop's own back-off would delay the discovery of a promotion.
            meter.Fail(DatabaseRefusal.Describe(e), isLasting: true);
        }
    }

    private void Resume()
    {
        RestartPauses.Of(node.System).Reset();
        var host = pools.Primary.Host;
        if (host != lastHost) log.LogWarning("the database's primary has moved from {Former} to {Host}", lastHost, host);
        lastHost = host;
    }
}
