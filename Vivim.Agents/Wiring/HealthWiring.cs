using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Health;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Agents.Incidents;
using Vivim.Agents.Persistence;
using Vivim.Agents.Sightings;
using Vivim.Chain.Queries;
using Vivim.Social.Messaging.Queries;
using Vivim.Transport.Queries;

namespace Vivim.Agents.Wiring;

/// <summary>Builds the network-health agent's behavior, and what each node does for that agent wherever it runs.</summary>
internal sealed class HealthWiring(PartContext node, AgentStore store, IChain chain, IValidatorKeys keys)
{
    private static readonly TimeSpan WebhookInterval = TimeSpan.FromSeconds(2);

    private readonly HealthSettings settings = HealthSettings.From(node.Settings);
    private readonly Offered<NodeWorkers> workers = new(node.Offers);

    public IncidentBook Incidents { get; } = new(store);

    /// <summary>Opens this node's endpoint, joins the operators' exchange, and starts the webhook.</summary>
    public void Serve(INodeStorage storage, IDeliveries deliveries, NodePeers? peers)
    {
        var sightings = node.Peers.Gossip is { } gossip && chain.Genesis.Work is null
            ? new SightingTopic(gossip, chain, keys, node.Clock)
            : null;
        sightings?.Subscribe();
        var endpoint = new NodeEndpoint(chain, node.Health, new StorageWatch(storage, node.Clock), deliveries, peers, node.Clock)
        {
            Meters = node.Meters,
            Workers = workers,
            Sightings = sightings,
        };
        var address = NodeEndpoint.GetAddress(node.Cluster.NodeName);
        node.Own(new WorkerBus(node.System, node.Clock).Respond(address, NodeEndpoint.TypeName, endpoint.Answer));
        if (settings.Webhook is not { } url) return;
        new Duties(node).StartOnLeader("incident-webhook", WebhookInterval, node.Own(new IncidentWebhook(store, url)).SendNews);
    }

    public NetworkHealthBehavior CreateBehavior(IExpectedNodes nodes)
    {
        var cluster = new ClusterAccess(nodes, workers, node.Clock) { IsUpgrading = () => MemberVersions.AreMixed(node.System) };
        var emptyBlockInterval = TimeSpan.FromMilliseconds(chain.Genesis.Parameters.EmptyBlockIntervalMs);
        return new NetworkHealthBehavior(
            cluster,
            new HealthCore(settings.GracePeriod, emptyBlockInterval),
            new NetworkWatch(chain, keys, new OwnSightings(chain, store), cluster, settings.SharesSightings),
            Incidents,
            new Trial(cluster, settings.TrialPeriod, node.Clock),
            new InvestigationTools(cluster, Incidents, node.System),
            node.Loggers.CreateLogger<NetworkHealthBehavior>(),
            node.Clock);
    }
}
