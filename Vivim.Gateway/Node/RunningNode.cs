using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Routing;
using Akka.Streams;
using Microsoft.Data.Sqlite;
using Npgsql;
using Vivim.Actors.Supervision;
using Vivim.Actors.Workers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Chain.StateSync;
using Vivim.Chain.Sync;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Health;
using Vivim.Gateway.Metrics;
using Vivim.Gateway.Workers;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>
/// A node that is up: its actor system, stores and chain. The composition root: everything is made and wired here.
/// </summary>
internal sealed class RunningNode : IAsyncDisposable
{
    private const int SqliteReadOnly = 8;
    private const int SqliteInputOutput = 10;
    private const int SqliteFull = 13;
    private const int SqliteCannotOpen = 14;

    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(10);

    private readonly NodeSettings settings;
    private readonly TimeProvider clock;
    private readonly Network network;
    private readonly ISignerStore signers;
    private readonly NodeRegistry? ownName;
    private readonly NodeActors actors;
    private readonly List<IDisposable> owned;
    private readonly WorkerRegistry workerTypes;
    private readonly IReadOnlyList<string> storeFiles;
    private volatile IActorRef pool;
    private volatile NodeWorkers? workers;

    private RunningNode(NodeSettings settings, TimeProvider clock, Network network, ISignerStore signers, NodeRegistry? ownName, NodeActors actors, IActorRef pool, NodeBackups? backups, WorkerRegistry workerTypes, IChainReader chain, IChainReader scanned, IReadOnlyList<string> storeFiles, NodeHealth health, List<IDisposable> owned)
    {
        this.settings = settings;
        this.clock = clock;
        this.network = network;
        this.signers = signers;
        this.ownName = ownName;
        this.actors = actors;
        this.pool = pool;
        this.workerTypes = workerTypes;
        this.storeFiles = storeFiles;
        this.owned = owned;
        Chain = chain;
        Health = health;
        Queries = new NodeQueries(chain, scanned, actors.Heights, actors.Known, actors.Waits, new PoolLookup(find => Pool.AskPool<TransactionsFound>(find, PoolLimit, CancellationToken.None)), clock);
        Backups = backups;
        Supervision = new SupervisionFeed(System);
        Accepted = new AcceptedTransactions(clock);
        Streams = System.Materializer();
    }

    public ActorSystem System => actors.System;

    /// <summary>Its data folder.</summary>
    public string Data => settings.Data;

    /// <summary>Whether it is a cluster of one that no other node can join.</summary>
    public bool IsAlone => settings.Cluster.IsAlone;

    public GenesisFile Genesis => network.Genesis;

    /// <summary>The did:key of the network's operator key, who may administer it.</summary>
    public Did Operator => network.Operator;

    /// <summary>The node's <see cref="LedgerActor"/>.</summary>
    public IActorRef Ledger => actors.Ledger;

    /// <summary>The node's <see cref="SyncActor"/>.</summary>
    public IActorRef Sync => actors.Sync;

    /// <summary>The node's <see cref="StateSyncActor"/>.</summary>
    public IActorRef StateSync => actors.StateSync;

    /// <summary>The shard region of <see cref="PoolPartition"/>.</summary>
    public IActorRef Pool => pool;

    /// <summary>The service workers.</summary>
    /// <exception cref="Grpc.Core.RpcException">NOT_READY: this node does not host any yet.</exception>
    public NodeWorkers Workers => workers ?? throw Rpc.RpcErrors.NotReady();

    public IChainReader Chain { get; }

    /// <summary>What callers ask of the chain, with a bound for each caller and in all.</summary>
    public NodeQueries Queries { get; }

    /// <summary>The node's backups; null where none are made.</summary>
    public NodeBackups? Backups { get; }

    public HeightSignal Heights => actors.Heights;

    /// <summary>How long the other nodes' chains are.</summary>
    public KnownHeights Known => actors.Known;

    /// <summary>Whether the node can do what a ready one promises.</summary>
    public NodeHealth Health { get; }

    /// <summary>The supervision logs of all nodes of the cluster.</summary>
    public SupervisionFeed Supervision { get; }

    /// <summary>How many supervision events this node has recorded.</summary>
    public SupervisionTally SupervisionTally => actors.Supervision;

    /// <summary>The transactions that this node has taken and that wait for their commit.</summary>
    public AcceptedTransactions Accepted { get; }

    /// <summary>Runs the node's streams: one for all, since each has an actor that lives as long as the system.</summary>
    public IMaterializer Streams { get; }

