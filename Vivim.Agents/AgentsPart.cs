using System.Runtime.CompilerServices;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Catalog;
using Vivim.Agents.Extending;
using Vivim.Agents.Grants;
using Vivim.Agents.Health;
using Vivim.Agents.Moderation;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Agents.Wiring;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.Delegates;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Review;
using Vivim.Transport.Queries;

namespace Vivim.Agents;

/// <summary>
/// The autonomous agents, and the delegates of people's grants, as a part of a node (docs/guides/agents.md). It follows
/// <see cref="AiPart"/>. This class orders the stages, and hands the offers of other parts to the pieces in Wiring.
/// </summary>
/// <param name="extensions">Those whose behaviors and tools it hosts.</param>
public sealed class AgentsPart(IReadOnlyList<ExtensionPlan> extensions) : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("agents")
    {
        Serializer = (typeof(AgentSerializer), AgentSerializer.All),
        Regions = [AgentRegion.Name],
        Tables = AgentData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        AgentsSettings.From(settings, extensions);
        GrantSettings.From(settings);
        ModerationSettings.From(settings);
        ReputationSettings.From(settings);
        HealthSettings.From(settings);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = AgentsSettings.From(node.Settings, extensions);
        var toolNames = settings.Definitions.LoadTools();
        var offers = node.Offers;

        yield return NodeStage.Stores;
        var tables = node.Tables.Open(
            AgentData.Tables,
            sql => RestoredAgents.Stop(new AgentTables(sql, node.Clock)),
            settings.Archive.Keep is null ? "nothing: decision-log.keep is not set" : null);
        node.Holdings.AddOwners(tables, GrantTable.Owners);
        var store = new AgentStore(tables, node.Clock);
        node.Holdings.Erasers.Add(store.Erase);

        yield return NodeStage.Sync;
        if (node.Folder.ReadRestoreId() is { } restore)
        {
            RestoredAgents.StopOnce(tables.Writer, restore, node.IsFounder, node.Clock);
        }

        yield return NodeStage.Entities;
        var labelers = new LabelerRoster(store, offers.Require<IFollowedLabelers>());
        var stored = settings.Definitions.ReadStored(await store.Read(all => all.Agents.List(), cancellation));
        await labelers.Follow(stored.UnionBy(settings.Agents, agent => agent.Name), cancellation);

        yield return NodeStage.Workers;
        var chain = offers.Require<IChain>();
        var social = GetSocialAccess(offers);
        var ai = GetAiAccess(offers);
        var repertoire = StartBehaviors(node, store, chain, social.Posts);
        foreach (var plan in extensions) repertoire.Add(plan, ExtensionNode.Of(plan, node), toolNames);
        var agents = new AgentWiring(node, settings, store, chain, offers.Require<ScoreQueries>(), social, ai, repertoire);
        await agents.Load(labelers, cancellation);
        var grants = new GrantWiring(node, agents, chain, ai.Models);
        offers.Add(agents.Runtime);
        offers.Add<IModelOversight>(new ModelOversight(agents.Runtime));
        offers.Add<IAssistantTools>(new AssistantTools(chain, social.Reader));

        // Agents look after the workers, so this node hosts none before those run.
        yield return NodeStage.Serve;
        await agents.Start(grants.CreateDelegate, cancellation);
        grants.Start();
    }

    private static SocialAccess GetSocialAccess(Offers offers) => new(
        offers.Require<ISocialReader>(),
        offers.Require<IPostIndex>(),
        offers.Require<IPostFileStore>(),
        offers.Require<ILinkCards>(),
        offers.Require<IMessaging>(),
        offers.Require<IMessenger>(),
        offers.Require<IMessageReader>(),
        offers.Require<IFriendRequests>());

    private static AiAccess GetAiAccess(Offers offers) => new(
        offers.Require<ModelAccess>(),
        offers.Require<AiRequests>(),
        offers.Require<ToolShelf>(),
        offers.Require<ApiKeys>(),
        offers.Require<KeyLedger>());

    private static Repertoire StartBehaviors(PartContext node, AgentStore store, IChain chain, IPostIndex posts)
    {
        var offers = node.Offers;
        var builtIn = new BuiltInAgents(node, store, chain);
        var reputation = offers.Add(builtIn.CreateReputationQueries(
            offers.Require<ScoreQueries>(), offers.Require<IConductIndex>(), offers.Require<IResidents>()));
        var health = new HealthWiring(node, store, chain, offers.Require<IValidatorKeys>());
        offers.Add(health.Incidents);
        health.Serve(offers.Require<INodeStorage>(), offers.Require<IDeliveries>(), offers.Find<NodePeers>());
        var networkHealth = health.CreateBehavior(offers.Require<IExpectedNodes>());
        var moderation = builtIn.CreateModeration(posts, offers.Require<IContentReview>(), reputation, offers.Require<Embedder>());
        var repertoire = new Repertoire();
        repertoire.Add(NetworkHealthBehavior.BehaviorName, networkHealth, networkHealth.CreateTools);
        repertoire.Add(ModerationBehavior.BehaviorName, moderation, moderation.CreateTools);
        return repertoire;
    }
}
