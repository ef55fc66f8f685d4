using System.Data.Common;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Chain.Disks;

/// <summary>A part's size at one time.</summary>
/// <param name="UsedBytes">What counts against <paramref name="LimitBytes"/>. A quota counts data, and not its tables.</param>
internal sealed record PartSize(string Name, string Bound, StoragePlace Place, long Bytes, long? LimitBytes = null, long UsedBytes = 0)
{
    public long? RoomBytes => LimitBytes is { } limit ? Math.Max(0, limit - UsedBytes) : null;
}

/// <summary>Measures what the parts of a node store, in its data folder and in the cluster's database.</summary>
internal sealed class StorageMeter(string folder, IReadOnlyList<StoragePart> parts, Holdings holdings)
{
    /// <summary>The name of what fills the disk beside the node. It counts for the forecast.</summary>
    public const string Others = "other programs";

    private const string TableSizes = """
        SELECT relname::text, pg_total_relation_size(oid) FROM pg_class
        WHERE relkind = 'r' AND relnamespace <> 'pg_catalog'::regnamespace AND pg_table_is_visible(oid)
        """;

    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Measures the files. It blocks on the disk.</summary>
    public List<PartSize> MeasureFiles(DriveInfo disk)
    {
        var local = parts.Where(part => part.Paths.Count > 0).ToList();
        List<PartSize> sizes =
        [
            .. local.Select(part => Describe(part, Locate(part), ListPaths(part).Sum(path => FolderSize.Measure(path)))),
            new("other files", "nothing to set: journals trim themselves", StoragePlace.Disk,
                FolderSize.Measure(folder, local.SelectMany(ListPaths).ToHashSet())),
        ];
        var own = sizes.Where(size => size.Place == StoragePlace.Disk).Sum(size => size.Bytes);
        return [.. sizes, new(Others, "", StoragePlace.Disk, Math.Max(0, disk.TotalSize - disk.TotalFreeSpace - own))];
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
                part, StoragePlace.Database, part.SharedTables.Sum(table => tables.GetValueOrDefault(table))));
            var rest = tables.Values.Sum() - sizes.Sum(size => size.Bytes);
            return [.. sizes, new("other tables", "journals trim themselves; pins: storage.quota-pins", StoragePlace.Database, rest)];
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            return null;
        }
    }

    /// <summary>A table that is dropped meanwhile has no size.</summary>
    private static Dictionary<string, long> ReadTableSizes(Sql sql) =>
        sql.Query(TableSizes, row => KeyValuePair.Create(row.GetString(0), row[1] as long? ?? 0)).ToDictionary();

    private static IEnumerable<string> ListPaths(StoragePart part) => part.Paths
        .Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
        .SelectMany(path => new[] { path, $"{path}-wal", $"{path}-shm" });

    /// <summary>.NET names no path's device, but two disks hardly agree in both their size and their free space.</summary>
    private StoragePlace Locate(StoragePart part)
    {
        if (!Directory.Exists(part.Paths[0])) return StoragePlace.Disk;
        var own = new DriveInfo(part.Paths[0]);
        var data = new DriveInfo(folder);
        var isSame = own.TotalSize == data.TotalSize && Math.Abs(own.TotalFreeSpace - data.TotalFreeSpace) < data.TotalSize / 100;
        return isSame ? StoragePlace.Disk : StoragePlace.OtherDisk;
    }

    private PartSize Describe(StoragePart part, StoragePlace place, long bytes)
    {
        var quota = part.Quota ?? holdings.Totals.Find(total => total.Store is not null && total.Store == part.Store)?.Quota;
        if (quota is null) return new PartSize(part.Name, part.Bound, place, bytes, part.MaxBytes, bytes);
        var bound = part.Bound.Length > 0 ? $"{quota.Setting}, {part.Bound}" : quota.Setting;
        return new PartSize(part.Name, bound, place, bytes, quota.Limit, quota.Used);
    }
}
