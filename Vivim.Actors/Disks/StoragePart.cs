using Vivim.Actors.Residents;
using Vivim.Actors.Stores;

namespace Vivim.Actors.Disks;

/// <summary>Something that a node stores, as <c>vivim storage</c> shows it.</summary>
public sealed class StoragePart(string name, string bound)
{
    /// <summary>Its name in lower case, for people and as a metric's label.</summary>
    public string Name => name;

    /// <summary>What keeps it from growing, for people.</summary>
    public string Bound => bound;

    /// <summary>Its files and folders. A SQLite file's log counts too.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    /// <summary>Selects its own entries, by name, in folders that it shares with others. Null takes all.</summary>
    public Func<string, bool>? OwnsEntry { get; init; }

    /// <summary>Whether it gives way when the disk fills, so that its growth never fills it.</summary>
    public bool IsCache { get; init; }

    /// <summary>Its tables in the cluster's PostgreSQL, if it lies there instead.</summary>
    public IReadOnlyList<string> SharedTables { get; init; } = [];

    /// <summary>The store of its tables, if it has any.</summary>
    public TableStore? Store { get; init; }

    /// <summary>The size at which it stops growing by itself, as a cache does.</summary>
    public long? MaxBytes { get; init; }

    /// <summary>The total at which it refuses writes.</summary>
    public TotalQuota? Quota { get; init; }
}
