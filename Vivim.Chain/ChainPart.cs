using System.Runtime.CompilerServices;
using Akka.Actor;
using Vivim.Actors.Disks;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Disks;
using Vivim.Chain.Hosting;
using Vivim.Chain.Queries;
using Vivim.Chain.Risks;
using Vivim.Chain.Stores;
using Vivim.Chain.Workers;
using Vivim.Storage.Postgres;

namespace Vivim.Chain;

/// <summary>
/// The chain as a part of a node: ledger, synchronisation, pool, validators and their workers. It offers <see cref="IChain"/>,
/// <see cref="IValidatorKeys"/>, <see cref="IRisks"/>, <see cref="INodeStorage"/> and <see cref="IEvidenceRelay"/>.
/// </summary>
public sealed class ChainPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("chain")
    {
        Serializer = (typeof(ChainSerializer), ChainSerializer.Forms),
        Journals = ChainStores.Journals,
        Files =
        [
            ChainFiles.Blocks, ChainFiles.State, ChainFiles.Signer, ChainFiles.Branches, .. ChainFiles.Journals,
            .. BackupHost.Journals.Select(journal => journal.File),
        ],
        SharedSchemas = [PostgresSignerStore.Schema],
        Regions = ChainEntities.Regions,
        // What may block does so on threads of its own.
        ActorSettings = $$"""
            vivim-dispatchers {
              ledger { type = Dispatcher, executor = "{{OwnThreads.Name}}", threads = 1, throughput = 100 }
              consensus { type = Dispatcher, executor = "{{OwnThreads.Name}}", threads = 2, throughput = 10 }
              verification { type = Dispatcher, executor = "{{OwnThreads.Name}}", threads = 2, throughput = 1 }
              branches { type = Dispatcher, executor = "{{OwnThreads.Name}}", threads = 1, throughput = 100 }
              miner { type = Dispatcher, executor = "{{OwnThreads.Name}}", threads = 1, throughput = 100 }
            }
            """,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        ChainSettings.From(settings);
        DiskReserve.ReadMinFreeBytes(settings);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ChainSettings.From(node.Settings);
        ChainStores.OfferGenesis(node, settings);

        yield return NodeStage.Stores;
        var stores = ChainStores.Open(node, settings, isRecovery: false, cancellation);
        stores.OfferIdentity(node);

        yield return NodeStage.Cluster;
        var actors = new ChainActors(node, settings, stores);
        var backups = BackupHost.Create(node, settings, stores, actors);
        // Before the node joins: one that is stuck there must still report its chain.
        ChainMetrics.Watch(node, actors, backups);

        yield return NodeStage.Sync;
        BackupHost.OpenLog(node, stores, backups);
        var entities = new ChainEntities(node, settings, new EntityNeeds(
            stores.Network.Proposers, stores.Signers, stores.Reader, actors.Ledger, actors.Verifiers, actors.Pool, actors.Known,
            actors.Foreign, actors.Gossip, () => actors.IdleGrowth, actors.Mining?.Heads)
        {
            Capacity = actors.Capacity,
            Shared = stores.Ledger.Shared,
        });
        node.StartWorkerEarly(settings.StateSync.Config, () => new StateSyncWorker(actors.StateSync, () => actors.Tip));
        await entities.ReachPool();
        var chain = node.Offers.Add<IChain>(new OfferedChain(node, stores, actors));
        var keys = node.Offers.Add<IValidatorKeys>(new OfferedValidatorKeys(stores.Network.Validators, new(settings.Network)));
        node.Offers.Add<IEvidenceRelay>(new EvidenceRelay(node.System, actors.Mining is null ? keys.All : []));
        node.Offers.Add<IRisks>(new NodeRisks(
            backups,
            new BlockingOperators(keys.All, actors.Foreign.ListSpeakers),
            () => actors.Mining is null ? actors.Tip.Validators : null,
            settings.Network));
        await new CatchUp(node.System, actors, hasPeers: node.Peers.Outsiders is not null)
            .Wait(missing => node.Health.WaitingFor = missing, cancellation);

        yield return NodeStage.Entities;
        await entities.HostPool(cancellation);
        actors.Gossip?.Listen(chain.Submissions);
        await entities.HostValidators();
        actors.Signers.Serve(node.System, [.. stores.Network.Proposers.Values.Select(key => key.PublicKey)]);
        actors.Mining?.Start(actors.Pool, chain.Submissions);

        yield return NodeStage.Workers;
        ChainStorage.Declare(node, settings, actors.StateSync);
        var disk = DiskWatch.Create(node);
        var lowBytes = Math.Max(GcWorker.LowDisk, node.Disk.CacheThreshold);
        node.AddWorkers(new WorkerType(
            settings.Gc.Config,
            0,
            _ => new GcWorker(node.Databases, settings.Gc, node.GcJobs) { Watch = disk, LowBytes = lowBytes }));
        node.Offers.Add<INodeStorage>(new NodeStorage(node.Folder.FullPath, lowBytes, node.Databases, backups));
        node.AddWorkers(entities.WorkerTypes());
        if (backups is not null) BackupHost.Start(node, backups);

        yield return NodeStage.Serve;
        foreach (var loop in disk.Loops) node.StartLoop(loop);
        node.Offers.Add<IClusterStorage>(new ClusterStorage(node, disk));
        await entities.Watch();
    }
}