    /// <summary>Opens the data folder and joins the cluster; returns when the chain can be read and other nodes' pool be reached.</summary>
    /// <exception cref="StartException">The node cannot start.</exception>
    /// <param name="connectPeers">Makes the actor that carries messages to other operators' nodes; null for a node that knows only those of its cluster.</param>
    public static async Task<RunningNode> Start(NodeSettings settings, TimeProvider clock, ILoggerFactory loggers, Action<string> onFault, CancellationToken cancellation, Func<ActorSystem, IActorRef>? connectPeers = null)
    {
        var opened = new List<IDisposable>();
        NodeRegistry? name = null;
        ActorSystem? system = null;
        var health = new NodeHealth(clock, loggers.CreateLogger<NodeHealth>());
        ClusterMembership.RequireWhole(settings.Cluster);
        try
        {
            var folder = Own(NodeFolder.Open(settings.Data));
            Own(new DamageWatch(settings.Data, loggers.CreateLogger<DamageWatch>(), onFault));
            var stores = Own(NodeDatabase.Open(settings.Database, folder));
            var shared = Own(ReadNetwork(settings, stores, folder, clock, loggers));
            SettingsRules.Check(settings, shared.Genesis.Parameters, $"the interval of empty blocks in {Path.GetFullPath(settings.Network)}/genesis");
            var chainStore = Own(new SqliteChainStore(folder.ChainDatabase));
            var stateStore = Own(new SqliteStateStore(folder.StateDatabase));
            var ledger = new NodeLedger(shared.Genesis, chainStore, stateStore, Ed25519Scheme.Instance, settings.HistoryMemory);
            if (ledger.Tip.Height > 0 && !folder.IsRestored) stores.RequireJournals();
            var reader = Own(new SqliteChainReader(folder.ChainDatabase));
            var scanned = Own(new SqliteChainReader(folder.ChainDatabase));
            if (!settings.Cluster.IsAlone) name = await NodeRegistry.Register((DatabaseSettings.PostgreSql)settings.Database, settings.Cluster, shared.Genesis, onFault, cancellation);

            HostLogger.Use(loggers);
            system = CreateSystem(settings, stores, clock);
            var started = StartActors(system, shared.Genesis, ledger, reader, folder, settings, clock, onFault, connectPeers);
            _ = health.Watch(Probes(settings, shared.Genesis, folder, started, clock));
            await ClusterMembership.Join(system, settings.Cluster, name, cancellation);
            started.StateSync.Tell(new BeginStateSync());
            var backups = settings.Backup is { } backup ? new NodeBackups(backup, BackupSource.Of(settings, folder), settings.Cluster.NodeName, shared, started.Ledger, clock) : null;
            var types = NodeWorkers.RegistryOf(settings, Databases(settings, folder), system, started.StateSync, shared.Validators, backups);
            return new RunningNode(settings, clock, shared, stores.Signers, name, started, await NodeEntities.ReachPool(system), backups, types, reader, scanned, folder.StoresOf(settings.Database), health, opened);
        }
        catch (Exception e)
        {
            await health.DisposeAsync();
            if (system is not null) await system.Terminate();
            if (name is not null) await name.DisposeAsync();
            Dispose(opened);
            if (Refusal(e, settings) is { } refusal) throw refusal;
            throw;
        }

        T Own<T>(T resource)
            where T : IDisposable
        {
            opened.Add(resource);
            return resource;
        }
    }

    /// <summary>
    /// Hosts the chain's entities as soon as this node's chain has come up to the others': they decide by its state. Returns when transactions can
    /// be taken.
    /// </summary>
    /// <exception cref="StartException">The pool does not start.</exception>
    public async Task Serve(CancellationToken cancellation)
    {
        await new CatchUp(System, Sync, StateSync, actors.HasPeers).Wait(missing => Health.WaitingFor = missing, cancellation);
        Health.WaitingFor = "the node has caught up and starts its part of the pool";
        try
        {
            pool = await NodeEntities.HostPool(System, new PoolSettings(Ledger, actors.Verifiers, Chain, settings.PartitionLimits, settings.BatchDelay), KeepsUp, cancellation);
        }
        catch (AskTimeoutException)
        {
            throw new StartException($"the pool has not started within {NodeEntities.StartLimit.TotalSeconds:N0} s: the log above says why");
        }

        await NodeEntities.HostValidators(System, network.Validators, signers, Ledger, pool, actors.Peers, KeepsUp, settings, clock);
        workers = await NodeWorkers.Host(System, workerTypes, clock);
        string[] regions = [NodeEntities.PoolRegion, NodeEntities.BlockMakerRegion, ValidatorDelivery.Region];
        List<IActorRef> hosts = [.. regions.Select(ClusterSharding.Get(System).ShardRegion)];
        System.ActorOf(Props.Create(() => new EssentialActors(hosts)), "essential-regions");
        await Health.Watch(
            new PoolProbe(pool, clock).Probe,
            NodeProbes.Stores(ownName is null ? new StoreWrites(storeFiles).Prove : ownName.ProveWrite),
            NodeProbes.Entities(System, NodeEntities.BlockMakerRegion, "block maker"),
            NodeProbes.Entities(System, ValidatorDelivery.Region, "validator"));
        Health.WaitingFor = null;
#if PETABRIDGE_CMD
        PetabridgeHost.Start(System);
#endif
    }

