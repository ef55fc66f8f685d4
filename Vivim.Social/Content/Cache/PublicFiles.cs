using System.Collections.Concurrent;
using Vivim.Actors.Disks;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Cache;

/// <summary>What the chain says of a file.</summary>
/// <param name="Authors">Some of those whose present posts or profiles have it.</param>
/// <param name="IsRetracted">Whether somebody has deleted or replaced what had it, and has not published it again.</param>
internal sealed record FileUse(IReadOnlyList<Did> Authors, bool IsRetracted)
{
    public static readonly FileUse None = new([], IsRetracted: false);

    /// <summary>A deletion wins, or anybody could keep a deleted picture in all caches by naming it in a post.</summary>
    public bool IsCacheable => Authors.Count > 0 && !IsRetracted;
}

/// <summary>Reads the files of other operators' public posts and profiles through a <see cref="FileCache"/>. Thread-safe.</summary>
internal sealed class PublicFiles(ContentStores stores, OutsiderClient outsiders) : IDisposable
{
    /// <summary>The largest file that the node fetches for a neighbour, which waits for all of it.</summary>
    private const int MaxDelegatedBytes = 32 << 20;

    private const int DelegatedBytesPerSecond = 2 << 20;
    private const int PurgeBatch = 1_000;

    private readonly FileCache cache = new(stores.Folder.Cache, stores.Settings.CacheBytes);

    /// <summary>By file, so that the readers of a new picture share one download.</summary>
    private readonly KeyedLimiter searches = new(perKey: 1, inAll: 64, waitingPerKey: 256);

    private readonly OutsiderShare delegated = new(
        asks: new KeyedLimiter(perKey: 4, inAll: 16, waitingPerKey: 8, waitingInAll: 64),
        reads: new KeyedLimiter(perKey: 1, inAll: 4, waitingPerKey: 4),
        DelegatedBytesPerSecond,
        outsiders.Clock);

    private readonly KeyedLimiter visitors = new(perKey: 8, inAll: 48, waitingPerKey: 128);

    /// <summary>The last failed search for each file, while readers may wait behind it.</summary>
    private readonly ConcurrentDictionary<Cid, long> failedAt = new();
    private Queue<Cid> unpurged = [];

    /// <summary>Looks a file up. The feeds set it when they start.</summary>
    public Func<Cid, CancellationToken, Task<FileUse>> FindUse { get; set; } = (_, _) => Task.FromResult(FileUse.None);

    /// <summary>Measures the writes to the cache, or is null.</summary>
    public ActivityMeter? Writes { get; set; }

    public long CachedBytes => cache.Bytes;

    /// <summary>The copies, for a nearly full disk to drop.</summary>
    public DiskCache DiskCache =>
        new(() => cache.Bytes, (bytes, cancellation) => stores.Disk.Run(() => cache.Free(bytes), cancellation));

    /// <summary>Erases the copies of deleted posts and replaced profiles. No read serves them meanwhile.</summary>
    public Loop PurgeLoop => Loop.Every(TimeSpan.FromSeconds(5), "file-cache", Purge);

    /// <summary>Opens a copy that has all leaves, and asks nobody.</summary>
    public async Task<ContentReader?> OpenWhole(Cid file, CancellationToken cancellation)
    {
        var tree = await stores.Disk.Run(
            () => cache.ReadTree(file) is { } found && cache.IsWhole(found) ? found : null, cancellation);
        if (tree is null || !(await FindUse(file, cancellation)).IsCacheable) return null;
        return new CachedFile(this, tree, authors: null, upstream: null).CreateReader();
    }

    /// <summary>Opens a file of a present post or profile, from the cache or at outsiders.</summary>
    /// <returns>Null if the search has failed.</returns>
    public async Task<ContentReader?> Open(Cid file, FileUse use, FileSearch search, CancellationToken cancellation)
    {
        var askedAt = outsiders.Clock.GetTimestamp();
        using var turn = await searches.Take($"{file}", cancellation) ?? throw RefuseBusy();
        if (failedAt.TryGetValue(file, out var failure) && failure > askedAt) return null;
        var found = await OpenNow(file, use, () => search.FindPublic(use.Authors, mayDelegate: true, cancellation), cancellation);
        if (found is null) failedAt[file] = outsiders.Clock.GetTimestamp();
        return found;
    }

