using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Vivim.Actors;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Sharding;
using Vivim.Actors.Workers;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Branches;
using Vivim.Chain.Consensus;
using Vivim.Chain.Gossip;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Sync;
using Vivim.Chain.Workers;
using Vivim.Extensions;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Hosting;

/// <summary>What the chain's entities need of their node.</summary>
/// <param name="Validators">The consensus keys, by number.</param>
/// <param name="Heads">Null unless the chain is mined.</param>
internal sealed record EntityNeeds(
    IReadOnlyDictionary<int, SigningKey> Validators,
    ISignerStore Signers,
    IChainReader Reader,
    IActorRef Ledger,
    IActorRef Verifiers,
    PoolRoute Pool,
    KnownHeights Known,
    ForeignValidators Foreign,
    PoolGossip? Gossip,
    Func<TimeSpan> IdleGrowth,
    HeadSignal? Heads = null)
{
    /// <summary>What the node's ledger commits within an interval.</summary>
    public BlockCapacity Capacity { get; init; } = new();

    /// <inheritdoc cref="PoolSettings.Shared"/>
    public SharedValues Shared { get; init; } = new();
}

/// <summary>The sharded entities of the chain, of which each node of a cluster hosts its part, and their keepers.</summary>
internal sealed class ChainEntities(PartContext node, ChainSettings settings, EntityNeeds needs)
{
    /// <summary>The shard region of <see cref="PoolPartition"/>.</summary>
    public const string PoolRegion = "pool";

    /// <summary>The shard region of <see cref="BlockMaker"/>.</summary>
    public const string BlockMakerRegion = "block-makers";

    /// <summary>All shard regions of the chain.</summary>
    public static readonly IReadOnlyList<string> Regions = [PoolRegion, BlockMakerRegion, ValidatorDelivery.Region];

    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(1);

    /// <summary>While validators share a node, as after a cluster's start, losing that node can cost the quorum.</summary>
    private static readonly TimeSpan ValidatorRebalanceInterval = TimeSpan.FromSeconds(1);

    /// <summary>To count costs the pool nothing, so that it is asked again soon; a start waits for it while partitions move.</summary>
    private static readonly TimeSpan CountPatience = TimeSpan.FromSeconds(1);

    private static readonly ShardPerEntity PoolShards = new(message => message is IPoolMessage pool ? pool.Partition.ToString() : null);

    /// <summary>How long the entities may take to answer first.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(120);

    private readonly ActorSystem system = node.System;

    private ClusterSharding Sharding => ClusterSharding.Get(system);

    /// <summary>Reaches the pool where other nodes host it.</summary>
    public async Task ReachPool() => needs.Pool.Region = await Sharding.StartProxyAsync(PoolRegion, NodeRoles.Node, PoolShards);

    /// <summary>Hosts partitions of the pool; returns when all, here and elsewhere, have answered.</summary>
    /// <exception cref="StartException">A partition has not answered.</exception>
    public async Task HostPool(CancellationToken cancellation)
    {
        node.Health.WaitingFor = "the node is still starting its part of the pool";
        var pool = new PoolSettings(needs.Ledger, needs.Verifiers, needs.Reader, settings.PartitionLimits, settings.BatchDelay)
        {
            Announce = needs.Gossip is { } gossip ? gossip.Announce : null,
            Heads = needs.Heads,
            Shared = needs.Shared,
            IsCatchingUp = needs.Known.IsCatchingUp,
        };
        var evenly = ShardAllocationStrategy.LeastShardAllocationStrategy(absoluteLimit: 2, relativeLimit: 0.5);
        var region = await Sharding.StartAsync(
            PoolRegion,
            id => Props.Create(() => new PoolPartition(int.Parse(id), pool)),
            ShardRegions.Settings(system),
            PoolShards,
            new ObservedAllocation(PoolRegion, new AbleAllocation(evenly, KeepsUp), system),
            new LeavePartition());
        var partitions = Enumerable.Range(0, PoolPartitions.Count).ToList();
        try
        {
            await Task.WhenAll(partitions.Select(partition =>
                region.AskPool<PendingCount>(new CountPending(partition), StartLimit, cancellation, CountPatience)));
        }
        catch (AskTimeoutException)
        {
            throw new StartException($"the pool has not started within {StartLimit.TotalSeconds:N0} s: the log above says why");
        }

        Keep("pool-keeper", region, [.. partitions.Select(partition => new WakePartition(partition))]);
        needs.Pool.Region = region;
    }

