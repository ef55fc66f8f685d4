using Vivim.Protocol.Errors;

namespace Vivim.Actors.Disks;

/// <summary>Files that the node can fetch or compute again.</summary>
public sealed class DiskCache(Func<long> measure, Func<long, CancellationToken, Task> drop)
{
    /// <summary>Returns their bytes. It may block on the disk.</summary>
    public long Measure() => measure();

    /// <summary>Deletes at least so many bytes, or all.</summary>
    public Task Drop(long bytes, CancellationToken cancellation) => drop(bytes, cancellation);
}

/// <summary>
/// Keeps the last free bytes of a disk for the chain. As the disk fills, caches go first, and then what people store is
/// refused. Thread-safe.
/// </summary>
/// <param name="readFree">Returns the free bytes of a folder's disk. Null asks the operating system.</param>
public sealed class DiskReserve(string folder, long minFreeBytes, Func<string, long>? readFree = null)
{
    /// <summary>The setting that holds <see cref="MinFreeBytes"/>.</summary>
    public const string Setting = "storage.min-free-bytes";

    /// <summary>Caches leave this much more free, so that they are gone well before the first upload is refused.</summary>
    private const long MaxCacheMargin = 512 << 20;

    /// <summary>A folder on the disk.</summary>
    public string Folder => folder;

    /// <summary>The bytes that only the chain may use.</summary>
    public long MinFreeBytes => minFreeBytes;

    /// <summary>The caches, in the order in which they go. Parts add theirs while the node starts.</summary>
    public List<DiskCache> Caches { get; init; } = [];

    /// <summary>The free bytes of the disk.</summary>
    public long FreeBytes => readFree?.Invoke(folder) ?? new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>The bytes that people may still store.</summary>
    public long SpareBytes => Math.Max(0, FreeBytes - minFreeBytes);

    /// <summary>The bytes that caches may still take. Negative if they must give some back.</summary>
    public long CacheRoom => FreeBytes - minFreeBytes - Math.Min(minFreeBytes, MaxCacheMargin);

    /// <summary>Returns the reserve of a subfolder, which an operator may have mounted from another disk.</summary>
    public DiskReserve ForFolder(string other) => new(other, minFreeBytes, readFree) { Caches = Caches };

    /// <summary>Checks that people may store so many more bytes.</summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public void RequireRoom(long bytes)
    {
        if (bytes <= SpareBytes) return;
        throw ErrorReason.DiskFull.Because(
            $"the node's disk has no room for {bytes} more bytes: use another node, or ask the operator to look at 'vivim storage'");
    }

    /// <summary>As <see cref="RequireRoom"/>, but first drops caches if that makes the room.</summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public async Task MakeRoom(long bytes, CancellationToken cancellation)
    {
        var missing = bytes + minFreeBytes - FreeBytes;
        if (missing <= 0) return;
        if (missing <= Caches.Sum(cache => cache.Measure()))
        {
            await DropCaches(() => bytes + minFreeBytes - FreeBytes, cancellation);
        }

        RequireRoom(bytes);
    }

    /// <summary>Drops as much of the caches as lies beyond their room.</summary>
    /// <returns>The bytes that were dropped.</returns>
    public Task<long> TrimCaches(CancellationToken cancellation) => DropCaches(() => -CacheRoom, cancellation);

    private async Task<long> DropCaches(Func<long> measureMissing, CancellationToken cancellation)
    {
        long dropped = 0;
        foreach (var cache in Caches)
        {
            var missing = measureMissing();
            if (missing <= 0) break;
            var before = cache.Measure();
            if (before == 0) continue;
            await cache.Drop(missing, cancellation);
            dropped += Math.Max(0, before - cache.Measure());
        }

        return dropped;
    }
}
