using Vivim.Actors.Disks;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Errors;
using Vivim.Social.Takedowns;
using Vivim.Storage.Content;
using Vivim.Storage.Tables;

namespace Vivim.Social.Content;

/// <summary>Where a node keeps content, and the threads that may block on these places.</summary>
/// <param name="claims">Holds the claims: the node's own database, or the cluster's.</param>
internal sealed class ContentStores(
    ContentSettings settings, ContentFolder folder, ContentDatabase database, SqlDatabase claims, TimeProvider clock)
    : IDisposable
{
    private readonly ClaimTable claimTable = new(claims, clock);

    /// <summary>Apart from the disk's threads, so that the node still serves its files while the cluster's database hangs.</summary>
    private readonly BlockingThreads claimThreads = new("content claims", 2);

    /// <summary>Every read of a feed waits for these, so they must not queue behind a pass over all pins.</summary>
    private readonly BlockingThreads preferenceThreads = new("preferences", 2);

    private readonly GroupCommit claimCommits = new(claims);
    private readonly GroupCommit fileCommits = new(database);

    /// <summary>Each runs one group commit at a time, so that the writes which arrive meanwhile share the next.</summary>
    private readonly BlockingThreads claimWriter = new("content claim writes", 1), fileWriter = new("content writes", 1);

    /// <summary>Whether one transaction can hold a file and its pin, as on a node without a cluster.</summary>
    public bool HasOwnClaims => claims == database;

    /// <summary>Held to add, keep or delete a file, and for each commit of <see cref="CommitFiles"/>.</summary>
    public Lock FileGate { get; } = new();

    /// <summary>Measures the uses of claims and preferences, or is null.</summary>
    public ActivityMeter? Queries { get; init; }

    public TakedownFilter Takedowns { get; } = new();

    public ContentSettings Settings => settings;

    public ContentFolder Folder => folder;

    public TimeProvider Clock => clock;

    /// <summary>Unix milliseconds.</summary>
    public long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Runs every use of <see cref="Files"/>, <see cref="Uploads"/> and part files.</summary>
    public BlockingThreads Disk { get; } = new("content disk", 4);

    public FileStore Files { get; } = new(database, folder.Files);

    public UploadTable Uploads { get; } = new(database);

    /// <summary>What all people together may claim.</summary>
    public TotalQuota Total { get; } = new("storage.total-bytes", "files", settings.TotalBytes);

    /// <summary>The size of the largest file that fits. The rest of the disk belongs to messages and the chain.</summary>
    public long SpareBytes => Reserve.LargestFile;

    /// <summary>The room on the disk of the files.</summary>
    public required DiskReserve Reserve { get; init; }

    public Quota QuotaOf(ContentCaller caller) => caller.IsOperator ? Quota.Unlimited : settings.Quota;

    /// <summary>Tells the node who has files or preferences here, and how to count the files.</summary>
    public void AddTo(Holdings holdings)
    {
        holdings.Owners.Add(cancellation => Claims(table => table.ListOwners(), cancellation));
        holdings.Owners.Add(cancellation => Preferences(table => table.ListOwners(), cancellation));
        holdings.Totals.Add(new CountedTotal(Total, step => Claims(table => table.SumStoredBytes(), step.Cancellation)));
    }

    /// <summary>Uses the claims.</summary>
    public Task<T> Claims<T>(Func<ClaimTable, T> work, CancellationToken cancellation) =>
        Query(claimThreads, () => work(claimTable), cancellation);

    /// <summary>Uses the claims.</summary>
    public Task Claims(Action<ClaimTable> work, CancellationToken cancellation) => Claims(
        table =>
        {
            work(table);
            return true;
        },
        cancellation);

    /// <summary>Writes to the claims, in a commit that other callers share.</summary>
    /// <param name="owner">Whose claims it changes.</param>
    public Task CommitClaims(string owner, Action<Sql, ClaimTable> write)
    {
        var committed = claimCommits.Add(sql => write(sql, claimTable), owner);
        _ = claimWriter.Run(claimCommits.CommitWaiting, CancellationToken.None);
        return committed;
    }

    /// <summary>Writes to content.db, in a commit that other callers share.</summary>
    /// <param name="write">It may use the claims only if <see cref="HasOwnClaims"/>.</param>
    public Task CommitFiles(Action<Sql, ClaimTable> write)
    {
        var committed = fileCommits.Add(sql => write(sql, claimTable), lockName: null);
        _ = fileWriter.Run(
            () =>
            {
                lock (FileGate) fileCommits.CommitWaiting();
            },
            CancellationToken.None);
        return committed;
    }

    /// <summary>Reads content.db.</summary>
    public Task<T> ReadFiles<T>(Func<Sql, T> read, CancellationToken cancellation) =>
        Disk.Run(() => database.Read(read), cancellation);

    /// <summary>Uses the preferences, which lie beside the claims.</summary>
    public Task<T> Preferences<T>(Func<PreferenceTable, T> work, CancellationToken cancellation) =>
        Query(preferenceThreads, () => work(new PreferenceTable(claims)), cancellation);

    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    public void RequireRoom(PartFile file, long bytes) => Reserve.RequireRoomForFile(file.Size, bytes);

    /// <summary>Creates a part file, or checks and syncs what an earlier process has left of it. Yields the disk after each leaf.</summary>
    public async Task Resume(string path, long size, CancellationToken cancellation)
    {
        await Disk.Run(() => PartFile.Create(path), cancellation);
        using var parts = await Disk.Run(() => new PartFile(path, size), cancellation);
        var begun = await Disk.Run(parts.BegunLeaves, cancellation);
        foreach (var leaf in begun) await Disk.Run(() => parts.Check(leaf), cancellation);
        if (begun.Count > 0) await Disk.Run(parts.Sync, cancellation);
    }

    /// <summary>
    /// Records which table of claims governs this node's files. A node that has files keeps its earlier record.
    /// With another table, every file would seem unwanted.
    /// </summary>
    /// <returns>Whether the record names the current table.</returns>
    public async Task<bool> AdoptClaims(CancellationToken cancellation)
    {
        var id = await Claims(table => table.Id(), cancellation);
        return await Disk.Run(() => folder.Adopt(id, isForced: Files.List(null, 1).Count == 0), cancellation);
    }

    public void Dispose()
    {
        Disk.Dispose();
        fileWriter.Dispose();
        claimWriter.Dispose();
        claimThreads.Dispose();
        preferenceThreads.Dispose();
    }

    private Task<T> Query<T>(BlockingThreads threads, Func<T> work, CancellationToken cancellation)
    {
        var running = threads.Run(work, cancellation);
        return Queries?.Track(running) ?? running;
    }
}
