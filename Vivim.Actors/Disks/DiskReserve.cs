using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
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
/// Keeps the last free bytes of a disk for the chain. As the disk fills, caches go first, then files are refused, and
/// only then messages and texts. Thread-safe.
/// </summary>
/// <param name="readFree">Returns the free bytes of a folder's disk. Null asks the operating system.</param>
public sealed class DiskReserve(string folder, long minFreeBytes, Func<string, long>? readFree = null)
{
    /// <summary>Caches leave this much more free, so that they are gone well before the first upload is refused.</summary>
    private const long MaxCacheMargin = 512 << 20;

    /// <summary>Files leave this much more free: room for about a million messages.</summary>
    private const long MaxFileMargin = 1 << 30;

    /// <summary>A post's text is a file too, and is never larger.</summary>
    private const long SmallChangeBytes = 64 << 10;

    /// <summary>A folder on the disk.</summary>
    public string Folder => folder;

    /// <summary>The bytes that only the chain may use.</summary>
    public long MinFreeBytes => minFreeBytes;

    /// <summary>The caches, in the order in which they go. Parts add theirs while the node starts.</summary>
    public List<DiskCache> Caches { get; } = [];

    /// <summary>The reserves of subfolders on other disks. Parts add them by <see cref="ForFolder"/>.</summary>
    public List<DiskReserve> Others { get; } = [];

    /// <summary>With fewer free bytes, files are refused, except small ones.</summary>
    public long FileThreshold => minFreeBytes + Math.Min(2 * minFreeBytes, MaxFileMargin);

    /// <summary>With fewer free bytes, the caches give way.</summary>
    public long CacheThreshold => FileThreshold + Math.Min(minFreeBytes, MaxCacheMargin);

    /// <summary>The free bytes of the disk.</summary>
    public long FreeBytes => readFree?.Invoke(folder) ?? new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>The bytes that people may still store.</summary>
    public long SpareBytes => Math.Max(0, FreeBytes - minFreeBytes);

    /// <summary>The bytes that large files may still take.</summary>
    public long FileRoom => Math.Max(0, FreeBytes - FileThreshold);

    /// <summary>The size of the largest file that fits.</summary>
    public long LargestFile => Math.Max(FileRoom, Math.Min(SpareBytes, SmallChangeBytes));

    /// <summary>The bytes that caches may still take. Negative if they must give some back.</summary>
    public long CacheRoom => FreeBytes - CacheThreshold;

    /// <summary>Reads the setting for <see cref="MinFreeBytes"/>.</summary>
    public static long ReadMinFreeBytes(SettingsReader settings) =>
        settings.Bytes("storage.min-free-bytes", 0, TotalQuota.MaxBytes);

    /// <summary>Returns the reserve of a subfolder, which an operator may have mounted from another disk.</summary>
    public DiskReserve ForFolder(string other)
    {
        if (Holds(other)) return this;
        Others.Add(new DiskReserve(other, minFreeBytes, readFree));
        return Others[^1];
    }

    /// <summary>Whether a folder lies on this disk. A file or a missing folder is taken to.</summary>
    public bool Holds(string path)
    {
        if (!Directory.Exists(path)) return true;

        // .NET names no path's device, but two disks hardly agree in both their size and their free space.
        var own = new DriveInfo(folder);
        var other = new DriveInfo(path);
        return own.TotalSize == other.TotalSize && Math.Abs(own.TotalFreeSpace - other.TotalFreeSpace) < own.TotalSize / 100;
    }

    /// <summary>Checks that people may store so many more bytes.</summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public void RequireRoom(long bytes)
    {
        if (bytes > SpareBytes) throw Refuse(bytes);
    }

    /// <summary>Checks that so many more bytes of a file may be stored.</summary>
    /// <param name="size">The bytes of the whole file.</param>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public void RequireRoomForFile(long size, long bytes)
    {
        if (bytes > FreeBytes - GetThreshold(size)) throw Refuse(bytes);
    }

    /// <summary>
    /// As <see cref="RequireRoom"/>, but a small change may use half of the reserve. A device must send its last edits
    /// before it can compact its logs, and to delete a text is such an edit.
    /// </summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public void RequireRoomForChange(long bytes)
    {
        if (bytes > SmallChangeBytes || bytes > FreeBytes - (minFreeBytes / 2)) RequireRoom(bytes);
    }

    /// <summary>Checks that a whole file may be stored, but first drops caches if that makes the room.</summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public async Task MakeRoom(long bytes, CancellationToken cancellation)
    {
        var missing = bytes + GetThreshold(bytes) - FreeBytes;
        if (missing <= 0) return;
        if (missing <= Caches.Sum(cache => cache.Measure()))
        {
            await DropCaches(() => bytes + GetThreshold(bytes) - FreeBytes, cancellation);
        }

        RequireRoomForFile(bytes, bytes);
    }

    /// <summary>Drops as much of the caches as lies beyond their room.</summary>
    /// <returns>The bytes that were dropped.</returns>
    public Task<long> TrimCaches(CancellationToken cancellation) => DropCaches(() => -CacheRoom, cancellation);

    private static CallRefusedException Refuse(long bytes) => ErrorReason.DiskFull.Because(
        $"the node's disk has no room for {bytes} more bytes: use another node, or ask the operator to look at 'vivim storage'");

    private long GetThreshold(long fileSize) => fileSize > SmallChangeBytes ? FileThreshold : minFreeBytes;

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
