using System.Collections.Concurrent;
using System.Threading.Channels;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Workers;

/// <summary>A file that has a pin and too few replicas.</summary>
/// <param name="Since">When this node first noticed. A restart forgets that.</param>
/// <param name="Detail">How many replicas there are, who was asked, and why a copy has failed.</param>
/// <param name="Pass">The last pass over all pins that saw it.</param>
internal sealed record MissingFile(DateTimeOffset Since, string Detail, long Pass);

/// <summary>Copies to this node the files that <see cref="Placement"/> gives it, and repairs its damaged copies.</summary>
internal sealed class Replication(ContentStores stores, ContentSources sources) : IDisposable
{
    /// <summary>One run looks at 10,000 files. The next run continues after them.</summary>
    private const int PagesPerRun = 100;

    private const int MaxMissing = 10_000, MaxNotices = 1_024;

    private readonly ConcurrentDictionary<Cid, MissingFile> missing = new();
    private readonly Channel<Cid> notices =
        Channel.CreateBounded<Cid>(new BoundedChannelOptions(MaxNotices) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly SemaphoreSlim copying = new(1);

    /// <summary>Each part file has one user at a time. The key is the file's path.</summary>
    private readonly KeyedLimiter partFiles = KeyedLimiter.CreateOnePerKey();

    /// <summary>The key is the caller's address.</summary>
    private readonly KeyedLimiter imports = new(perKey: 2, inAll: 16, waitingPerKey: 16, waitingInAll: 256);

    /// <summary>
    /// The part files that this process has checked. A stuck copy is retried in every pass, and must not be read each time.
    /// </summary>
    private readonly ConcurrentDictionary<string, bool> resumed = new(StringComparer.Ordinal);
    private Cid? cursor;
    private long pass;

    /// <summary>At most 10,000 of the files that had too few replicas at the last look.</summary>
    public IReadOnlyDictionary<Cid, MissingFile> Missing => missing;

    /// <summary>The files that other nodes have announced. A notice that gets lost only delays the copy until the next pass.</summary>
    public ChannelReader<Cid> Notices => notices.Reader;

    private string Self => sources.Local.Name;

    public void Notice(Cid file) => notices.Writer.TryWrite(file);

    /// <summary>Looks at the next pins. One run at a time.</summary>
    /// <returns>How many files it has looked at, and how many it has copied.</returns>
    public async Task<(int Seen, int Copied)> Run(CancellationToken cancellation)
    {
        var (seen, copied) = (0, 0);
        for (var i = 0; i < PagesPerRun; i++)
        {
            var page = await stores.Claims(claims => claims.Wanted(cursor, ContentMessage.MaxFiles), cancellation);
            (seen, copied) = (seen + page.Count, copied + await Replicate(page, cancellation));
            cursor = page.Count < ContentMessage.MaxFiles ? null : page[^1].Cid;
            if (cursor is not null) continue;
            foreach (var (file, _) in missing.Where(entry => entry.Value.Pass < pass)) missing.TryRemove(file, out _);
            pass++;
            break;
        }

        return (seen, copied);
    }

    /// <summary>Looks at one announced file.</summary>
    public async Task Run(Cid file, CancellationToken cancellation)
    {
        if (await stores.Claims(claims => claims.WantedSize(file), cancellation) is { } size) await Replicate([(file, size)], cancellation);
    }

    /// <summary>
    /// Copies a file from outsiders for a new pin. The caller waits for this copy, so a slow outsider delays no replica of other files.
    /// </summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE or DISK_FULL.</exception>
    public async Task Import(ContentCaller caller, ContentReader reader, CancellationToken cancellation)
    {
        var file = reader.Tree.Cid;
        using var turn = await imports.Take(caller.Origin, cancellation)
            ?? throw ErrorReason.ContentUnavailable.Because("this node copies too many files from other operators now");
        using var partFile = await partFiles.Take(PathOf(file), cancellation);
        if (!await IsWhole(file, cancellation)) await Copy(reader, cancellation);
    }

    /// <summary>
    /// Copies a member's new upload, whose caller waits for that. So it does not queue behind the copies of other files.
    /// </summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE, FILE_TAKEN_DOWN or DISK_FULL.</exception>
    public async Task Hold(Cid file, IContentSource holder, CancellationToken cancellation)
    {
        using var partFile = await partFiles.Take(PathOf(file), cancellation);
        if (!await IsWhole(file, cancellation)) await Copy(await sources.OpenAt(holder, file, cancellation), cancellation);
    }

    /// <summary>Deletes the interrupted copies of files that no longer lack a replica. Does nothing while a copy is under way.</summary>
    /// <returns>The bytes freed.</returns>
    public async Task<long> SweepCopies(CancellationToken cancellation)
    {
        if (!await copying.WaitAsync(TimeSpan.Zero, cancellation)) return 0;
        try
        {
            var freed = 0L;
            foreach (var path in await stores.Disk.Run(() => PartFile.In(stores.Folder.Copies).ToList(), cancellation))
            {
                using var partFile = partFiles.TryTake(path);
                if (partFile is null) continue;
                var isNeeded = Cid.TryParse(Path.GetFileName(path), out var file)
                    && await stores.Claims(claims => claims.WantedSize(file), cancellation) is not null
                    && (await sources.Survey([file], keep: false, cancellation)).Replicas(file).Count < stores.Settings.Replicas;
                if (!isNeeded) freed += await stores.Disk.Run(() => PartFile.Delete(path), cancellation);
            }

            return freed;
        }
        finally
        {
            copying.Release();
        }
    }

    public void Dispose()
    {
        imports.Dispose();
        partFiles.Dispose();
        copying.Dispose();
    }

    private async Task<int> Replicate(List<(Cid Cid, long Size)> files, CancellationToken cancellation)
    {
        files = files.FindAll(file => stores.Takedowns.Allows(file.Cid));
        if (files.Count == 0) return 0;
        var (survey, copied) = (await sources.Survey(files.ConvertAll(file => file.Cid), keep: false, cancellation), 0);
        foreach (var (file, size) in files)
        {
            var (replicas, failure) = (survey.Replicas(file), "");
            var additions = Placement.Additions(file, replicas, survey.WithRoom(size), stores.Settings.Replicas);
            var hasOtherHolder = survey.Holders(file).Exists(holder => holder.Name != Self);
            // A copy that has begun needs less room than the whole file, so the ranking may leave this node out.
            var hasBegun = replicas.Count < stores.Settings.Replicas && !replicas.Contains(Self) && File.Exists(PathOf(file));
            try
            {
                if (hasOtherHolder && (survey.Of(Self, file) == Holding.Damaged || hasBegun || additions.Contains(Self)))
                {
                    await Copy(file, cancellation);
                    replicas.Add(Self);
                    copied++;
                }
            }
            catch (Exception e) when (e is CallRefusedException or IOException)
            {
                failure = $"; {e.Message}";
            }

            Note(file, replicas.Count, $"asked: {survey.Asked}{failure}");
        }

        return copied;
    }

    private void Note(Cid file, int replicas, string detail)
    {
        var known = missing.GetValueOrDefault(file);
        if (replicas >= stores.Settings.Replicas) missing.TryRemove(file, out _);
        else if (known is not null || missing.Count < MaxMissing)
            missing[file] = new(known?.Since ?? stores.Clock.GetUtcNow(), $"{replicas} of {stores.Settings.Replicas}, {detail}", pass);
    }

    private async Task Copy(Cid file, CancellationToken cancellation)
    {
        await copying.WaitAsync(cancellation);
        try
        {
            using var partFile = partFiles.TryTake(PathOf(file))
                ?? throw new IOException("another copy of the file is under way");
            if (!await IsWhole(file, cancellation)) await Copy(await sources.Open(file, Reach.Cluster, cancellation), cancellation);
        }
        finally
        {
            copying.Release();
        }
    }

    /// <summary>A copy that was interrupted continues with the leaves that its part file lacks.</summary>
    private async Task Copy(ContentReader reader, CancellationToken cancellation)
    {
        var path = PathOf(reader.Tree.Cid);
        foreach (var gone in resumed.Keys.Where(other => !File.Exists(other))) resumed.TryRemove(gone, out _);
        if (!resumed.ContainsKey(path)) await stores.Resume(path, reader.Tree.Size, cancellation);
        resumed[path] = true;
        using var parts = await stores.Disk.Run(() => new PartFile(path, reader.Tree.Size), cancellation);
        var arrived = (await stores.Disk.Run(parts.Progress, cancellation)).Parts;
        var lacking = Enumerable.Range(0, arrived.Length).Where(part => !arrived[part]).Select(part => part / Part.PerLeaf).Distinct();
        await foreach (var (leaf, bytes) in reader.Read(lacking, cancellation))
            await stores.Disk.Run(() => Write(parts, leaf, bytes.Span), cancellation);
        await stores.Disk.Run(() => Store(reader.Tree, parts), cancellation);
    }

    private Task<bool> IsWhole(Cid file, CancellationToken cancellation) =>
        stores.Disk.Run(() => stores.Files.HoldingOf(file) == Holding.Whole, cancellation);

    private string PathOf(Cid file) => Path.Combine(stores.Folder.Copies, file.ToString());

    private void Write(PartFile parts, int leaf, ReadOnlySpan<byte> bytes)
    {
        stores.RequireRoom(parts, bytes.Length);
        parts.WriteLeaf(leaf, bytes);
    }

    private void Store(FileTree tree, PartFile parts)
    {
        if (parts.Tree()?.Cid != tree.Cid)
        {
            PartFile.Delete(parts.Path);
            throw new IOException("the copy has changed on this node's disk");
        }

        sources.Local.Add(tree, parts);
    }
}
