using Vivim.Actors.Messaging;
using Vivim.Protocol;

namespace Vivim.Actors.Supervision;

/// <summary>Derives from an actor's path which entity it is, and whether its starts and stops are worth recording.</summary>
[Deterministic]
public static class SupervisedPath
{
    private const string Sharding = "/system/sharding/";

    private static readonly string[] ErrandPrefixes =
    [
        "/user/StreamSupervisor-", $"/user/{WorkerBus.RequestName}", $"/user/{WorkerBus.InboxName}",
    ];

    /// <summary>The parts of /system/sharding/TYPE/SHARD/ENTITY.</summary>
    private const int TypePart = 3, EntityPart = 5;

    /// <summary>
    /// Whether to record an actor's start and stop. True for the node's actors under /user, for shards and for their entities.
    /// Stream stages, bus requests and the replicator's temporary actors start and stop with every call or write.
    /// An inbox starts and stops with its worker, which is already recorded. For these actors, only failures are recorded.
    /// </summary>
    public static bool IsLasting(string path) =>
        path.StartsWith("/user/", StringComparison.Ordinal) ? !IsErrand(path)
        : path.StartsWith(Sharding, StringComparison.Ordinal)
            && !Sharded(path).Region.EndsWith("replicator", StringComparison.OrdinalIgnoreCase);

    private static bool IsErrand(string path) =>
        ErrandPrefixes.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The type of the shard region and the entity, each empty if the path has none.</summary>
    public static (string Region, string Entity) Sharded(string path)
    {
        if (!path.StartsWith(Sharding, StringComparison.Ordinal)) return ("", "");
        var parts = path.Split('/');
        return (parts[TypePart], parts.Length > EntityPart ? Uri.UnescapeDataString(parts[EntityPart]) : "");
    }
}
