using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Sharding;
using Vivim.Agents.Ai;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Archive;
using Vivim.Agents.Auditing;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Catalog;
using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Events;
using Vivim.Agents.Exchanges;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Agents.Health;
using Vivim.Agents.Loop;
using Vivim.Agents.Memory;
using Vivim.Agents.Moderation;
using Vivim.Agents.Oversight;
using Vivim.Agents.Persistence;
using Vivim.Agents.Presence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.Delegates;
using Vivim.Social.Moderation.Review;
using Vivim.Social.WebPush.Sources;

namespace Vivim.Agents;

/// <summary>
/// The autonomous agents, as a part of a node (docs/guides/agents.md). It follows <see cref="AiPart"/>, and offers
/// <see cref="AgentControl"/>, <see cref="AgentDefinitions"/>, <see cref="DecisionReview"/>, <see cref="TaskAssignments"/>,
/// <see cref="AgentAuditor"/> and <see cref="ArchiveReader"/>. For people's AI clients it offers <see cref="GrantControl"/>,
/// <see cref="GrantReview"/>, <see cref="GrantAuthenticator"/> and <see cref="GrantSignIns"/>.
/// It also offers <see cref="ReputationQueries"/>, and the assistants' tools.
/// </summary>
public sealed class AutonomyPart : INodePart
{
    private const int Shards = 16;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProfileInterval = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("autonomy")
    {
        Serializer = (typeof(AgentSerializer), AgentSerializer.All),
        Regions = [AgentRegion.Name],
        Tables = AgentData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        AutonomySettings.From(settings);
        GrantSettings.From(settings);
        ModerationSettings.From(settings);
        ReputationSettings.From(settings);
        NetworkHealthBehavior.ReadGracePeriod(settings);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = AutonomySettings.From(node.Settings);
        var log = node.Loggers.CreateLogger<AutonomyPart>();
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
        RestoredAgents.StopIfRestored(node, tables.Writer);

        yield return NodeStage.Entities;
        var labelers = new LabelerRoster(store, offers.Require<IFollowedLabelers>());
        var stored = settings.Definitions.ReadStored(await store.Read(all => all.Agents.List(), cancellation));
        await labelers.Follow(stored.UnionBy(settings.Agents, agent => agent.Name), cancellation);

        yield return NodeStage.Workers;
        OfferQueries(node);
        var socialTools = CreateSocialTools(offers, store);
        var runtime = offers.Add(CreateRuntime(node, store, log));
        offers.Add<IModelOversight>(new ModelOversight(runtime));
        var models = offers.Require<ModelAccess>();
        var notes = new AgentNotes(offers.Require<AiRequests>());
        var profiles = new ProfilePublisher(
            offers.Require<IChain>(), offers.Require<IPostFileStore>(), offers.Require<IMessaging>(), store, runtime.Keys, node.Clock,
            node.Stopping);
        var factory = CreateFactory(node, runtime, socialTools, profiles, notes);
        var definitions = new DefinitionWatch(runtime, settings.Definitions, factory, models.Budgets);
        await definitions.Load(cancellation);
        StartDuty(node, "agent-definitions", definitions.Refresh, SweepInterval);
        StartDuty(node, "labeler-watch", token => labelers.Follow(runtime.Registry.Definitions, token), SweepInterval);
        var reasoner = new Reasoner(runtime, models, new BriefingLoader(store, notes));
        var grants = CreateGrantRuntime(node, runtime, socialTools, reasoner);
        offers.Require<ApiKeys>().ResealHooks.Add(runtime.Keys.Reseal);
        var archiver = new LogArchiver(runtime, offers.Require<IChain>(), settings.Archive);
        node.GcJobs.Add(new GcJob(settings.Archive.Schedule, archiver.Run));

        // Agents look after the workers, so this node hosts none before those run.
        yield return NodeStage.Serve;
        var anchorer = new LogAnchorer(runtime, offers.Require<IChain>());
        await anchorer.DetectRestore(cancellation);
        await ClusterSharding.Get(node.System).StartAsync(
            AgentRegion.Name,
            name => AgentDefinition.IsDelegate(name)
                ? Props.Create(() => new DelegateActor(name, grants))
                : Props.Create(() => new AutonomousAgent(name, runtime, reasoner)),
            ShardRegions.Settings(node.System),
            HashCodeMessageExtractor.Create(Shards, message => (message as WakeAgent)?.Name));
        StartDuties(node, settings, runtime, anchorer, profiles);
        OfferControls(offers, settings, grants, definitions, new AgentDescriber(runtime, reasoner, profiles));
    }

    private static SocialToolRegistry CreateSocialTools(Offers offers, AgentStore store) => new(
        offers.Require<IChain>(),
        offers.Require<ISocialReader>(),
        offers.Require<IPostFileStore>(),
        offers.Require<IMessenger>(),
        offers.Require<IFriendRequests>(),
        store);

