using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Akka.Streams;
using Vivim.Actors.Health;
using Vivim.Actors.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Actors.Supervision;
using Vivim.Actors.Telemetry;
using Vivim.Actors.Workers;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Health;
using Vivim.Gateway.Metrics;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>Hosts the parts of one node: starts them stage by stage, and stops them.</summary>
/// <param name="log">Keeps the node's log for operators.</param>
/// <param name="end">Called when the node must end: with the reason, or with null where it has left its cluster in order.</param>
/// <param name="stopping">Cancelled when the node begins to stop.</param>
internal sealed class RunningNode(
    NodeSettings settings,
    IReadOnlyList<INodePart> parts,
    TimeProvider clock,
    ILoggerFactory loggers,
    LogBook log,
    Action<string?> end,
    CancellationToken stopping) : IAsyncDisposable
{
    private readonly PartContext node = new(clock, loggers)
    {
        Settings = settings.Reader,
        Cluster = settings.Cluster,
        Database = settings.Database,
        MaxBusyLoops = settings.MaxBusyLoops,
        Stopping = stopping,
    };

    private readonly NodeData data = new(parts);

    // Null for a node on its own.
    private NodeRegistry? registry;
    private ActorSystem? system;
    private bool isDisposed;

    public PartContext Context => node;

    public Offers Offers => node.Offers;

    public NodeHealth Health => node.Health;

    public MemberReadiness Members { get; } = new(clock);

    public PartMeters Meters => node.Meters;

    /// <summary>Returns when the node serves. A node whose start has failed must be disposed too.</summary>
    /// <exception cref="StartException">The node cannot start.</exception>
    public async Task Start(CancellationToken cancellation)
    {
        foreach (var warning in settings.ListWarnings()) loggers.CreateLogger<NodeSettings>().LogWarning("{Warning}", warning);
        NodeMetrics.WatchProcess(node);
        Health.ListOutages = Meters.ListOutages;
        await using var starting = new StartingParts(node);
        try
        {
            var nodes = await Open(starting, parts, cancellation);
            var journals = WarmUpJournals(cancellation);
            node.Tables.PrepareImport();
            await Join(nodes, cancellation);
            await node.Tables.ImportRestored(cancellation);
            await starting.Run(NodeStage.Sync);
            await journals;
            await starting.Run(NodeStage.Entities);
            await starting.Run(NodeStage.Workers);
            node.System.ActorOf(Props.Create(() => new TuningFile(node.Folder.FullPath, stopping)), "tuning-file");
            Offers.Add(await NodeWorkers.Host(node.System, new WorkerRegistry(settings.Cluster.NodeName, node.WorkerTypes), node.Loops));
            await starting.Run(NodeStage.Serve);
            await BecomeReady();
        }
        catch (Exception e)
        {
            if (StartFailure.Explain(e, settings) is { } refusal) throw refusal;
            throw;
        }
    }

    /// <summary>
    /// Runs some parts through the stage Sync, for a command that needs the node's stores and peers but serves nobody.
    /// </summary>
    /// <exception cref="StartException">A part has failed, or another node of the cluster is running.</exception>
    public async Task RunAlone(IReadOnlyList<INodePart> some, CancellationToken cancellation)
    {
        await using var starting = new StartingParts(node);
        try
        {
            await Open(starting, some, cancellation);
            if (registry is not null && await registry.TryFound(cancellation) is [var other, ..])
            {
                throw new StartException($"the cluster's node at {other} is running: stop all nodes first");
            }

            await ClusterMembership.Join(node.System, settings.Cluster, null, loggers.CreateLogger<RunningNode>(), cancellation);
            await starting.Run(NodeStage.Sync);
        }
        catch (Exception e)
        {
            if (StartFailure.Explain(e, settings) is { } refusal) throw refusal;
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref isDisposed, true)) return;
        await using var resources = node;
        Offers.Withdraw();
        await Health.DisposeAsync();
        if (system is not null) await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    private async Task<ClusterNodes> Open(StartingParts starting, IReadOnlyList<INodePart> some, CancellationToken cancellation)
    {
        foreach (var part in some) await starting.Begin(part, cancellation);
        OpenFolder();
        await CheckDatabase(cancellation);
        data.PrepareFiles(node.Folder, loggers.CreateLogger<NodeData>(), cancellation);
        await starting.Run(NodeStage.Stores);
        await TakeName(cancellation);
        var nodes = StartActorSystem();
        await starting.Run(NodeStage.Cluster);
        return nodes;
    }

    private void OpenFolder()
    {
        ClusterMembership.RequireWhole(settings.Cluster);
        node.Folder = node.Own(NodeFolder.Open(settings.Data, data.Files));
        node.Own(new DamageWatch(settings.Data, data, loggers.CreateLogger<DamageWatch>(), end));
    }

    private async Task CheckDatabase(CancellationToken cancellation)
    {
        if (settings.Database is not DatabaseSettings.PostgreSql database) return;
        node.Pools = Offers.Add(node.Own(await DatabasePools.Connect(database, cancellation)));
        var shared = node.Pools.AtPrimary;
        foreach (var warning in (await DatabaseServer.Require(shared, cancellation)).Warnings())
            loggers.CreateLogger<DatabaseServer>().LogWarning("{Warning}", warning);
        using var gate = data.CreateGate(shared, loggers.CreateLogger<UpgradeGate>());
        await gate.Enter(cancellation);
        // The tables must stay as they are if the node's own files are refused, or are of another chain.
        data.CheckFiles(node.Folder);
        if (!gate.IsPrepared) return;
        if (Offers.Find<GenesisFile>() is { } genesis) await NodeRegistry.RequireChain(node.Pools, genesis, cancellation);
        gate.Migrate(cancellation);
    }

    private async Task TakeName(CancellationToken cancellation)
    {
        if (!settings.Cluster.IsAlone && node.Pools is { } pools)
        {
            var genesis = Offers.Require<NetworkIdentity>().Genesis;
            // Another release may have started since the first check.
            using var gate = data.CreateGate(pools.AtPrimary, loggers.CreateLogger<UpgradeGate>());
            await gate.Enter(cancellation);
            registry = node.OwnAsync(await NodeRegistry.Register(pools, settings.Cluster, genesis, cancellation));
            registry.Log = loggers.CreateLogger<NodeRegistry>();
            Offers.Add(gate.Record(settings.Cluster.Name));
        }
        else if (Offers.Find<NetworkIdentity>() is { } network)
        {
            Offers.Add(ClusterIdentity.ForLoneNode(network.Operator));
        }
    }

    private ClusterNodes StartActorSystem()
    {
        ClusterMembership.RequirePort(settings.Cluster);
        HostLogger.Use(loggers);
        var journals = node.Own(NodeJournals.Open(settings.Database, node.Folder));
        var config = AkkaConfiguration.Of(settings.LogLevel, settings.Cluster, journals, parts)
            .WithFallback(AkkaConfiguration.OfPetabridgeCmd(settings.Pbm));
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        if (node.Pools is not null) setup = NodeJournals.UsePools(setup, node.Pools, parts);
        if (settings.Cluster.Tls is { } pem)
        {
            var tls = RemotingTls.Of(pem, settings.Cluster.Address.Host, clock);
            NodeMetrics.WatchCertificate(node, tls.Expiry);
            setup = setup.And(tls);
        }

        node.System = system = ActorSystem.Create("vivim", setup);

        var (name, tally) = (settings.Cluster.NodeName, new SupervisionTally());
        system.StartSupervision(new SupervisionLog(settings.KeepSupervision), tally, name, clock);
        system.EventStream.Subscribe<NodeFault>(system.ActorOf(Props.Create(() => new FaultBridge(end)), "host-bridge"));
        system.ActorOf(Props.Create(() => new LogKeeper(log, name)), LogKeeper.Name);
        node.DependOn("peers", node.Peers.ConnectMembers(system));
        if (node.Pools is not null) new PrimaryWatch(node, node.Pools).Start();
        if (registry is not null) node.StartLoop(registry.KeepName(end));
        var nodes = new ClusterNodes(system, settings.Cluster, registry);
        NodeMetrics.Watch(node, tally, nodes);

        if (settings.Database is DatabaseSettings.Sqlite)
            node.CriticalDatabases.AddRange(NodeJournals.GroupsOf(parts).Select(SqliteJournal.FileOf).Select(node.Folder.PathOf));
        node.Databases.AddRange(node.CriticalDatabases);
        HeldFile[] files = [.. node.Databases.Select(HeldFile.OfDatabase), new(node.Folder.Lock)];
        _ = Health.Watch(NodeProbes.Disk(node.Folder.FullPath), NodeProbes.Files(system, files));
#if PETABRIDGE_CMD
        // Before the join, so that an operator can inspect a node that is stuck there.
        PetabridgeHost.Start(node.System);
#endif
        return nodes;
    }

    private async Task Join(ClusterNodes nodes, CancellationToken cancellation)
    {
        var before = Health.WaitingFor;
        if (registry is not null)
        {
            Health.WaitingFor = "the node is joining its cluster";
            await ShardRegions.StartReplicator(node.System);
        }

        node.IsFounder = await ClusterMembership.Join(
            node.System, settings.Cluster, registry, loggers.CreateLogger<RunningNode>(), cancellation);
        Health.WaitingFor = before;
        _ = EndWithActors();
        if (registry is not null)
        {
            Members.Start(node);
            node.StartLoop(new DeadMembers(node.System, registry).Loop);
        }

        Offers.Add(nodes);
        Offers.Add<IExpectedNodes>(nodes);
        Offers.Add<IMaterializer>(node.System.Materializer());
        Offers.Add(node.Meter);
    }

    /// <summary>A journal's first use compiles its queries. On a busy machine, shards that moved here would time out meanwhile.</summary>
    private async Task WarmUpJournals(CancellationToken cancellation)
    {
        if (registry is null) return;
        foreach (var group in NodeJournals.GroupsOf(parts)) await NodeJournals.Start(node.System, group, cancellation);
    }

    private async Task BecomeReady()
    {
        await Health.Watch(NodeProbes.Stores(registry is null ? new StoreWrites(node.CriticalDatabases).Prove : registry.ProveWrite));
        Health.WaitingFor = null;
    }

    /// <summary>The actor system ends by itself where the node was asked to leave its cluster, or the cluster goes on without it.</summary>
    private async Task EndWithActors()
    {
        await node.System.WhenTerminated;
        if (Volatile.Read(ref isDisposed)) return;
        var hasLeft = CoordinatedShutdown.Get(node.System).ShutdownReason is CoordinatedShutdown.ClusterLeavingReason;
        end(hasLeft ? null : "the cluster goes on without this node, which was cut off or downed: start it again to join");
    }

    private sealed class FaultBridge : ReceiveActor
    {
        public FaultBridge(Action<string> end) => Receive<NodeFault>(fault => end(fault.Reason));
    }
}
