using Npgsql;
using Vivim.Actors.Loops;
using Vivim.Actors.Parts;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;

namespace Vivim.Gateway.Clustering;

/// <summary>Keeps a node's pools at the database's primary, and reports each failover.</summary>
internal sealed class PrimaryWatch(PartContext node, DatabasePools pools)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ActivityMeter meter = node.Measure("database-primary");
    private readonly ILogger log = node.Loggers.CreateLogger<PrimaryWatch>();
    private string? lastHost = pools.Primary.Host;

    /// <summary>Starts the checks.</summary>
    public void Start()
    {
        pools.Primary.Silenced += (_, _) => meter.Fail($"{lastHost} or its synchronous standby is silent", isLasting: true);
        node.StartLoop(Loop.Every(Interval, "primary-watch", Check) with { RunsWhileStopping = true });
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
