using Vivim.Actors.Telemetry;

namespace Vivim.Agents.Health;

/// <summary>One activity's metrics since the node's start.</summary>
internal sealed record ActivityUsage(string Name, long Calls, long Failures, long Backlog, bool IsFailing);

/// <summary>A node's metrics, as far as they can explain a problem. It crosses the bus as JSON.</summary>
/// <param name="CpuSeconds">Since the node's start.</param>
internal sealed record NodeUsage(
    long MemoryMib, long CpuSeconds, int Processors, long QueuedWorkItems, IReadOnlyList<ActivityUsage> Activities)
{
    private const int MaxActivities = 30;

    public static NodeUsage Measure(PartMeters meters)
    {
        var activities = meters.All
            .Select(meter => new ActivityUsage(
                meter.Name, meter.Calls, meter.Failures, meter.Backlog, meter.Outage.Problem is not null))
            .Where(activity => activity.Failures > 0 || activity.Backlog > 0)
            .OrderByDescending(activity => activity.IsFailing)
            .ThenByDescending(activity => activity.Failures + activity.Backlog);
        return new NodeUsage(
            Environment.WorkingSet >> 20,
            (long)Environment.CpuUsage.TotalTime.TotalSeconds,
            Environment.ProcessorCount,
            ThreadPool.PendingWorkItemCount,
            [.. activities.Take(MaxActivities)]);
    }
}
