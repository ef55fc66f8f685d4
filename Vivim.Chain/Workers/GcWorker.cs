using Google.Protobuf;
using Vivim.Actors.Parts;
using Vivim.Chain.Disks;
using Vivim.Extensions;
using Vivim.Storage.Sqlite;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Chain.Workers;

/// <summary>
/// Maintains the node's database files. Each node has its own gc worker. Journals delete settled entries and the ledger drops old blocks,
/// but neither shrinks its file. This worker returns the free space to the file system. It also reads the files to find damage early.
/// </summary>
/// <param name="files">The node's SQLite databases.</param>
/// <param name="others">The jobs of other parts.</param>
internal sealed class GcWorker(IReadOnlyList<string> files, GcSettings settings, params IReadOnlyList<GcJob> others) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "gc";

    /// <summary>The job that gives space back. Doing it again finds nothing to do.</summary>
    public const string FreeSpace = "free-space";

    /// <summary>The job that reads the files.</summary>
    public const string Scrub = "scrub";

    /// <summary>The call that answers with the node's storage report.</summary>
    public const string ReportStorage = "report-storage";

    /// <summary>With less left on the disk the node is close to its end.</summary>
    public const long LowDisk = 1L << 30;

    private readonly FileScrub scrub = new(files, settings.ScrubBytes);

    /// <summary>With fewer free bytes, the worker is degraded. A large reserve raises it.</summary>
    public long LowBytes { get; init; } = LowDisk;

    /// <summary>Answers <see cref="ReportStorage"/>.</summary>
    public DiskWatch? Watch { get; init; }

    public override IReadOnlyList<Job> Jobs =>
    [
        new(FreeSpace, IsIdempotent: true) { Permission = AgentPermission.Alone, Lowers = Sign.MissingDisk },
        new(Scrub, IsIdempotent: true) { Permission = AgentPermission.Alone },
        .. others.Select(job => new Job(job.Schedule.Job, IsIdempotent: true)
        {
            Permission = AgentPermission.WithApproval,
            Lowers = job.FreesDisk ? Sign.MissingDisk : "",
        }),
    ];

    public override IReadOnlyList<Schedule> Schedules => [settings.Schedule, settings.ScrubSchedule, .. others.Select(job => job.Schedule)];

    /// <exception cref="InvalidDataException">A file cannot be read as a database.</exception>
    public override Task Initialize(CancellationToken cancellationToken)
    {
        foreach (var file in files) SqliteSpace.Measure(file);
        return Task.CompletedTask;
    }

    public override Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken) =>
        attempt.Job switch
        {
            FreeSpace => Free(cancellationToken),
            Scrub => scrub.Read(cancellationToken),
            _ => others.Single(job => job.Schedule.Job == attempt.Job).Run(cancellationToken),
        };

    internal override async Task<ReadOnlyMemory<byte>> Serve(
        WorkerCall request, Action<ReadOnlyMemory<byte>> emit, CancellationToken cancellationToken) =>
        request.Job == ReportStorage && Watch is { } watch
            ? (await watch.Report(cancellationToken)).ToByteArray()
            : throw new NotSupportedException($"it knows no call {request.Job}");

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(files[0]))!;
        if (DataDamage.In(folder) is [_, ..] damaged)
            return Task.FromResult(new HealthResult(HealthStatus.Unhealthy, string.Join("; ", damaged.Select(damage => damage.Message))));
        var free = files.Select(SqliteSpace.Measure).Sum(space => space.FreePages * space.PageSize);
        var left = new DriveInfo(folder).AvailableFreeSpace;
        var health = left < LowBytes
            ? new HealthResult(HealthStatus.Degraded, $"only {left >> 20} MiB are left on the disk")
            : new HealthResult(HealthStatus.Healthy, $"{files.Count} files can be read, {free} bytes in them are free");
        return Task.FromResult(health with { Signs = [new(Sign.MissingDisk, Math.Max(0, LowBytes - left) >> 20, Limit: 0)] });
    }

    private async Task<string> Free(CancellationToken cancellationToken)
    {
        var freed = new List<(string File, long Bytes)>();
        foreach (var file in files) freed.Add((file, await SqliteSpace.Free(file, cancellationToken)));
        var parts = freed.Where(f => f.Bytes > 0).Select(f => $"{Path.GetFileName(f.File)} {f.Bytes}").ToList();
        return parts.Count == 0
            ? $"nothing to free in {files.Count} files"
            : $"freed {freed.Sum(f => f.Bytes)} bytes: {string.Join(", ", parts)}";
    }
}