    /// <summary>The node stops: whoever waits for a height or a transaction, or will, is told to come again.</summary>
    public void EndWaits()
    {
        actors.Heights.Close(Rpc.RpcErrors.NotReady());
        actors.Waits.Close(Rpc.RpcErrors.NotReady());
    }

    /// <summary>The names of the cluster's nodes by their addresses; none for a node on its own.</summary>
    public async Task<IReadOnlyDictionary<Address, string>> NodeNames(CancellationToken cancellation)
    {
        var self = Akka.Cluster.Cluster.Get(System).SelfAddress;
        if (ownName is null) return new Dictionary<Address, string> { [self] = settings.Cluster.NodeName };
        var names = await ownName.Names(cancellation);
        return names.ToDictionary(node => self.WithHost(node.Address.Host).WithPort(node.Address.Port), node => node.Name);
    }

    public async ValueTask DisposeAsync()
    {
        await Health.DisposeAsync();
        await CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        if (ownName is not null) await ownName.DisposeAsync();
        Dispose(owned);
    }

    /// <summary>The SQLite files that a node writes.</summary>
    private static List<string> Databases(NodeSettings settings, NodeFolder folder) =>
        [folder.ChainDatabase, folder.StateDatabase, .. folder.StoresOf(settings.Database)];

    /// <summary>What the node needs from its start on; what it hosts comes later.</summary>
    private static Probe[] Probes(NodeSettings settings, GenesisFile genesis, NodeFolder folder, NodeActors actors, TimeProvider clock)
    {
        HeldFile[] files = [.. Databases(settings, folder).Select(HeldFile.OfDatabase), new(folder.Lock)];
        return
        [
            NodeProbes.Ledger(actors.Ledger),
            NodeProbes.Disk(folder.FullPath),
            NodeProbes.Files(actors.System, files),
            new ChainProbe(actors.Sync, actors.StateSync, actors.Heights, TimeSpan.FromMilliseconds(genesis.Parameters.EmptyBlockIntervalMs), clock).Probe,
        ];
    }

    /// <summary>Whether the node at this address has about the chain that the others have.</summary>
    private bool KeepsUp(Address address) =>
        actors.Known.KeepsUp(address.HasLocalScope || address == Akka.Cluster.Cluster.Get(System).SelfAddress ? null : new PeerId(address.ToString()));

    private static Network ReadNetwork(NodeSettings settings, NodeDatabase stores, NodeFolder folder, TimeProvider clock, ILoggerFactory loggers)
    {
        var files = new NetworkFolder(settings.Network);
        if (settings.Cluster.IsAlone && !files.HasGenesis)
        {
            if (File.Exists(folder.ChainDatabase)) throw new StartException($"{folder.ChainDatabase} is there but the genesis {files.GenesisFilePath} is not: put it back, or start in an empty data folder");
            SettingsRules.Check(settings, settings.Genesis.Parameters, "vivim.genesis.empty-block-interval");
            files.Create(settings.Genesis, stores.Signers, clock);
        }

        // Where the rows are in a database of their own, restoring a node's files does not touch them, and they must be there.
        if (folder.IsRestored && settings.Database is DatabaseSettings.Sqlite)
        {
            var restored = files.Read(settings.Genesis, isRestored: true).OnlyWithRows(stores.Signers, out var silent);
            var log = loggers.CreateLogger<RunningNode>();
            foreach (var key in silent) log.LogWarning("the validator {Validator} has no signer row in {Place} and does not sign: what it signed after the backup nobody knows; replace its key", key, stores.SignerPlace);
            if (restored.Validators.Count == 0) log.LogWarning("this node was restored and signs nothing: it serves the chain and follows others");
            return restored;
        }

        var read = files.Read(settings.Genesis);
        read.RequireSignerRows(stores.Signers, stores.SignerPlace);
        return read;
    }

