using System.Data;
using System.Data.Common;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Chain.Disks;

/// <summary>A part's size at one time.</summary>
/// <param name="UsedBytes">What counts against <paramref name="LimitBytes"/>. A quota counts data, and not its tables.</param>
internal sealed record PartSize(
    string Name, string Bound, StorageLocation Location, long Bytes, long? LimitBytes = null, long UsedBytes = 0)
{
    /// <summary>The disk that its growth fills. Null for a cache, and for what lies where the node keeps no reserve.</summary>
    public DiskReserve? Fills { get; init; }

    public long? RoomBytes => LimitBytes is { } limit ? Math.Max(0, limit - UsedBytes) : null;
}

/// <summary>Measures what the parts of a node store, in its data folder and in the cluster's database.</summary>
internal sealed class StorageMeter(DiskReserve disk, IReadOnlyList<StoragePart> parts, Holdings holdings)
{
    /// <summary>The name of what fills the disk beside the node. It counts for the forecast.</summary>
    public const string Others = "other programs";

    private const string TableSizes = """
        SELECT relname::text AS name, pg_total_relation_size(oid) AS bytes FROM pg_class
        WHERE relkind = 'r' AND relnamespace <> 'pg_catalog'::regnamespace AND pg_table_is_visible(oid)
        """;

    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Measures the files. It blocks on the disk.</summary>
    public List<PartSize> MeasureFiles()
    {
        var local = parts.Where(part => part.Paths.Count > 0).ToList();
        var rest = FolderSize.Measure(disk.Folder, local.SelectMany(ListPaths).ToHashSet());
        List<PartSize> sizes =
        [
            .. local.Select(Measure),
            new("other files", "nothing to set: journals trim themselves", StorageLocation.Disk, rest) { Fills = disk },
        ];
        var own = sizes.Where(size => size.Location == StorageLocation.Disk).Sum(size => size.Bytes);
        var drive = new DriveInfo(disk.Folder);
        var foreign = Math.Max(0, drive.TotalSize - drive.TotalFreeSpace - own);
        return [.. sizes, new(Others, "", StorageLocation.Disk, foreign) { Fills = disk }];
    }

    /// <summary>Measures the tables of a cluster. Returns null if the database does not answer.</summary>
    public async Task<List<PartSize>?> MeasureTables(CancellationToken cancellation)
    {
        var shared = parts.Where(part => part.SharedTables.Count > 0).ToList();
        if (shared.Find(part => part.Store is not null)?.Store is not { } store) return [];
        try
        {
            var tables = await store.Read(ReadTableSizes, cancellation).WaitAsync(DatabaseTimeout, cancellation);
            var sizes = shared.ConvertAll(part => Describe(
                part, StorageLocation.Database, part.SharedTables.Sum(table => tables.GetValueOrDefault(table))));
            var rest = tables.Values.Sum() - sizes.Sum(size => size.Bytes);
            const string bound = "journals trim themselves; pins: storage.quota-bytes";
            return [.. sizes, new("other tables", bound, StorageLocation.Database, rest)];
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            return null;
        }
    }

    /// <summary>A table that is dropped meanwhile has no size.</summary>
    private static Dictionary<string, long> ReadTableSizes(Sql sql) =>
        sql.Query(TableSizes, row => KeyValuePair.Create(row.GetString("name"), row["bytes"] as long? ?? 0)).ToDictionary();

    private static IEnumerable<string> ListPaths(StoragePart part) => part.Paths
        .Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
        .SelectMany(path => new[] { path, $"{path}-wal", $"{path}-shm" });

    private static IEnumerable<string> ListOwnPaths(StoragePart part) => part.OwnsEntry is not { } owns
        ? ListPaths(part)
        : part.Paths.SelectMany(FolderSize.ListEntries).Where(path => owns(Path.GetFileName(path)));

    private PartSize Measure(StoragePart part)
    {
        var holder = disk.Others.Prepend(disk).FirstOrDefault(one => one.Holds(part.Paths[0]));
        var location = holder == disk ? StorageLocation.Disk : StorageLocation.OtherDisk;
        var size = Describe(part, location, ListOwnPaths(part).Sum(path => FolderSize.Measure(path)));
        return size with { Fills = part.IsCache ? null : holder };
    }

    private PartSize Describe(StoragePart part, StorageLocation location, long bytes)
    {
        var quota = part.Quota ?? holdings.Totals.Find(total => total.Store is not null && total.Store == part.Store)?.Quota;
        if (quota is null) return new PartSize(part.Name, part.Bound, location, bytes, part.MaxBytes, bytes);
        var bound = part.Bound.Length > 0 ? $"{quota.Setting}, {part.Bound}" : quota.Setting;
        return new PartSize(part.Name, bound, location, bytes, quota.Limit, quota.Used);
    }
}
