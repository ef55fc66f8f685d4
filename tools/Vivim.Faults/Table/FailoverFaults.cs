using System.Diagnostics;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Table;

/// <summary>Faults of a database under Patroni. Nobody promotes a server or restarts a node.</summary>
internal static class FailoverFaults
{
    /// <summary>How long the load runs before and after a fault.</summary>
    public const double LeadSeconds = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Kills the primary's machine, and starts it again after the failover.</summary>
    public static async Task KillAsync(FaultRun run)
    {
        var former = await FailOverAsync(run, primary => primary.SignalAsync("KILL"));
        await Wait.UntilAsync(IsLossReportedAsync, Timeout, "a node reports the missing standby", run.Cancellation);
        former.Start();
        await AwaitReturnAsync(run, former);

        async Task<bool> IsLossReportedAsync() =>
            (await File.ReadAllTextAsync(run.Cluster[1].Logs.Last(), run.Cancellation))
            .Contains("only 1 of 2 standbys", StringComparison.Ordinal);
    }

    /// <summary>Freezes the primary's machine. Its server wakes before its Patroni, so for a while there are two primaries.</summary>
    public static async Task FreezeAsync(FaultRun run)
    {
        var former = await FailOverAsync(run, primary => primary.SignalAsync("STOP"));
        run.Say($"{former.Name} wakes, and still calls itself the primary");
        await former.SignalServerAsync("CONT");
        await AwaitBlocksAsync(run, 5);
        await former.SignalAsync("CONT");
        await AwaitReturnAsync(run, former);
    }

    /// <summary>Crashes the primary's server, whose Patroni lives. Then freezes the new synchronous standby.</summary>
    public static async Task CrashAsync(FaultRun run)
    {
        await AwaitReturnAsync(run, await FailOverAsync(run, primary => primary.SignalServerAsync("KILL")));
        var standby = await run.Patroni.FindAsync("synchronous", run.Cancellation);
        run.Say($"the synchronous standby {standby.Name} is frozen");
        await standby.SignalAsync("STOP");
        await AwaitBlocksAsync(run, 3);
        await standby.SignalAsync("CONT");
        await AwaitReturnAsync(run, standby);
    }

    /// <returns>The former primary.</returns>
    private static async Task<PatroniMember> FailOverAsync(FaultRun run, Func<PatroniMember, Task> fail)
    {
        var primary = await run.Patroni.FindAsync("primary", run.Cancellation);
        var standby = await run.Patroni.FindAsync("synchronous", run.Cancellation);
        await run.WaitAsync(LeadSeconds);
        run.Say($"the primary {primary.Name} fails");
        await fail(primary);
        await Wait.UntilAsync(() => standby.HasRoleAsync("primary"), Timeout, $"{standby.Name} is promoted", run.Cancellation);
        var sincePromotion = Stopwatch.StartNew();
        run.Say($"{standby.Name} is promoted");
        await AwaitBlocksAsync(run, 1);
        run.Note($"blocks resume {sincePromotion.Elapsed.TotalSeconds:N1} s after the promotion");
        await AwaitBlocksAsync(run, 5);
        return primary;
    }

    private static async Task AwaitBlocksAsync(FaultRun run, ulong count)
    {
        if (await run.Watch.ReachesAsync(run.Watch.Height + count, Timeout, run.Cancellation)) return;
        throw new FaultsException($"the chain stands at height {run.Watch.Height}");
    }

    private static async Task AwaitReturnAsync(FaultRun run, PatroniMember member)
    {
        await Wait.UntilAsync(() => member.HasRoleAsync("replica"), Timeout, $"{member.Name} is a standby", run.Cancellation);
        run.Say($"{member.Name} is a standby");
        await run.WaitAsync(LeadSeconds);
    }
}