    /// <summary>Hosts validators, each with its block maker, at home on the node that has their number's role.</summary>
    public async Task HostValidators()
    {
        var keys = needs.Validators.Values.ToDictionary(key => key.PublicKey);
        var roles = needs.Validators.ToDictionary(key => ValidatorEntity.IdOf(key.Value.PublicKey), key => NodeRoles.Home(key.Key));
        var homes = new AbleAllocation(new HomeAllocation(Cluster.Get(system), shard => roles.GetValueOrDefault(shard)), KeepsUp);
        var sharding = ShardRegions.Settings(system);
        sharding = sharding.WithTuningParameters(sharding.TuningParameters.WithRebalanceInterval(ValidatorRebalanceInterval));
        var making = new BlockMakerSettings(needs.Ledger, needs.Pool.Region, settings.ReapDeadline)
        {
            // The rest of the timeout is for storing and sending the block.
            LongestReapDeadline = settings.Timeouts.Propose * 3 / 8,
            StepDeadline = settings.Timeouts.Propose / 8,
            Capacity = needs.Capacity,
            Clock = node.Clock,
            ProposeTimeout = round => settings.Timeouts.Of(Step.Propose, round),
            IsCatchingUp = needs.Known.IsCatchingUp,
        };
        var makers = await Sharding.StartAsync(
            BlockMakerRegion,
            id => Props.Create(() => new BlockMaker(ValidatorEntity.KeyOf(id), making)),
            sharding,
            new ShardPerEntity(message => message is IBlockMakerMessage to ? ValidatorEntity.IdOf(to.Validator) : null),
            new ObservedAllocation(BlockMakerRegion, homes, system),
            PoisonPill.Instance);
        var (own, foreign) = (keys.Keys.ToHashSet(), needs.Foreign);
        var delivery = system.ActorOf(Props.Create(() => new ValidatorDelivery(own, foreign)), "delivery");
        var validating = new ValidatorSettings(needs.Ledger, makers, delivery, needs.Signers, settings.Timeouts, node.Clock)
        {
            SignerCheckHeights = settings.SignerCheckHeights,
            IsCatchingUp = needs.Known.IsCatchingUp,
        };
        var validators = await Sharding.StartAsync(
            ValidatorDelivery.Region,
            id => Props.Create(() => new ValidatorActor(keys[ValidatorEntity.KeyOf(id)], validating))
                .WithDispatcher(ValidatorActor.Dispatcher),
            sharding,
            new ShardPerEntity(message => message is IValidatorMessage to ? ValidatorEntity.IdOf(to.Validator) : null),
            new ObservedAllocation(ValidatorDelivery.Region, homes, system),
            new LeaveNode());
        foreign.Listen(new ValidatorInbox(own, validators).Deliver);
        var hasPeers = !node.Cluster.IsAlone || node.Peers.Outsiders is not null;
        if (hasPeers) system.ActorOf(Props.Create(() => new SpeakerBeat(foreign)), "speaker-beat");
        Keep("validator-keeper", validators, [.. own.Select(key => new WakeValidator(key))]);
        // A node without validators commits what others decide; it is not its fault when they do not.
        Func<bool> needsOthers = () => hasPeers && foreign.AreNeeded;
        Func<bool> isDatabaseAway = () => node.Pools is { HasPrimary: false };
        var watch = Props.Create(() => new StallWatch(settings.StallLimit, needsOthers, needs.IdleGrowth, isDatabaseAway));
        if (keys.Count > 0) system.ActorOf(watch, "stall-watch");
    }

    /// <summary>A worker for each entity. Partitions are numbered from 0, validators from 1 as their keys and homes are.</summary>
    public IEnumerable<WorkerType> WorkerTypes()
    {
        var (configs, keys) = (settings.ChainWorkers, needs.Validators);
        var partition = Worker(PoolRegion, "pool partition", number => $"{number}", PoolPartition.GetPersistenceId);
        yield return new WorkerType(configs.Pool, PoolPartitions.Count, partition);
        if (keys.Count == 0) yield break;
        var maker = configs.BlockMaker with { Dependencies = [ChainWorker.Pool] };
        yield return AtHome(maker, BlockMakerRegion, "block maker", BlockMaker.GetPersistenceId);
        var validator = configs.Validator with { Dependencies = [ChainWorker.BlockMaker] };
        yield return AtHome(validator, ValidatorDelivery.Region, "validator", ValidatorActor.GetPersistenceId);

        WorkerType AtHome(WorkerConfig config, string region, string kind, Func<PublicKey, string> persistenceIdOf)
        {
            var create = Worker(
                region, kind, number => ValidatorEntity.IdOf(keys[number].PublicKey), number => persistenceIdOf(keys[number].PublicKey));
            return new(config, keys.Count, create) { Numbers = [.. keys.Keys], HomeOf = NodeRoles.Home };
        }
    }

    /// <summary>Makes the node's lifetime and health depend on its entities. Returns when each probe has answered once.</summary>
    public Task Watch()
    {
        node.DependOn("regions", [.. Regions.Select(Sharding.ShardRegion)]);
        return node.Health.Watch(
            new PoolProbe(needs.Pool.Region, node.Clock).Probe,
            EntityProbe.For(system, BlockMakerRegion, "block maker"),
            EntityProbe.For(system, ValidatorDelivery.Region, "validator"));
    }

    private Func<WorkerConfig, ServiceWorker> Worker(
        string region, string kind, Func<int, string> entityOf, Func<int, string> persistenceIdOf) => config =>
    {
        var number = WorkerId.Parse(config.WorkerId, config.WorkerType).Number
            ?? throw new BrokenInvariantException("the worker of an entity has a number");
        var id = entityOf(number);
        return new ChainWorker(() => new ChainEntity(ShardRegions.WhileRunning(system, region), id, $"{kind} {number}")
        {
            DescribeLoop = () => RestartPauses.Of(system).DescribeLoop(persistenceIdOf(number)),
        });
    };

    private void Keep(string name, IActorRef region, IReadOnlyList<object> wake) =>
        system.ActorOf(Props.Create(() => new EntityKeeper(region, wake, KeepInterval)), name);

    /// <summary>Only a node that has about the chain of the others gets entities, or keeps them.</summary>
    private bool KeepsUp(Address address) =>
        needs.Known.KeepsUp(address.HasLocalScope || address == Cluster.Get(system).SelfAddress ? null : new PeerId(address.ToString()));
}
