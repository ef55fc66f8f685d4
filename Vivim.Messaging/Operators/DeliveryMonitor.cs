using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Messaging.Entities;
using Vivim.Messaging.Tables;

namespace Vivim.Messaging.Operators;

/// <summary>
/// Measures the messages that wait for other operators. It reads the tables, so it also sees an operator that is not
/// connected, and to which no push can fail.
/// </summary>
internal sealed class DeliveryMonitor(TableStore store, HomeKey home, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Outage> outages = new(StringComparer.Ordinal);

    /// <summary>The age of the oldest undelivered message at the last look, or zero.</summary>
    public TimeSpan OldestAge { get; private set; }

    public Loop Loop => new("message-backlog", Measure) { Interval = Interval };

    private async Task Measure(LoopStep step)
    {
        var self = await home.GetName(step.Cancellation);
        var waiting = await store.Read(sql => RouteTable.ListUndelivered(sql, self), step.Cancellation);
        step.ReportBacklog(waiting.Sum(one => one.Circles));
        OldestAge = waiting.Select(GetAge).Append(TimeSpan.Zero).Max();

        var overdue = waiting.FindAll(one => GetAge(one) >= OverdueAfter);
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
