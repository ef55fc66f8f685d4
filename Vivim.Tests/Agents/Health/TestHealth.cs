using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Agents.Incidents;
using Vivim.Agents.Runtime;
using Vivim.Agents.Sightings;
using Vivim.Chain.Queries;
using Vivim.Gateway.Clustering;

namespace Vivim.Tests.Agents.Health;

internal static class TestHealth
{
    /// <summary>Creates a behavior beside a real node's own, whose grace period passes by the test's clock.</summary>
    public static NetworkHealthBehavior CreateBehavior(Offers offers, TimeSpan grace, ILogger log, TimeProvider time)
    {
        var clock = TimeProvider.System;
        var cluster = new ClusterAccess(offers.Require<IExpectedNodes>(), new Offered<NodeWorkers>(offers), clock)
        {
            IsUpgrading = () => false,
        };
        var chain = offers.Require<IChain>();
        var incidents = offers.Require<IncidentBook>();
        var sightings = new OwnSightings(chain, offers.Require<AgentRuntime>().Store);
        return new NetworkHealthBehavior(
            cluster,
            new HealthCore(grace, TimeSpan.FromSeconds(30)),
            new NetworkWatch(chain, offers.Require<IValidatorKeys>(), sightings, cluster, shares: true),
            incidents,
            new Trial(cluster, TimeSpan.FromSeconds(30), clock),
            new InvestigationTools(cluster, incidents, offers.Require<ClusterNodes>().System),
            log,
            time);
    }
}
