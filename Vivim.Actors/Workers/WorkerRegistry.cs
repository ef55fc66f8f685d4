using Vivim.Actors.Loops;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>Defines a type of worker.</summary>
/// <param name="Template">The configuration of each worker, except for its id.</param>
/// <param name="Partitions">The number of workers in the cluster, or 0 for one host-bound worker on every node.</param>
/// <param name="Create">Creates the worker instance for one incarnation.</param>
public sealed record WorkerType(WorkerConfig Template, int Partitions, Func<WorkerConfig, ServiceWorker> Create)
{
    public string Name => Template.WorkerType;

    public bool IsHostBound => Partitions == 0;

    /// <summary>Whether its workers may run on any node.</summary>
    public bool IsMovable => !IsHostBound && HomeOf is null;

    /// <summary>The partitions' numbers, which may have gaps. Null numbers them from 0, as a scaled type must.</summary>
    public IReadOnlyList<int>? Numbers { get; init; }

    /// <summary>
    /// Maps a partition to the role of its home, where the worker runs while that member is up. Null if workers may run anywhere.
    /// </summary>
    public Func<int, string>? HomeOf { get; init; }

    /// <summary>
    /// The bounds within which load or an operator sets the number of active partitions. Null if all partitions always run.
    /// </summary>
    public ScaleLimits? Scale { get; init; }

    /// <summary>
    /// Whether the tasks mostly wait for something outside the node. Such a worker needs no turn, which it would keep from the others.
    /// </summary>
    public bool MostlyWaits { get; init; }

    /// <summary>
    /// Whether a proposal may remove all workers of the type. Nothing may depend on them, and they must catch up later.
    /// </summary>
    public bool IsOptional { get; init; }

    /// <summary>The part that has added the type.</summary>
    public string Part { get; init; } = "";

    internal LoopHost GetLoopHost(LoopRuntime runtime, string id) =>
        runtime.GetHost(Part, id, new LoopLimits(Template.Timeout, Template.Priority, Template.MaxCpuPercent));
}

/// <summary>The known worker types. The registry checks that names are unique, and that dependencies exist and can be met.</summary>
public sealed class WorkerRegistry
{
    private readonly Dictionary<string, WorkerType> types;

    /// <param name="host">This node's name, as used by host-bound workers.</param>
    /// <exception cref="WorkerConfigException">A template is invalid.</exception>
    /// <exception cref="DependencyException">Dependencies cannot be met.</exception>
    /// <exception cref="ArgumentException">Two types have the same name.</exception>
    public WorkerRegistry(string host, IReadOnlyList<WorkerType> types)
    {
        Host = host;
        foreach (var type in types)
        {
            type.Template.Validate();
            type.Scale?.Validate();
            if (types.FirstOrDefault(other => type.Name.StartsWith($"{other.Name}-", StringComparison.Ordinal)) is { } shorter)
                throw new WorkerConfigException(nameof(WorkerConfig.WorkerType), type.Name, $"no name that begins with {shorter.Name}-");
            if (type.Scale is { } scale && scale.Most != type.Partitions)
                throw new WorkerConfigException(nameof(WorkerType.Partitions), $"{type.Partitions}", $"{scale.Most}, as it is scaled");
            if (type.Scale is not null && type.Numbers is { } numbers)
                throw new WorkerConfigException(nameof(WorkerType.Numbers), string.Join(", ", numbers), "none, as it is scaled");
        }

        this.types = types.ToDictionary(type => type.Name, StringComparer.Ordinal);
        Order = [.. StartOrder.Of(types.ToDictionary(type => type.Name, type => type.Template.Dependencies, StringComparer.Ordinal))
            .Select(name => this.types[name])];
    }

    public string Host { get; }

    /// <summary>The types, each listed after its dependencies.</summary>
    public IReadOnlyList<WorkerType> Order { get; }

    /// <summary>The ids of all workers of non-scalable types, in the start order of their types.</summary>
    /// <param name="hosts">The names of the nodes that are up.</param>
    public IReadOnlyList<string> Ids(IReadOnlyList<string> hosts) =>
        [.. Order.Where(type => type.Scale is null).SelectMany(type => Ids(type, hosts))];

    /// <summary>The names of the scalable types.</summary>
    public IEnumerable<string> Scalable => Order.Where(type => type.Scale is not null).Select(type => type.Name);

    /// <summary>The bounds of a scalable type, or null if the type is unknown or not scalable.</summary>
    public ScaleLimits? ScaleOf(string type) => types.GetValueOrDefault(type)?.Scale;

    /// <summary>The configuration of the worker with this id, or null if its type or partition does not exist.</summary>
    public WorkerConfig? ConfigOf(string id)
    {
        if (TypeOf(id) is not { } type) return null;
        var exists = type.IsHostBound || NumberOf(type, id) is not null;
        return exists ? type.Template with { WorkerId = id } : null;
    }

    /// <summary>The type of the worker with this id, or null if no type fits.</summary>
    public WorkerType? TypeOf(string id) => Order.FirstOrDefault(type => WorkerId.Parse(id, type.Name).Partition.Length > 0);

    /// <summary>The node to which a worker is bound, or null if it may run anywhere.</summary>
    public string? HostOf(string id) => TypeOf(id) is { IsHostBound: true } type ? WorkerId.Parse(id, type.Name).Partition : null;

    /// <summary>
    /// The role of a worker's home, where the worker runs while that member is up. Empty if the worker may run anywhere.
    /// Null if this node does not know the worker.
    /// </summary>
    /// <param name="hostRole">Maps a node's name to the role that its host-bound workers use.</param>
    public string? HomeOf(string id, Func<string, string> hostRole) =>
        ConfigOf(id) is null && ScaleOf(id) is null ? null
        : HostOf(id) is { } host ? hostRole(host)
        : TypeOf(id) is { HomeOf: { } home } type && NumberOf(type, id) is { } partition ? home(partition) : "";

    /// <summary>Creates a worker instance.</summary>
    public ServiceWorker Create(WorkerConfig config) => types[config.WorkerType].Create(config);

    /// <summary>
    /// The workers that must be running before this worker starts. For a host-bound type, that is the worker on the same node.
    /// For a scalable type, it is the minimum set of workers.
    /// </summary>
    public IReadOnlyList<string> DependenciesOf(WorkerConfig config) =>
        [.. config.Dependencies.SelectMany(name => Ids(types[name], [Host]))];

    /// <summary>The number of a worker's partition, or null if its type has no such partition, or none at all.</summary>
    private static int? NumberOf(WorkerType type, string id)
    {
        var number = WorkerId.Parse(id, type.Name).Number;
        return number is { } given && (type.Numbers?.Contains(given) ?? (given >= 0 && given < type.Partitions)) ? number : null;
    }

    private static IEnumerable<string> Ids(WorkerType type, IReadOnlyList<string> hosts) => type.IsHostBound
        ? hosts.Select(host => new WorkerId(type.Name, host).ToString())
        : (type.Numbers ?? Enumerable.Range(0, type.Scale?.Least ?? type.Partitions))
            .Select(partition => new WorkerId(type.Name, partition).ToString());
}