    private static ActorSystem CreateSystem(NodeSettings settings, NodeDatabase stores, TimeProvider clock)
    {
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(AkkaConfiguration.Of(settings.LogLevel, settings.Cluster, stores)));
        return ActorSystem.Create("vivim", settings.Cluster.Tls is { } tls ? setup.And(RemotingTls.Of(tls, clock)) : setup);
    }

    private static NodeActors StartActors(ActorSystem system, GenesisFile genesis, NodeLedger ledger, IChainReader reader, NodeFolder folder, NodeSettings settings, TimeProvider clock, Action<string> onFault, Func<ActorSystem, IActorRef>? connectPeers)
    {
        var log = new SupervisionLog(settings.KeepSupervision);
        var tally = new SupervisionTally();
        system.StartSupervision(log, tally, settings.Cluster.NodeName, clock);
        var heights = new HeightSignal();
        heights.Advance(ledger.Tip.Height);
        var known = new KnownHeights(heights, clock);
        var waits = new TransactionWaits();
        system.ActorOf(Props.Create(() => new HostBridge(committed => Tell(committed, waits, heights), onFault)), "host-bridge");
        system.ActorOf(Props.Create(() => new ClockWatch(clock)), "clock-watch");
        var verified = new VerifiedSignatures();
        var hasPeers = !settings.Cluster.IsAlone || connectPeers is not null;
        var snapshotEvery = hasPeers ? settings.StateSync.Every : 0;
        var ledgerActor = system.ActorOf(Props.Create(() => new LedgerActor(ledger, verified, settings.KeepBlocks, snapshotEvery)).WithDispatcher(LedgerActor.Dispatcher), "ledger");
        var verifierRouter = system.ActorOf(Props.Create(() => new SignatureVerifier(genesis.ChainId, verified)).WithDispatcher(SignatureVerifier.Dispatcher).WithRouter(new RoundRobinPool(Environment.ProcessorCount).WithSupervisorStrategy(new ObservedStrategy())), "verifiers");
        var peerActor = connectPeers?.Invoke(system) ?? system.ActorOf(Props.Create(() => new ClusterPeers()), "peers");
        var stateSyncSettings = settings.StateSync.Of(genesis, folder, hasPeers);
        var stateSync = system.ActorOf(Props.Create(() => new StateSyncActor(stateSyncSettings, ledgerActor, reader, peerActor, clock)).WithDispatcher(SignatureVerifier.Dispatcher), "state-sync");
        var sync = system.ActorOf(Props.Create(() => new SyncActor(ledgerActor, reader, peerActor, stateSync, known)), SyncActor.Name);
        system.ActorOf(Props.Create(() => new EssentialActors(new[] { ledgerActor, verifierRouter, peerActor, stateSync, sync })), "essential-actors");
        return new NodeActors(system, tally, heights, known, waits, ledgerActor, verifierRouter, peerActor, sync, stateSync, connectPeers is not null);
    }

    /// <summary>The receipts first: who is woken by the height finds them told.</summary>
    private static void Tell(BlockCommitted committed, TransactionWaits waits, HeightSignal heights)
    {
        waits.OnCommitted(committed.Receipts);
        heights.Advance(committed.Tip.Height);
    }

    /// <summary>What an operator is told of a start that failed; null where it is no operator's business.</summary>
    internal static StartException? Refusal(Exception failure, NodeSettings settings) => DataDamage.Of(failure) is { } damage ? new StartException(DamageWatch.Describe(damage)) : failure switch
    {
        LedgerMismatchException or InvalidDataException or RulesVersionUnknownException or UnauthorizedAccessException => new StartException(failure.Message),
        SqliteException { SqliteErrorCode: SqliteReadOnly or SqliteInputOutput or SqliteFull or SqliteCannotOpen } => new StartException(
            $"a database in {Path.GetFullPath(settings.Data)} cannot be used: {failure.Message.TrimEnd('.')}: see that the disk has room and that the node may write there"),
        SqliteException or MalformedException => new StartException($"a database in {Path.GetFullPath(settings.Data)} is damaged: {failure.Message.TrimEnd('.')}: put the folder back from a copy"),
        NpgsqlException e => DatabaseRefusal.Of(settings.Database, e),
        IOException => new StartException(failure.Message),
        _ => null,
    };

    private static void Dispose(List<IDisposable> resources)
    {
        foreach (var resource in Enumerable.Reverse(resources)) resource.Dispose();
        resources.Clear();
    }

    /// <summary>What runs from the start on, before the node hosts anything.</summary>
    private sealed record NodeActors(ActorSystem System, SupervisionTally Supervision, HeightSignal Heights, KnownHeights Known, TransactionWaits Waits, IActorRef Ledger, IActorRef Verifiers, IActorRef Peers, IActorRef Sync, IActorRef StateSync, bool HasPeers);
}