    /// <summary>Offers what operators and people call, once the agents' region runs.</summary>
    private static void OfferControls(
        Offers offers, AutonomySettings settings, GrantRuntime grants, DefinitionWatch definitions, AgentDescriber describer)
    {
        var runtime = grants.Agents;
        offers.Add<IEmergencyStop>(offers.Add(new AgentControl(runtime, definitions, describer)));
        offers.Add(new AgentDefinitions(runtime, definitions, describer));
        offers.Add<IDecisionReview>(offers.Add(new DecisionReview(runtime)));
        offers.Add(new TaskAssignments(runtime));
        offers.Add(new AgentAuditor(
            runtime, offers.Require<IChain>(), offers.Require<ApiKeys>(), settings.AnchorInterval));
        offers.Add(new ArchiveReader(runtime.Store));
        offers.Add(new GrantControl(grants));
        offers.Add<IApprovalRequests>(offers.Add(new GrantReview(grants)));
        offers.Add(new GrantAuthenticator(grants));
        offers.Add(new GrantSignIns(grants));
    }

    /// <summary>Offers what needs no running agent.</summary>
    private static void OfferQueries(PartContext node)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        offers.Add(ReputationQueries.Start(node));
        offers.Add<IAssistantTools>(new AssistantTools(chain, offers.Require<ISocialReader>()));
    }

    private static GrantRuntime CreateGrantRuntime(
        PartContext node, AgentRuntime runtime, SocialToolRegistry tools, Reasoner reasoner)
    {
        var offers = node.Offers;
        var settings = GrantSettings.From(node.Settings);
        var sampler = new Sampler(runtime, settings, reasoner, offers.Require<ModelAccess>());
        var outcomes = node.Own(new JobSignals(new WorkerBus(node.System, node.Clock), node.Clock));
        return new GrantRuntime(runtime, settings, offers.Require<IChain>(), tools, sampler, outcomes);
    }

    private static AgentRuntime CreateRuntime(PartContext node, AgentStore store, ILogger log) => new(
        node.Cluster.NodeName,
        node.Offers.Require<IChain>().Genesis.ChainId,
        new AgentRegistry([]) { GetScore = node.Offers.Require<ScoreQueries>().GetLatest },
        store,
        node.Own(new AgentKeys(store, new MasterKeys(node.Settings), node.Offers.Require<KeyLedger>())),
        node.Own(new StopGuard(store, new WorkerBus(node.System, node.Clock), node.Clock)),
        new AgentRegion(node.System),
        node.Clock,
        log,
        node.Stopping);

    private static AgentFactory CreateFactory(
        PartContext node, AgentRuntime runtime, SocialToolRegistry socialTools, ProfilePublisher profiles, AgentNotes notes)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        var store = runtime.Store;
        AgentBehavior[] behaviors =
        [
            NetworkHealthBehavior.Start(node),
            ModerationBehavior.Start(node, store),
            new ReputationBehavior(chain, offers.Require<ReputationQueries>(), node.Clock),
        ];
        var reader = offers.Require<ISocialReader>();
        var inboxes = new Inboxes(reader, store, node.Clock);
        var exchanges = new ExchangeGuard(chain, reader, node.Offers.Require<IPostIndex>(), store);
        var social = new AgentSocialTools(socialTools, chain, profiles, exchanges, inboxes, node.Clock);
        return new AgentFactory(
            behaviors, offers.Require<Toolbox>(), social, notes, inboxes, runtime.Keys, node.Clock, runtime.Log);
    }

    private static void StartDuty(PartContext node, string name, Func<CancellationToken, Task> step, TimeSpan interval) =>
        node.StartLoop(Actors.Loops.Loop.Every(interval, name, step));

    private static void StartDuties(
        PartContext node, AutonomySettings settings, AgentRuntime runtime, LogAnchorer anchorer, ProfilePublisher profiles)
    {
        var cluster = Cluster.Get(node.System);
        StartDuty(node, "agent-stops", _ => runtime.Guard.StorePending(), SweepInterval);
        StartDuty(node, "agent-monitor", new OversightMonitor(runtime, node.Meter).Refresh, SweepInterval);
        StartDuty(node, "agent-coordinator", OnLeader(new AgentCoordinator(runtime).Sweep), SweepInterval);
        StartDuty(node, "agent-log-anchorer", OnLeader(anchorer.AnchorNewEntries), settings.AnchorInterval);
        StartDuty(node, "agent-profiles", OnLeader(PublishProfiles), ProfileInterval);
        StartDuty(node, "grant-upkeep", OnLeader(new GrantUpkeep(runtime.Store).Sweep), GrantUpkeep.Interval);

        Task PublishProfiles(CancellationToken cancellation) => profiles.CatchUp(runtime.Registry.Definitions, cancellation);

        // Two leaders would only waste work, so these jobs need not wait for the hand-over of a singleton.
        Func<CancellationToken, Task> OnLeader(Func<CancellationToken, Task> job) =>
            cancellation =>
                cluster.State.RoleLeader(NodeRoles.Node) == cluster.SelfAddress ? job(cancellation) : Task.CompletedTask;
    }
}
