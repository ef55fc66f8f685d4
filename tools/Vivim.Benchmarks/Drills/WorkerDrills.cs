using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.V1;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks.Drills;

/// <summary>The faults of one node's workers, disk and backups.</summary>
internal static class WorkerDrills
{
    public const string Gc = "gc-local";

    /// <summary>The node's disk counts as nearly full below 2 GiB.</summary>
    private const int DiskMegabytes = 2_200;

    private const int FillerBytes = 250_000_000;

    public static readonly Drill OwnLimit = new(
        "backlog behind the operator's own limit", "the operator has set that limit", FloodGc)
    {
        Prepare = stage =>
        {
            stage.Set("workers.gc.max-cpu-percent", "5");
            return Task.CompletedTask;
        },
    };

    public static IEnumerable<Drill> All =>
    [
        new("crashed worker in a long back-off", $"{Gc} has failed", stage => Crash(stage, Gc))
        {
            Prepare = stage => stage.BackOff("gc"),
        },
        new("worker throttled too hard for its load", "max-cpu-percent = 25 holds it back", FloodGc),
        new("growing backlog of the feeds", "feedagg-local has failed", StallFeeds)
        {
            Prepare = stage => stage.BackOff("feedagg"),
        },
        OwnLimit,
        new("disk filling with unused pages", "databases hold unused space", WastePages) { Prepare = MountDisk },
        new("disk filling with another program's file", "MiB free.*du -sh", AddForeignFile) { Prepare = MountDisk },
        new("overdue backup", "no backup that is younger", AgeBackups)
        {
            Prepare = stage =>
            {
                stage.Set("workers.backup.directory", $"\"{GetBackups(stage)}\"");
                return Task.CompletedTask;
            },
        },
    ];

    private static string GetBackups(DrillStage stage) => $"{stage.Node.Data}-backups";

    private static async Task<Func<Task<bool>>> Crash(DrillStage stage, string worker)
    {
        var workers = stage.Workers;
        await DrillStage.Await(IsHealthy, $"{worker} runs");
        await workers.CrashAsync(worker);
        await DrillStage.Await(async () => !await IsHealthy(), $"{worker} has failed");
        return IsHealthy;

        async Task<bool> IsHealthy() => (await workers.ListAsync()).Workers.Single(one => one.WorkerId == worker)
            is { State: WorkerState.Running, Health: WorkerHealth.Healthy };
    }

    private static async Task<Func<Task<bool>>> StallFeeds(DrillStage stage)
    {
        await stage.StartPosting();
        return await Crash(stage, "feedagg-local");
    }

    /// <summary>After a burst, scrubs arrive at a rate that takes 40 % of the time. The worker's default share is 25 %.</summary>
    private static async Task<Func<Task<bool>>> FloodGc(DrillStage stage)
    {
        var workers = stage.Workers;
        await Scrub("warm");
        var before = (await ReadMetrics()).ProcessingMs;
        await Scrub("timed");
        var scrubMs = Math.Max(10, (await ReadMetrics()).ProcessingMs - before);
        for (var number = 0; number < 35; number++) await workers.SubmitTaskAsync(Gc, $"burst-{number}", "scrub");
        stage.Repeat(
            TimeSpan.FromMilliseconds(2.5 * scrubMs), number => workers.SubmitTaskAsync(Gc, $"flood-{number}", "scrub"));
        return async () => (await ReadMetrics()).Waiting <= 20;

        Task Scrub(string id) => DrillStage.Await(
            async () => (await workers.SubmitTaskAsync(Gc, id, "scrub")).Task.Phase == TaskPhase.Done, "a scrub ends");

        async Task<WorkerMetrics> ReadMetrics() => (await workers.ShowAsync(Gc)).Worker.Metrics;
    }

    private static async Task MountDisk(DrillStage stage)
    {
        var data = stage.Node.Data;
        Directory.Move(data, $"{data}-before");
        await SmallDisk.MountAsync(Directory.CreateDirectory(data).FullName, default);
        await SmallDisk.ResizeAsync(data, DiskMegabytes, default);
        await SystemProgram.RunAsync(["cp", "-aT", $"{data}-before", data]);
    }

    private static Task<Func<Task<bool>>> WastePages(DrillStage stage)
    {
        Execute(stage, $"CREATE TABLE waste AS SELECT zeroblob({FillerBytes}); DROP TABLE waste");
        return Task.FromResult(() => HasRoom(stage));
    }

    private static async Task<Func<Task<bool>>> AddForeignFile(DrillStage stage)
    {
        await File.WriteAllBytesAsync(Path.Combine(stage.Node.Data, "another-program.log"), new byte[FillerBytes]);
        return () => HasRoom(stage);
    }

    private static Task<bool> HasRoom(DrillStage stage) =>
        Task.FromResult(new DriveInfo(stage.Node.Data).AvailableFreeSpace >= 2L << 30);

    private static async Task<Func<Task<bool>>> AgeBackups(DrillStage stage)
    {
        var workers = stage.Workers;
        await DrillStage.Await(
            async () => (await workers.SubmitTaskAsync("backup-local", "first", "create")).Task.Phase == TaskPhase.Done,
            "there is a backup");
        var folder = GetBackups(stage);
        OldBackups.Backdate(folder);
        var before = BackupFolder.List(folder).Count;
        return () => Task.FromResult(BackupFolder.List(folder).Count > before);
    }

    private static void Execute(DrillStage stage, string sql)
    {
        using var chain = SqliteDatabase.OpenWriter(Path.Combine(stage.Node.Data, "chain.db"));
        chain.Execute(sql);
    }
}
