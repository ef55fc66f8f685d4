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
using Vivim.Agents.Assistants;
using Vivim.Agents.Auditing;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Agents.Health;
using Vivim.Agents.Loop;
using Vivim.Agents.Moderation;
using Vivim.Agents.Oversight;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Ai;
using Vivim.Ai.Budgets;
using Vivim.Ai.Calls;
using Vivim.Ai.Keys;
using Vivim.Ai.Secrets;
using Vivim.Ai.Tools;
using Vivim.Ai.Turns;
using Vivim.Ai.Workers;
using Vivim.Chain.Queries;
using Vivim.Messaging.Delegates;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Trust.Queries;

namespace Vivim.Agents;

/// <summary>
/// The autonomous agents, as a part of a node (docs/guides/agents.md). It follows <see cref="AiPart"/>, and offers
/// <see cref="AgentControl"/>, <see cref="DecisionReview"/>, <see cref="TaskAssignments"/> and <see cref="AgentAuditor"/>.
/// For people's AI clients it offers <see cref="GrantControl"/>, <see cref="GrantReview"/> and
/// <see cref="GrantAuthenticator"/>. It also offers <see cref="ReputationQueries"/>, and the assistants' tools.
/// </summary>
public sealed class AutonomyPart : INodePart
{
    private const int Shards = 16;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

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
        var tables = node.Tables.Open(AgentData.Tables, sql => RestoredAgents.Stop(new AgentTables(sql, node.Clock)));
        node.Holdings.AddOwners(tables, GrantTable.Owners);
        var store = new AgentStore(tables, node.Clock);
        node.Holdings.Erasers.Add(store.Erase);

        yield return NodeStage.Sync;
        RestoredAgents.StopIfRestored(node, tables.Writer);

        yield return NodeStage.Entities;
        await FollowLabelers(node, settings, store);

        yield return NodeStage.Workers;
        OfferQueries(node);
        var socialTools = new SocialToolRegistry(
            offers.Require<IChain>(),
            offers.Require<ISocialReader>(),
            offers.Require<IPostFileStore>(),
            offers.Require<IMessenger>(),
            store,
            node.Clock);
        var runtime = offers.Add(CreateRuntime(node, settings, store, socialTools, log));
        var reasoner = new Reasoner(runtime, OverseeModels(offers, runtime));
        var grants = CreateGrantRuntime(node, runtime, socialTools, reasoner);
        offers.Require<ApiKeys>().ResealHooks.Add(runtime.Keys.Reseal);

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
        StartDuties(node, settings, runtime, anchorer);
        offers.Add<IEmergencyStop>(offers.Add(new AgentControl(runtime, reasoner)));
        offers.Add<IDecisionReview>(offers.Add(new DecisionReview(runtime)));
        offers.Add(new TaskAssignments(runtime));
        offers.Add(new AgentAuditor(
            runtime, offers.Require<IChain>(), offers.Require<ApiKeys>(), settings.AnchorInterval));
        offers.Add(new GrantControl(grants));
        offers.Add<IApprovalRequests>(offers.Add(new GrantReview(grants)));
        offers.Add(new GrantAuthenticator(grants));
    }

    /// <summary>Offers what needs no running agent.</summary>
    private static void OfferQueries(PartContext node)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        offers.Add(ReputationQueries.Start(node));
        offers.Add<IAssistantTools>(new AssistantTools(chain, offers.Require<ISocialReader>()));
    }

    /// <summary>Puts the models under the stop and the log, and declares the budgets of the agents that call them.</summary>
    private static ModelAccess OverseeModels(Offers offers, AgentRuntime runtime)
    {
        offers.Add<IModelOversight>(new ModelOversight(runtime));
        var models = offers.Require<ModelAccess>();
        foreach (var agent in runtime.Registry.All.Where(agent => agent.Definition.Model != AgentDefinition.Rules))
        {
            var order = Reasoner.CreateOrder(agent);
            models.Budgets.Declare(new DailyBudget(order.Caller, agent.Definition.DailyBudgetMicros, order));
        }

        return models;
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

    private static async Task FollowLabelers(PartContext node, AutonomySettings settings, AgentStore store)
    {
        var labelers = settings.Agents.Where(agent =>
            agent.Behavior is ModerationBehavior.BehaviorName or ReputationBehavior.BehaviorName
            || agent.Tools.Any(tool => tool is ModerationTools.LabelPost or ReputationTools.LabelAccounts));
        var watch = new LabelerWatch(
            labelers.Select(agent => agent.Name),
            (name, cancellation) => store.Read(tables => AgentKeys.FindDid(tables, name), cancellation),
            node.Offers.Require<IFollowedLabelers>());
        await watch.FollowStarted(node.Stopping);
        StartDuty(node, "labeler-watch", watch.FollowStarted, SweepInterval);
    }

    private static AgentRuntime CreateRuntime(
        PartContext node, AutonomySettings settings, AgentStore store, SocialToolRegistry socialTools, ILogger log)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        var keys = node.Own(new AgentKeys(store, new MasterKeys(node.Settings), offers.Require<KeyLedger>()));
        AgentBehavior[] behaviors =
        [
            NetworkHealthBehavior.Start(node),
            ModerationBehavior.Start(node, store),
            new ReputationBehavior(chain, offers.Require<ReputationQueries>(), node.Clock),
        ];
        var factory = new AgentFactory(behaviors, offers.Require<Toolbox>(), socialTools, keys, node.Clock, log);
        return new AgentRuntime(
            node.Cluster.NodeName,
            chain.Genesis.ChainId,
            new AgentRegistry(
                settings.Agents.ConvertAll(agent => factory.Create(agent, new AgentSection(node.Settings, agent.Name))))
            {
                GetScore = offers.Require<ScoreQueries>().GetLatest,
            },
            store,
            keys,
            node.Own(new StopGuard(store, new WorkerBus(node.System, node.Clock), node.Clock)),
            new AgentRegion(node.System),
            node.Clock,
            log,
            node.Stopping);
    }

    private static void StartDuty(PartContext node, string name, Func<CancellationToken, Task> step, TimeSpan interval) =>
        node.StartLoop(Actors.Loops.Loop.Every(interval, name, step));

    private static void StartDuties(PartContext node, AutonomySettings settings, AgentRuntime runtime, LogAnchorer anchorer)
    {
        var cluster = Cluster.Get(node.System);
        StartDuty(node, "agent-stops", _ => runtime.Guard.StorePending(), SweepInterval);
        StartDuty(node, "agent-monitor", new OversightMonitor(runtime, node.Meter).Refresh, SweepInterval);
        StartDuty(node, "agent-coordinator", OnLeader(new AgentCoordinator(runtime).Sweep), SweepInterval);
        StartDuty(node, "agent-log-anchorer", OnLeader(anchorer.AnchorNewEntries), settings.AnchorInterval);
        StartDuty(node, "grant-upkeep", OnLeader(new GrantUpkeep(runtime.Store).Sweep), GrantUpkeep.Interval);

        // Two leaders would only waste work, so these jobs need not wait for the hand-over of a singleton.
        Func<CancellationToken, Task> OnLeader(Func<CancellationToken, Task> job) =>
            cancellation =>
                cluster.State.RoleLeader(NodeRoles.Node) == cluster.SelfAddress ? job(cancellation) : Task.CompletedTask;
    }
}
