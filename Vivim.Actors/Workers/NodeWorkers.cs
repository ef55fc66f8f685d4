using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Loops;
using Vivim.Actors.Messaging;
using Vivim.Actors.Sharding;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>The service workers: the types that this version knows, and the workers that this node hosts.</summary>
public sealed class NodeWorkers
{
    private const string RegionName = "workers";

    /// <summary>The interval between wake messages, and so the pause before a worker's stopped actor restarts.</summary>
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ScaleAnswerLimit = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PlaceLimit = TimeSpan.FromSeconds(2);

    private readonly ActorSystem system;

    /// <summary>By worker, the role of the node that it should run on.</summary>
    private readonly ConcurrentDictionary<string, string> places;

    private NodeWorkers(
        ActorSystem system, WorkerRegistry registry, WorkerBus bus, IActorRef region, ConcurrentDictionary<string, string> places)
    {
        this.system = system;
        this.places = places;
        Bus = bus;
        Registry = registry;
        Region = region;
    }

    public WorkerRegistry Registry { get; }

    /// <summary>The bus on which the workers and the node exchange messages.</summary>
    public WorkerBus Bus { get; }

    /// <summary>Reaches every worker of the cluster.</summary>
    public IActorRef Region { get; }

    /// <summary>Returns the ids of all workers that should exist. Omits a scalable type if its scaling actor does not answer.</summary>
    public async Task<IReadOnlyList<string>> Ids(CancellationToken cancellationToken)
    {
        var scaled = await Task.WhenAll(Registry.Scalable.Select(async type =>
        {
            try
            {
                return (await Region.Ask<ScaleReport>(new ReadScale(type), ScaleAnswerLimit, cancellationToken)).Workers(type);
            }
            catch (AskTimeoutException)
            {
                return [];
            }
        }));
        return [.. Registry.Ids(Hosts()).Union(ListByRole(Cluster.Get(system))), .. scaled.SelectMany(ids => ids)];
    }

    /// <summary>Runs a call on a worker anywhere in the cluster, and returns its answer.</summary>
    /// <param name="cancellation">Passed on to the job. If that still answers, the answer is returned.</param>
    /// <exception cref="WorkerRequestException">No worker has taken the call, or it has ended without an answer.</exception>
    public Task<ReadOnlyMemory<byte>> Call(
        CallWorker call, Func<ReadOnlyMemory<byte>, Task>? onOutput, CancellationToken cancellation) =>
        WorkerCalls.Run(system, Region, call, onOutput, cancellation);

    /// <summary>
    /// Has a movable worker run on a node while that is up. Tell every node, because any may be the one that places
    /// workers. Each forgets it when it restarts.
    /// </summary>
    /// <param name="node">Empty for the worker's usual place.</param>
    public void Place(string worker, string node)
    {
        if (node.Length == 0) places.TryRemove(worker, out _);
        else if (Registry.TypeOf(worker) is { IsMovable: true }) places[worker] = NodeRoles.Host(node);
    }

    /// <summary>Starts hosting workers.</summary>
    public static async Task<NodeWorkers> Host(ActorSystem system, WorkerRegistry registry, LoopRuntime loops)
    {
        var clock = loops.Clock;
        var turns = new WorkerTurns(Math.Max(1, Environment.ProcessorCount - 1));
        var bus = new WorkerBus(system, clock);
        var settings = new WorkerSettings(
            registry, turns, loops, bus, () => ShardRegions.WhileRunning(system, RegionName), clock, Random.Shared.NextDouble);
        var wanted = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var region = await ClusterSharding.Get(system).StartAsync(
            RegionName,
            id => PropsOf(id, settings),
            ClusterShardingSettings.Create(system).WithRole(NodeRoles.Node),
            new ShardPerEntity(message => message is IWorkerMessage worker ? worker.Worker : null),
            CreateAllocation(Cluster.Get(system), registry, wanted),
            new LeaveWorker());
        // Only this node wakes the workers bound to it. A scalable type wakes its own workers.
        var ids = registry.Ids([registry.Host]);
        var wake = ids.Concat(registry.Scalable).Select(object (id) => new WakeWorker(id)).ToList();
        system.ActorOf(Props.Create(() => new EntityKeeper(region, wake, KeepInterval)), "worker-keeper");
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "workers-placed", () => Placed(region, ids));
        return new NodeWorkers(system, registry, bus, region, wanted);
    }

    /// <summary>Lists the workers that only some members can run. This node need not know their types.</summary>
    private static IEnumerable<string> ListByRole(Cluster cluster) =>
        NodeRoles.WorkersIn(cluster.State.Members.SelectMany(member => member.Roles)).Order(StringComparer.Ordinal);

    private static HomeAllocation CreateAllocation(
        Cluster cluster, WorkerRegistry registry, ConcurrentDictionary<string, string> wanted)
    {
        return new HomeAllocation(cluster, FindHome)
        {
            IsBound = id => registry.HostOf(id) is not null,
            NeededRoles = id => NeedsRole(id) ? [NodeRoles.Worker(id)] : [],
        };

        string? FindHome(string id) =>
            wanted.GetValueOrDefault(id) ?? registry.HomeOf(id, NodeRoles.Host) ?? (NeedsRole(id) ? "" : null);

        bool NeedsRole(string id) => cluster.State.Members.Any(member => member.HasRole(NodeRoles.Worker(id)));
    }

    /// <summary>
    /// Waits briefly for every worker to answer.
    /// This lets the first wake messages reach their shards if the node stops right after starting.
    /// </summary>
    private static async Task<Done> Placed(IActorRef region, IReadOnlyList<string> ids)
    {
        await Task.WhenAll(ids.Select(async id =>
        {
            try
            {
                await region.Ask<WorkerReport>(new ReadWorker(id), PlaceLimit);
            }
            catch (AskTimeoutException)
            {
                // The worker's node may be gone.
            }
        }));
        return Done.Instance;
    }

    private static Props PropsOf(string id, WorkerSettings settings)
    {
        if (settings.Registry.ScaleOf(id) is not null) return Props.Create(() => new WorkerScale(id, settings));
        var absence = settings.Registry.HostOf(id) is { } host && host != settings.Registry.Host
            ? $"{id} is bound to the node {host}, which is not there"
            : settings.Registry.TypeOf(id) is null ? $"{id} belongs to an extension that no ready node has" : null;
        return absence is null ? Props.Create(() => new WorkerActor(id, settings)) : Props.Create(() => new AwayWorker(absence));
    }

    /// <summary>The names of the nodes that are up.</summary>
    private List<string> Hosts() => Cluster.Get(system).State.Members
        .Where(member => member.Status == MemberStatus.Up)
        .SelectMany(member => NodeRoles.HostsIn(member.Roles))
        .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
}
