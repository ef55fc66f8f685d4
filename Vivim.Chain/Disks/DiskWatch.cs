using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Disks;
using Vivim.Actors.Parts;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Chain.Disks;

/// <summary>
/// Drops a node's caches when its disk fills, and reports what uses the disk and when it will be full. Thread-safe.
/// </summary>
internal sealed class DiskWatch
{
    /// <summary>Measuring walks folders, so it takes at most this fraction of the time, whoever asks.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan GuardInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WarnAhead = TimeSpan.FromDays(7);

    private readonly Lock gate = new();
    private readonly DiskReserve disk;
    private readonly StorageMeter meter;
    private readonly StorageHistory history;
    private readonly string name;
    private readonly TimeProvider clock;
    private readonly ILogger log;
    private volatile List<StorageSample> samples;
    private volatile NodeStorageReport latest = new();
    private volatile List<DiskReserve> refusing = [];
    private Task<List<PartSize>>? files;
    private long filesFreshUntil;

    private DiskWatch(PartContext node)
    {
        disk = node.Disk;
        name = node.Cluster.NodeName;
        clock = node.Clock;
        log = node.Loggers.CreateLogger<DiskWatch>();
        meter = new StorageMeter(disk, node.StorageParts, node.Holdings);
        history = new StorageHistory(node.Folder.PathOf(StorageHistory.FileName), log);
        samples = history.Read();
    }

    /// <summary>The watch's two loops. Start them once all parts have added their caches and parts.</summary>
    public IReadOnlyList<Loop> Loops => [Loop.Every(GuardInterval, "disk-guard", Guard), new Loop("disk-samples", Sample)];

    /// <summary>Creates a node's watch, with its metrics and its warning.</summary>
    public static DiskWatch Create(PartContext node)
    {
        var watch = new DiskWatch(node);
        node.Health.AddWarning(watch.FindWarning);
        node.Meter.CreateObservableGauge(
            "vivim.storage.used",
            () => watch.latest.Parts.Select(part => new Measurement<long>(part.Bytes, [new("part", part.Name)])),
            "By",
            "Size of each `part` that `vivim storage` shows, measured every minute. Every node reports the "
                + "cluster's tables, so do not sum them");
        node.Meter.CreateObservableGauge(
            "vivim.disk.full.in",
            () => watch.latest is { HasFullInMs: true } report ? report.FullInMs / 1000.0 : double.PositiveInfinity,
            "s",
            "Time until the node refuses uploads, at the last week's growth. +Inf if that is unknown or beyond ten years");
        return watch;
    }

    /// <summary>Measures the node now.</summary>
    public async Task<NodeStorageReport> Report(CancellationToken cancellation)
    {
        var tables = await meter.MeasureTables(cancellation);
        List<PartSize> sizes = [.. await MeasureFiles().WaitAsync(cancellation), .. tables ?? []];
        var known = samples;
        var report = new NodeStorageReport
        {
            Node = name,
            Folder = disk.Folder,
            State = ReadState(disk),
            TotalBytes = new DriveInfo(disk.Folder).TotalSize,
            FreeBytes = disk.FreeBytes,
            MinFreeBytes = disk.FileThreshold,
            Problem = tables is null ? "the cluster's database does not answer, so its tables are left out" : "",
        };

        var growth = disk.Others.Prepend(disk).ToDictionary(one => one, _ => new List<Growth>());
        foreach (var size in sizes.OrderBy(size => size.Name == StorageMeter.Others).ThenByDescending(size => size.Bytes))
        {
            var part = new StorageUse { Name = size.Name, Location = size.Location, Bytes = size.Bytes, Bound = size.Bound };
            report.Parts.Add(part);
            if (size.LimitBytes is { } limit) part.LimitBytes = limit;
            if (GrowthCore.EstimateBytesPerDay(known, size.Name) is not { } rate) continue;
            part.BytesPerDay = (long)rate;
            if (size.RoomBytes is { } room && GrowthCore.Forecast(room, [new(rate, null)]) is { } toLimit)
            {
                part.LimitInMs = (long)toLimit.TotalMilliseconds;
            }

            if (size.Fills is { } filled) growth[filled].Add(new Growth(rate, size.RoomBytes));
        }

        if (growth.Values.Any(parts => parts.Count > 0)) report.ObservedMs = known[^1].AtMs - known[0].AtMs;
        if (ForecastMs(disk, growth[disk]) is { } fullInMs) report.FullInMs = fullInMs;
        report.OtherDisks.AddRange(disk.Others.Select(other => Describe(other, growth[other])));
        return report;
    }

