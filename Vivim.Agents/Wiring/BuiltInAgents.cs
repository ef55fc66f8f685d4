using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Workers;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Health;
using Vivim.Agents.Moderation;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Review;
using Vivim.Transport.Queries;

namespace Vivim.Agents.Wiring;

/// <summary>Builds the behaviors of the agents that come with every node, and what those observe.</summary>
internal sealed class BuiltInAgents(PartContext node, AgentStore store, IChain chain)
{
    public ReputationQueries CreateReputationQueries(ScoreQueries scores, IConductIndex conduct, IResidents residents)
    {
        var settings = ReputationSettings.From(node.Settings);
        var accounts = new AccountReader(chain, conduct);
        var trust = new TrustSurvey(settings, accounts, scores, residents, ListAgents, node.Clock, node.Stopping);
        var rings = new RingSearch(chain, settings.Budget, node.Clock, node.Loggers.CreateLogger<RingSearch>(), node.Stopping);
        return new ReputationQueries(chain, scores, accounts, trust, rings, node.Clock);
    }

    /// <summary>Opens this node's endpoint for the network-health agent, which may run on any node.</summary>
    public void ServeHealth(INodeStorage storage, IDeliveries deliveries, NodePeers? peers)
    {
        var endpoint = new NodeEndpoint(chain, node.Health, new StorageWatch(storage, node.Clock), deliveries, peers, node.Clock);
        var address = NodeEndpoint.GetAddress(node.Cluster.NodeName);
        node.Own(new WorkerBus(node.System, node.Clock).Respond(address, NodeEndpoint.TypeName, endpoint.Answer));
    }

    public NetworkHealthBehavior CreateNetworkHealth(IExpectedNodes nodes, Offered<NodeWorkers> workers)
    {
        var cluster = new ClusterAccess(nodes, workers, node.Clock);
        var emptyBlockInterval = TimeSpan.FromMilliseconds(chain.Genesis.Parameters.EmptyBlockIntervalMs);
        var core = new HealthCore(NetworkHealthBehavior.ReadGracePeriod(node.Settings), emptyBlockInterval);
        return new NetworkHealthBehavior(cluster, core, node.Loggers.CreateLogger<NetworkHealthBehavior>(), node.Clock);
    }

    public ModerationBehavior CreateModeration(
        IPostIndex posts, IContentReview review, ReputationQueries reputation, Embedder embedder)
    {
        var settings = ModerationSettings.From(node.Settings);

        // The built-in classifiers keep their own model, whichever serves the node's embeddings.
        if (settings.Classifiers is null && embedder.Files != EmbeddingModelFiles.BuiltIn)
        {
            embedder = node.Own(new Embedder(EmbeddingModelFiles.BuiltIn, node.Meter, node.Loggers.CreateLogger<Embedder>()));
        }

        return ModerationBehavior.Create(chain, posts, review, reputation, store, settings, embedder, node.Clock);
    }

    private Task<HashSet<Did>> ListAgents(CancellationToken cancellation) =>
        store.Read(tables => tables.Keys.List().Select(key => ChainAccount.DeriveDid(key.PublicKey)).ToHashSet(), cancellation);
}
