using System.Diagnostics;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Faults.Table;

namespace Vivim.Faults.Alerts;

/// <summary>Makes one outage among fresh nodes under a light load, and asks a real Prometheus what it reports.</summary>
internal sealed class OutageRun(StagedOutage outage, FaultRun run, Prometheus prometheus)
{
    /// <summary>Generous: the slowest alerts need five minutes to fire, or to resolve.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>An alert must stay away for two scrapes of ready nodes, so that a restart alone does not pass for a cure.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    private readonly Stopwatch clock = new();
    private readonly Dictionary<string, (TimeSpan First, TimeSpan Last)> fired = new(StringComparer.Ordinal);
    private TimeSpan lastActive;
    private bool isMending;

    /// <param name="rules">The text of Prometheus' rule file.</param>
    /// <param name="keep">Where to leave the nodes' settings, databases and logs; null deletes them.</param>
    /// <exception cref="FaultsException">An alert fired without cause, stayed silent, resolved too early, or never resolved.</exception>
    public static async Task<OutageReport> RunAsync(
        StagedOutage outage, string rules, Action<string> say, string? keep, CancellationToken cancellation)
    {
        await WorkFolder.RemoveStaleAsync();
        await NamespaceNetwork.RemoveStaleAsync();
        await using var run = await FaultRun.StartAsync(
            outage.Fault, new Load(People: 20, PerSecond: 2), await WorkFolder.CreateAsync(keep), say, cancellation);
        await outage.Prepare(run);
        // Each operator has its own Prometheus.
        var watched = outage.Fault.Operators is null ? run.Cluster.Nodes : [run.Cluster[1]];
        await using var prometheus = await Prometheus.StartAsync([.. watched.Select(node => node.Address.Metrics)], rules, cancellation);
        return await new OutageRun(outage, run, prometheus).ReportAsync();
    }

    private async Task<OutageReport> ReportAsync()
    {
        await UntilAsync(
            async () => !(await prometheus.AlertsAsync(run.Cancellation)).Active.Overlaps(outage.Alerts), "healthy nodes cause no alert");
        clock.Start();
        run.Say("the outage begins");
        await WatchAsync(outage.Fault.Make(run));
        await WatchAsync(UntilAsync(() => Task.FromResult(outage.Alerts.All(HasFired)), $"{string.Join(", ", outage.Alerts)} all fire"));
        await WatchAsync(outage.Meanwhile(run));

        var lasted = clock.Elapsed;
        isMending = true;
        run.Say("the repair begins");
        await WatchAsync(outage.Mend(run));
        await WatchAsync(run.Cluster.ReadyAsync(run.Cancellation));
        lastActive = clock.Elapsed;
        await WatchAsync(UntilAsync(() => Task.FromResult(clock.Elapsed - lastActive > Quiet), "the alerts have resolved"));
        return new OutageReport(
            lasted,
            [.. outage.Alerts.Select(alert => new AlertSpan(alert, fired[alert].First, fired[alert].Last - lasted))],
            [.. fired.Keys.Except(outage.Alerts).Order(StringComparer.Ordinal)]);
    }

    private bool HasFired(string alert)
    {
        lock (fired) return fired.ContainsKey(alert);
    }

    /// <summary>Looks at the alerts until a step is over.</summary>
    private async Task WatchAsync(Task step)
    {
        do await LookAsync();
        while (await Task.WhenAny(step, run.WaitAsync(0.5)) != step);
        await step;
    }

    private async Task LookAsync()
    {
        var (firing, active) = await prometheus.AlertsAsync(run.Cancellation);
        if (!isMending && outage.Alerts.Where(HasFired).Except(firing).FirstOrDefault() is { } silent)
            throw new FaultsException($"{silent} has resolved after {clock.Elapsed.TotalSeconds:N0} s, although the outage lasts");
        if (active.Overlaps(outage.Alerts)) lastActive = clock.Elapsed;
        foreach (var alert in firing)
        {
            if (!HasFired(alert)) run.Say($"{alert} fires");
            lock (fired) fired[alert] = (fired.TryGetValue(alert, out var seen) ? seen.First : clock.Elapsed, clock.Elapsed);
        }
    }

    private Task UntilAsync(Func<Task<bool>> condition, string what) => Wait.UntilAsync(condition, Limit, what, run.Cancellation);
}
