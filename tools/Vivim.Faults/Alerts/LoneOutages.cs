using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Faults.Table;

namespace Vivim.Faults.Alerts;

/// <summary>The outages for which a node on its own is enough.</summary>
internal static class LoneOutages
{
    private const string Clock = "testing.clock-offset";
    private const int RoomyMegabytes = 4_096;

    public static IReadOnlyList<StagedOutage> All { get; } =
    [
        new(
            Lone("clock", "the clock is set back an hour", run => RestartAsync(run, (Clock, "0s"))),
            ["ClockBehind"],
            run => RestartAsync(run, (Clock, "3600s")))
        {
            Prepare = async run =>
            {
                await RestartAsync(run, (Clock, "3600s"));
                await run.Traffic.QuiesceAsync(run.Cancellation);
            },
        },
        new(
            Lone("disk", "the disk shrinks to 900 MiB", run => ResizeAsync(run, 900)) with { Needs = FaultNeeds.Root },
            ["DiskFilling"],
            run => ResizeAsync(run, RoomyMegabytes))
        {
            Prepare = MoveToOwnDiskAsync,
        },
        new(
            Lone("damage", "a bit of chain.db flips, and the scrub reads it", DamageAsync),
            ["DataDamaged", "WorkerUnwell"],
            async run =>
            {
                FlipBit(run);
                await RestartAsync(run);
            })
        {
            Prepare = SettleFilesAsync,
        },
        new(
            Lone("backup", "backups fail, three days pass, and the node restarts", BreakBackupsAsync),
            ["BackupOld"],
            run => SystemProgram.RunAsync(["chmod", "go-w", Backups(run)], cancellationToken: run.Cancellation))
        {
            Prepare = run => RestartAsync(
                run, ("workers.backup", $$"""{ directory = "{{Backups(run)}}", schedule = "every 60s", retry.longest-pause = 10s }""")),
            Meanwhile = run => RestartAsync(run),
        },
        new(Lone("crashes", "fifteen workers crash", CrashAsync), ["ActorsFailing"], _ => Task.CompletedTask),
        new(
            Lone("memory", "a native library leaks 1 GiB", LeakAsync),
            ["MemoryHigh"],
            run =>
            {
                run.Cluster[1].Variables.Clear();
                return RestartAsync(run);
            }),
    ];

    private static Fault Lone(string number, string name, Func<FaultRun, Task> make) =>
        new(number, name, FaultNeeds.Nothing, make) { Operators = Operators.One };

    private static async Task RestartAsync(FaultRun run, params IReadOnlyList<(string Key, string Value)> changes)
    {
        await run.Cluster[1].RestartAsync(changes, run.Cancellation);
        await run.Cluster.ReadyAsync(run.Cancellation);
    }

    private static string Disk(FaultRun run) => $"{run.Cluster[1].Data}-disk";

    private static string Backups(FaultRun run) => $"{run.Cluster[1].Data}-backups";

    private static string Chain(FaultRun run) => Path.Combine(run.Cluster[1].Data, "chain.db");

    private static Task ResizeAsync(FaultRun run, int megabytes) => SmallDisk.ResizeAsync(Disk(run), megabytes, run.Cancellation);

    private static async Task MoveToOwnDiskAsync(FaultRun run)
    {
        var node = run.Cluster[1];
        await SmallDisk.MountAsync(Directory.CreateDirectory(Disk(run)).FullName, run.Cancellation);
        await ResizeAsync(run, RoomyMegabytes);
        await node.StopAsync(run.Cancellation);
        await SystemProgram.RunAsync(["cp", "-aT", node.Data, Disk(run)], cancellationToken: run.Cancellation);
        node.Set("data", $"\"{Disk(run)}\"");
        await run.Cluster.StartAsync(run.Cancellation);
    }

    /// <summary>Leaves chain.db with old blocks in its middle, and with no newer copy of their pages in the write-ahead log.</summary>
    private static async Task SettleFilesAsync(FaultRun run)
    {
        await run.Traffic.RegisterMoreAsync(run.Cluster[1].Client, 1_000, run.Cancellation);
        await run.Traffic.QuiesceAsync(run.Cancellation);
        await RestartAsync(run);
    }

    private static Task DamageAsync(FaultRun run)
    {
        FlipBit(run);
        return run.Cluster.RunCliAsync(["workers", "run", "gc-local", "scrub"], run.Cancellation);
    }

    private static void FlipBit(FaultRun run)
    {
        const int offset = 200_000;
        using var file = File.OpenHandle(Chain(run), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var one = new byte[1];
        RandomAccess.Read(file, one, offset);
        one[0] ^= 1;
        RandomAccess.Write(file, one, offset);
    }

    /// <summary>The node refuses a directory in which others can write.</summary>
    private static async Task BreakBackupsAsync(FaultRun run)
    {
        await run.Cluster.RunCliAsync(["backup", "create"], run.Cancellation);
        await SystemProgram.RunAsync(["chmod", "go+w", Backups(run)], cancellationToken: run.Cancellation);
        await RestartAsync(run, (Clock, $"{TimeSpan.FromDays(3).TotalSeconds}s"));
    }

    private static async Task LeakAsync(FaultRun run)
    {
        var (source, library) = ($"{run.Cluster[1].Data}-leak.c", $"{run.Cluster[1].Data}-leak.so");
        const string leak = """
            #include <stdlib.h>
            #include <string.h>
            __attribute__((constructor)) static void leak(void) { memset(malloc(1 << 30), 1, 1 << 30); }
            """;
        await File.WriteAllTextAsync(source, leak, run.Cancellation);
        await SystemProgram.RunAsync(["gcc", "-shared", "-fPIC", "-o", library, source], cancellationToken: run.Cancellation);
        run.Cluster[1].Variables["LD_PRELOAD"] = library;
        await RestartAsync(run);
    }

    private static async Task CrashAsync(FaultRun run)
    {
        using var key = run.Cluster.OperatorKey();
        var workers = run.Cluster[1].Client.OperateWorkers(key);
        foreach (var worker in (await workers.ListAsync(run.Cancellation)).Workers.Take(15))
            await workers.CrashAsync(worker.WorkerId, run.Cancellation);
    }
}