    private static OtherDisk Describe(DiskReserve disk, List<Growth> parts)
    {
        var described = new OtherDisk
        {
            Folder = disk.Folder,
            State = ReadState(disk),
            TotalBytes = new DriveInfo(disk.Folder).TotalSize,
            FreeBytes = disk.FreeBytes,
        };
        if (ForecastMs(disk, parts) is { } fullInMs) described.FullInMs = fullInMs;
        return described;
    }

    private static long? ForecastMs(DiskReserve disk, List<Growth> parts)
    {
        // The caches will give way, so their bytes are as good as free.
        var spare = disk.FreeBytes - disk.FileThreshold + disk.Caches.Sum(cache => cache.Measure());
        return (long?)GrowthCore.Forecast(spare, parts)?.TotalMilliseconds;
    }

    private static DiskState ReadState(DiskReserve disk) =>
        disk.FileRoom == 0 ? DiskState.RefusesUploads : disk.CacheRoom <= 0 ? DiskState.DropsCaches : DiskState.Normal;

    private Task<List<PartSize>> MeasureFiles()
    {
        lock (gate)
        {
            if (files is null || (files.IsCompleted && clock.GetTimestamp() >= filesFreshUntil)) files = Task.Run(Measure);
            return files;
        }

        List<PartSize> Measure()
        {
            var begun = clock.GetTimestamp();
            var sizes = meter.MeasureFiles();
            lock (gate) filesFreshUntil = begun + ((clock.GetTimestamp() - begun) * PauseFactor);
            return sizes;
        }
    }

    private async Task Guard(CancellationToken cancellation)
    {
        List<DiskReserve> all = [disk, .. disk.Others];
        foreach (var one in all)
        {
            if (await one.TrimCaches(cancellation) is not (var dropped and > 0)) continue;
            log.LogWarning(
                "the disk of {Folder} is nearly full, so {MiB:0.0} MiB of caches are dropped; see: vivim storage",
                one.Folder,
                dropped / 1048576.0);
        }

        var former = refusing;
        refusing = all.FindAll(one => one.FileRoom == 0);
        foreach (var one in refusing.Except(former))
        {
            log.LogWarning(
                "the disk of {Folder} has only {MiB} MiB free, so uploads are refused while the chain goes on; "
                + "see: vivim storage",
                one.Folder,
                one.FreeBytes >> 20);
        }

        foreach (var one in former.Except(refusing))
        {
            log.LogInformation("the disk of {Folder} has room for uploads again", one.Folder);
        }
    }

    private async Task Sample(LoopStep step)
    {
        var report = await Report(step.Cancellation);
        var sample = new StorageSample(
            clock.GetUtcNow().ToUnixTimeMilliseconds(), report.Parts.ToDictionary(part => part.Name, part => part.Bytes));
        samples = GrowthCore.Add(samples, sample);
        latest = report;
        history.Write(samples);
        await step.Idle(Task.Delay(SampleInterval, clock, step.Cancellation));
    }

    /// <summary>Anybody can read it, so it has no figures.</summary>
    private string? FindWarning()
    {
        if (refusing.Count > 0) return "the disk is nearly full, so uploads are refused: see vivim storage";
        var report = latest;
        var soonestMs = report.OtherDisks.Where(other => other.HasFullInMs)
            .Select(other => other.FullInMs)
            .Append(report.HasFullInMs ? report.FullInMs : long.MaxValue)
            .Min();
        var isSoon = report.ObservedMs >= TimeSpan.MillisecondsPerDay && soonestMs < WarnAhead.TotalMilliseconds;
        return isSoon ? "the disk will be full within a week: see vivim storage" : null;
    }
}
