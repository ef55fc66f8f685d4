using Microsoft.Extensions.Logging;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// Measures the messages that wait for other operators. It reads the tables, so it also sees an operator that is not
/// connected, and to which no push can fail.
/// </summary>
internal sealed class DeliveryMonitor(TableStore store, HomeKey home, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Outage> outages = new(StringComparer.Ordinal);
    private readonly Lock gate = new();
    private long lastLook;

    /// <summary>The age of the oldest undelivered message at the last look, or zero.</summary>
    public TimeSpan OldestAge { get; private set; }

    /// <summary>The operators that lacked an overdue message at the last look, the longest wait first.</summary>
    public IReadOnlyList<string> Overdue { get; private set; } = [];

    public Loop Loop =>
        new("message-backlog", async step => step.ReportBacklog(await Look(step.Cancellation))) { Interval = Interval };

    /// <summary>Looks at the tables now, unless that has just been done. Thread-safe.</summary>
    public Task Refresh(CancellationToken cancellation) =>
        clock.GetElapsedTime(Volatile.Read(ref lastLook)) < MinInterval ? Task.CompletedTask : Look(cancellation);

    /// <returns>How many circles have something undelivered, counted for each operator.</returns>
    private async Task<long> Look(CancellationToken cancellation)
    {
        var self = await home.GetName(cancellation);
        var waiting = await store.Read(sql => RouteTable.ListUndelivered(sql, self), cancellation);
        lock (gate) Record(waiting);
        return waiting.Sum(one => one.Circles);
    }

    private void Record(List<Undelivered> waiting)
    {
        Volatile.Write(ref lastLook, clock.GetTimestamp());
        OldestAge = waiting.Select(GetAge).Append(TimeSpan.Zero).Max();

        var overdue = waiting.FindAll(one => GetAge(one) >= OverdueAfter);
        Overdue = [.. overdue.OrderBy(one => one.Oldest).Select(one => one.Operator)];
        foreach (var name in outages.Keys.Except(overdue.Select(one => one.Operator)).ToList())
        {
            outages[name].End("has nothing overdue");
            outages.Remove(name);
        }

        foreach (var one in overdue.Where(one => !outages.ContainsKey(one.Operator)))
        {
            var outage = new Outage($"delivery to the operator {one.Operator}", log, clock);
            outage.Fail($"the oldest message has waited for {GetAge(one).TotalMinutes:N0} minutes", isLasting: true);
            outages[one.Operator] = outage;
        }
    }

    private TimeSpan GetAge(Undelivered one) =>
        TimeSpan.FromMilliseconds(clock.GetUtcNow().ToUnixTimeMilliseconds() - CircleCore.GetTimeMs(one.Oldest));
}
