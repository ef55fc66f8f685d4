using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Disks;
using Vivim.Actors.Health;
using Vivim.Actors.Loops;
using Vivim.Actors.Peers;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Storage.Backups;

namespace Vivim.Actors.Parts;

/// <summary>What the host gives the parts of one node, and what they add to it while they start.</summary>
public sealed class PartContext(TimeProvider clock, ILoggerFactory loggers) : IAsyncDisposable
{
    /// <summary>The <see cref="Part"/> of the host's own work.</summary>
    public const string HostPart = "node";

    private static readonly LoopLimits DutyLimits = new(Timeout: TimeSpan.FromMinutes(10));

    private readonly Stack<IDisposable> owned = new();
    private readonly Stack<IAsyncDisposable> ownedAsync = new();
    private readonly List<WorkerType> workerTypes = [];
    private LoopRuntime? loops;

    /// <summary>All settings; a part reads its own section.</summary>
    public required SettingsReader Settings { get; init; }

    /// <summary>The node's place in its cluster.</summary>
    public required ClusterSettings Cluster { get; init; }

    /// <summary>Where the journals are.</summary>
    public required DatabaseSettings Database { get; init; }

    /// <summary>The connections to PostgreSQL, from <see cref="NodeStage.Stores"/> on. Null with SQLite.</summary>
    public DatabasePools? Pools { get; set; }

    /// <summary>How many of the workers' loops work at the same time.</summary>
    public required int MaxBusyLoops { get; init; }

    /// <summary>Cancelled when the node begins to stop. A part then releases its waiting callers.</summary>
    public required CancellationToken Stopping { get; init; }

    /// <summary>The node's clock.</summary>
    public TimeProvider Clock => clock;

    /// <summary>Creates loggers for code outside actors.</summary>
    public ILoggerFactory Loggers => loggers;

    /// <summary>How parts reach each other, and how the gateway reaches them.</summary>
    public Offers Offers { get; } = new();

    /// <summary>A part registers its probes here.</summary>
    public NodeHealth Health { get; } = new(clock, loggers.CreateLogger<NodeHealth>());

    /// <summary>A part registers its metrics here.</summary>
    public NodeMeter Meter { get; } = new();

    /// <summary>The calls, failures and backlog of all parts.</summary>
    public PartMeters Meters { get; } = new(loggers.CreateLogger<Outage>(), clock);

    /// <summary>The name of the part whose stage is running. The host sets it.</summary>
    public string Part { get; set; } = HostPart;

    /// <summary>A part opens its tables here, in <see cref="NodeStage.Stores"/>.</summary>
    public NodeTables Tables => field ??= new NodeTables(this);

    /// <summary>Exchanges messages with other nodes.</summary>
    public PeerRouter Peers { get; } = new(loggers.CreateLogger<PeerRouter>());

    /// <summary>The data folder, from <see cref="NodeStage.Stores"/> on.</summary>
    public NodeFolder Folder { get => Invariant.Present(field, "the folder is used from the stage Stores on"); set; }

    /// <summary>The room on the data folder's disk, from <see cref="NodeStage.Stores"/> on.</summary>
    public DiskReserve Disk => field ??= new(Folder.FullPath, DiskReserve.ReadMinFreeBytes(Settings));

    /// <summary>A part adds its files by <see cref="NodeStage.Workers"/>. <see cref="Tables"/> adds the tables.</summary>
    public List<StoragePart> StorageParts { get; } = [];

    /// <summary>The actor system, from <see cref="NodeStage.Cluster"/> on.</summary>
    public ActorSystem System { get => Invariant.Present(field, "actors are used from the stage Cluster on"); set; }

    /// <summary>
    /// Paths of the SQLite files that the node watches and scrubs. A part adds its own in <see cref="NodeStage.Stores"/>.
    /// </summary>
    public List<string> Databases { get; } = [];

    /// <summary>Further <see cref="Databases"/>, which must accept a write for the node to count as ready.</summary>
    public List<string> CriticalDatabases { get; } = [];

    /// <summary>A part adds its data, and names what it leaves out, in <see cref="NodeStage.Stores"/>.</summary>
    public BackupPlan Backup { get; } = new();

    /// <summary>
    /// Whether this node runs alone, or has started its cluster, from <see cref="NodeStage.Sync"/> on.
    /// It is the oldest member, so no sharded entity runs anywhere before this node starts the region.
    /// </summary>
    public bool IsFounder { get; set; }

    /// <summary>The types that the parts have added.</summary>
    public IReadOnlyList<WorkerType> WorkerTypes => workerTypes;

    /// <summary>Runs the loops of the parts and of their workers.</summary>
    public LoopRuntime Loops => loops ??= new LoopRuntime(Meters, MaxBusyLoops, clock, Stopping);

    /// <summary>A part adds what it stores for people, in <see cref="NodeStage.Stores"/>.</summary>
    public Holdings Holdings { get; } = new();

    /// <summary>A part adds its own jobs in <see cref="NodeStage.Workers"/>.</summary>
    public List<GcJob> GcJobs { get; } = [];

    /// <summary>
    /// Keeps a resource until the node's actors have stopped, then disposes it, even if startup failed.
    /// Resources are disposed in reverse order.
    /// </summary>
    public T Own<T>(T resource)
        where T : IDisposable
    {
        owned.Push(resource);
        return resource;
    }

    /// <summary>As <see cref="Own"/>, for a resource that takes time to end. These end before all others.</summary>
    public T OwnAsync<T>(T resource)
        where T : IAsyncDisposable
    {
        ownedAsync.Push(resource);
        return resource;
    }

    /// <summary>Adds types of workers, by the stage <see cref="NodeStage.Workers"/>.</summary>
    public void AddWorkers(params IEnumerable<WorkerType> types) =>
        workerTypes.AddRange(types.Select(type => type with { Part = Part }));

    /// <summary>
    /// Adds a worker for each node, and starts its loops now, because the node needs them to catch up. The worker adopts
    /// them when it is hosted, so they must use no state of the worker's instance.
    /// </summary>
    public void StartWorkerEarly(WorkerConfig config, Func<ServiceWorker> create)
    {
        AddWorkers(new WorkerType(config, Partitions: 0, _ => create()));
        var id = new WorkerId(config.WorkerType, Cluster.NodeName).ToString();
        workerTypes[^1].GetLoopHost(Loops, id).Supervise(System, create().Loops, $"early-{config.WorkerType}");
    }

    /// <summary>Starts a loop that belongs to no worker, under an actor of its name.</summary>
    public void StartLoop(Loop loop) => Loops.GetHost(Part, loop.Name, DutyLimits).Supervise(System, [loop], loop.Name);

    /// <summary>Returns the meter of one of the starting part's activities.</summary>
    public ActivityMeter Measure(string activity) => Meters.Get(Part, activity);

    /// <summary>Stops the node when one of these actors terminates.</summary>
    /// <param name="name">Names the watching actor.</param>
    public void DependOn(string name, params IReadOnlyList<IActorRef> actors) =>
        System.ActorOf(Props.Create(() => new EssentialActors(actors)), $"essential-{name}");

    /// <summary>Releases all resources. The host calls this.</summary>
    public async ValueTask DisposeAsync()
    {
        Meter.Dispose();
        if (loops is not null) await loops.DisposeAsync();
        while (ownedAsync.TryPop(out var slow)) await slow.DisposeAsync();
        while (owned.TryPop(out var resource)) resource.Dispose();
    }
}