    /// <summary>Waits for an address's turn to open a file, so that one visitor cannot take all searches.</summary>
    public async Task<IDisposable> TakeTurn(string origin, CancellationToken cancellation) =>
        await visitors.Take(origin, cancellation) ?? throw RefuseBusy();

    /// <summary>Copies a file for a neighbour that cannot dial. The request goes no further, so it cannot circle.</summary>
    public async Task FetchFor(PeerId neighbour, Cid file)
    {
        if (!stores.Takedowns.Allows(file)) return;
        using var timeout = new CancellationTokenSource(OutsiderClient.FetchLimit, outsiders.Clock);
        var cancellation = timeout.Token;
        using var asking = await delegated.Asks.Take(neighbour.Value, cancellation);
        if (asking is null || cache.MaxFileBytes == 0 || await FindUse(file, cancellation) is not { IsCacheable: true } use) return;
        await delegated.Pace().WaitAsync(cancellation);
        if (await OpenNow(file, use, () => Search(file, use.Authors, cancellation), cancellation) is not { } reader) return;
        reader.Obey(stores.Takedowns);
        delegated.Charge(reader.Tree.LeafSize(0));
        if (reader.Tree.Size > Math.Min(MaxDelegatedBytes, cache.MaxFileBytes)) return;

        using var reading = await delegated.Reads.Take(neighbour.Value, cancellation);
        for (var leaf = 1; leaf < reader.Tree.Leaves.Count; leaf++)
        {
            await delegated.Pace().WaitAsync(cancellation);
            delegated.Charge((await reader.ReadLeaf(leaf, cancellation)).Length);
        }
    }

    /// <summary>Erases a copy. Blocks the thread.</summary>
    public void Erase(Cid file) => cache.Remove(file);

    /// <summary>Checks the next copies in turn.</summary>
    public async Task Purge(CancellationToken cancellation)
    {
        failedAt.Clear();
        if (unpurged.Count == 0) unpurged = new Queue<Cid>(await stores.Disk.Run(cache.List, cancellation));
        for (var i = 0; i < PurgeBatch && unpurged.TryDequeue(out var file); i++)
        {
            if (!(await FindUse(file, cancellation)).IsCacheable) await stores.Disk.Run(() => cache.Remove(file), cancellation);
        }
    }

    internal Task<ContentReader?> Search(Cid file, IReadOnlyList<Did> authors, CancellationToken cancellation) =>
        new FileSearch(outsiders, file).FindPublic(authors, mayDelegate: false, cancellation);

    internal Task<byte[]?> ReadLeaf(FileTree tree, int leaf, CancellationToken cancellation) =>
        stores.Disk.Run(() => cache.ReadLeaf(tree, leaf), cancellation);

    /// <summary>Keeps a leaf if it can. The reader gets it either way.</summary>
    internal async Task KeepLeaf(FileTree tree, int leaf, byte[] bytes, CancellationToken cancellation)
    {
        try
        {
            await stores.Disk.Run(Keep, cancellation);
            Writes?.Succeed();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Writes?.Fail(e.Message);
        }

        void Keep()
        {
            if (bytes.Length <= stores.Reserve.CacheRoom && stores.Takedowns.Allows(tree.Cid)) cache.Add(tree, leaf, bytes);
        }
    }

    public void Dispose()
    {
        visitors.Dispose();
        delegated.Dispose();
        searches.Dispose();
    }

    private static CallRefusedException RefuseBusy() =>
        ErrorReason.ContentUnavailable.Because("this node is fetching too many files: try again shortly");

    private async Task<ContentReader?> OpenNow(
        Cid file, FileUse use, Func<Task<ContentReader?>> search, CancellationToken cancellation)
    {
        if (use.IsCacheable && await stores.Disk.Run(() => cache.ReadTree(file), cancellation) is { } tree)
        {
            return new CachedFile(this, tree, use.Authors, upstream: null).CreateReader();
        }

        var upstream = await search();
        if (upstream is null || !use.IsCacheable || stores.Settings.CacheBytes == 0) return upstream;
        await KeepLeaf(upstream.Tree, 0, await upstream.ReadLeaf(0, cancellation), cancellation);
        return new CachedFile(this, upstream.Tree, use.Authors, upstream).CreateReader();
    }
}
