using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Archive;
using Vivim.Agents.Auditing;
using Vivim.Agents.Catalog;
using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Events;
using Vivim.Agents.Exchanges;
using Vivim.Agents.Extending;
using Vivim.Agents.Loop;
using Vivim.Agents.Memory;
using Vivim.Agents.Oversight;
using Vivim.Agents.Persistence;
using Vivim.Agents.Presence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Social.Moderation.Review;

namespace Vivim.Agents.Wiring;

/// <summary>Builds what runs a node's agents: their runtime, their shard region, their duties and their controls.</summary>
internal sealed class AgentWiring
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AutostartInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProfileInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ErasureInterval = TimeSpan.FromMinutes(1);

    private readonly PartContext node;
    private readonly AgentsSettings settings;
    private readonly IChain chain;
    private readonly AiAccess ai;
    private readonly Duties duties;
    private readonly ProfilePublisher profiles;
    private readonly DefinitionWatch definitions;

    public AgentWiring(
        PartContext node,
        AgentsSettings settings,
        AgentStore store,
        IChain chain,
        ScoreQueries scores,
        SocialAccess social,
        AiAccess ai,
        Repertoire repertoire)
    {
        this.node = node;
        this.settings = settings;
        this.chain = chain;
        this.ai = ai;
        duties = new Duties(node);
        Runtime = CreateRuntime(store, new AgentRegistry([]) { GetScore = scores.GetLatest, LacksExtension = LacksExtension });
        SocialTools = new SocialToolRegistry(
            chain, social.Reader, social.Files, social.Cards, social.Messenger, social.FriendRequests, store);
        profiles = new ProfilePublisher(chain, social.Files, social.Messaging, store, Runtime.Keys, node.Clock, node.Stopping);

        var notes = new AgentNotes(ai.Requests);
        var inboxes = new Inboxes(social.Reader, store, node.Clock);
        var exchanges = new ExchangeGuard(chain, social.Reader, social.Posts, store);
        var tools = new AgentSocialTools(SocialTools, chain, profiles, exchanges, inboxes, node.Clock);
        var events = new EventAccess(inboxes, social.Messages, store, node.Clock);
        var factory = new AgentFactory(repertoire, ai.Tools, tools, notes, events, Runtime.Keys, node.Clock, Runtime.Log);
        definitions = new DefinitionWatch(Runtime, settings.Definitions, factory, ai.Models.Budgets);
        node.Offers.Add(new AccountServices(Runtime, tools, settings.Definitions.Read(settings.Definitions.Open("extension", []))));
        Reasoner = new Reasoner(Runtime, ai.Models, new BriefingLoader(store, notes));
    }

    public AgentRuntime Runtime { get; }

    public SocialToolRegistry SocialTools { get; }

    public Reasoner Reasoner { get; }

    /// <summary>Loads the definitions and follows their changes. It also adds the jobs that workers do for the agents.</summary>
    public async Task Load(LabelerRoster labelers, CancellationToken cancellation)
    {
        await definitions.Load(cancellation);
        duties.StartOnEveryNode("agent-definitions", SweepInterval, definitions.Refresh);
        duties.StartOnEveryNode("labeler-watch", SweepInterval, token => labelers.Follow(Runtime.Registry.Definitions, token));
        ai.Keys.ResealHooks.Add(Runtime.Keys.Reseal);
        node.GcJobs.Add(new GcJob(settings.Archive.Schedule, new LogArchiver(Runtime, chain, settings.Archive).Run));
    }

    /// <summary>Starts the region and the duties, and then offers what operators call.</summary>
    /// <param name="createDelegate">Creates the actor of a grant's delegate, which lives in the agents' region too.</param>
    public async Task Start(Func<string, Props> createDelegate, CancellationToken cancellation)
    {
        var anchorer = new LogAnchorer(Runtime, chain);
        await anchorer.DetectRestore(cancellation);
        await Autostart(cancellation);
        await definitions.Refresh(cancellation);
        await Runtime.Region.Start(name => AgentDefinition.IsDelegate(name)
            ? createDelegate(name)
            : Props.Create(() => new AutonomousAgent(name, Runtime, Reasoner)));
        StartDuties(anchorer);
        OfferControls();
    }

    private AgentRuntime CreateRuntime(AgentStore store, AgentRegistry registry) => new(
        node.Cluster.NodeName,
        chain.Genesis.ChainId,
        chain.Blocks,
        registry,
        store,
        node.Own(new AgentKeys(store, new MasterKeys(node.Settings), ai.Ledger)),
        node.Own(new StopGuard(store, new WorkerBus(node.System, node.Clock), node.Clock)),
        new AgentRegion(node.System, registry),
        node.Clock,
        node.Loggers.CreateLogger<AgentRuntime>(),
        node.Stopping);

    private bool LacksExtension()
    {
        var cluster = Cluster.Get(node.System);
        return cluster.State.Members.SelectMany(member => member.Roles).Except(cluster.SelfRoles).Any(NodeRoles.IsExtension);
    }

    /// <summary>It waits for the end of an upgrade, because any node may host the agent, and must know its restrictions.</summary>
    private Task Autostart(CancellationToken cancellation) => MemberVersions.AreMixed(node.System)
        ? Task.CompletedTask
        : new Autostarter(Runtime).Apply(isPublic: PublicUrl.Read(node.Settings) is not null, cancellation);

    private void StartDuties(LogAnchorer anchorer)
    {
        duties.StartForKnownAgents("agent-autostart", AutostartInterval, Autostart);
        duties.StartOnEveryNode("agent-stops", SweepInterval, _ => Runtime.Guard.StorePending());
        duties.StartOnEveryNode("agent-monitor", SweepInterval, new OversightMonitor(Runtime, node.Meter).Refresh);
        duties.StartForKnownAgents("agent-coordinator", SweepInterval, new AgentCoordinator(Runtime).Sweep);
        duties.StartOnLeader("agent-log-anchorer", settings.AnchorInterval, anchorer.AnchorNewEntries);
        duties.StartOnLeader("agent-private-texts", ErasureInterval, Runtime.Store.EraseExpired);
        duties.StartForKnownAgents("agent-profiles", ProfileInterval, token => profiles.CatchUp(Runtime.Registry.Definitions, token));
    }

    private void OfferControls()
    {
        var offers = node.Offers;
        var describer = new AgentDescriber(Runtime, Reasoner, profiles);
        offers.Add<IEmergencyStop>(offers.Add(new AgentControl(Runtime, definitions, describer)));
        offers.Add(new AgentDefinitions(Runtime, definitions, describer));
        offers.Add<IDecisionReview>(offers.Add(new DecisionReview(Runtime)));
        offers.Add(new TaskAssignments(Runtime));
        offers.Add(new AgentAuditor(Runtime, chain, ai.Keys, settings.AnchorInterval));
        offers.Add(new ArchiveReader(Runtime.Store));
    }
}
