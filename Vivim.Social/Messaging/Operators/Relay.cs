using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Circles;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// Sends the logs of this home to the operators of their members. What is due stands in the tables, so an outage or a
/// restart loses nothing. Signals only make it prompt.
/// </summary>
internal sealed class Relay(TableStore store, HomeKey home, Routes routes, OperatorLinks links, TimeProvider clock)
{
    /// <summary>How often it looks for new connections and routes, which send no signal.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan ScanInterval = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The node that has written a log sends it first. The others step in if that node has no connection.
    /// </summary>
    private static readonly TimeSpan StandbyDelay = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, long> changed = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RelayLane> lanes = new(StringComparer.Ordinal);
    private long lastScan = clock.GetTimestamp();
    private volatile bool isScanWanted;

    /// <summary>Wakes it when a log has grown, or a lane can take more.</summary>
    public required ChangeSignals.Subscription Work { get; init; }

    public required OperatorDialer Dialer { get; init; }

    /// <summary>How long the home keeps messages. An operator that has been away for longer is not sought.</summary>
    public required TimeSpan Keep { get; init; }

    public required ReplicaExchange Replicas { get; init; }

    public required ActivityMeter Pushes { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>How many operators were connected at the last run, and had nothing due.</summary>
    public int SyncedOperators { get; private set; }

    /// <summary>Notes that logs have grown. Thread-safe.</summary>
    public void Notice(IEnumerable<string> topics, bool isWrittenHere)
    {
        if (!links.IsEnabled) return;
        var due = clock.GetTimestamp() + (isWrittenHere ? 0 : (long)(StandbyDelay.TotalSeconds * clock.TimestampFrequency));
        foreach (var circle in topics.Where(CircleFields.IsId)) changed.TryAdd(circle, due);
        if (isWrittenHere) Work.Wake();
    }

    /// <summary>Has all that is due pushed now, also what an operator has refused. Thread-safe.</summary>
    public void ScanNow()
    {
        isScanWanted = true;
        Work.Wake();
    }

    /// <summary>Why the pushes to a connected operator keep failing, or null. Thread-safe.</summary>
    public string? FindProblem(string @operator) => lanes.GetValueOrDefault(@operator)?.Outage.Problem;

    /// <summary>Completes when <see cref="Run"/> should be called again.</summary>
    public Task WaitForWork(CancellationToken cancellation) => Work.Wait(Interval, clock, cancellation);

    /// <summary>Hands the due work to one lane for each connected operator, and waits for none of them.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        links.Refresh(cancellation);
        var self = await home.GetName(cancellation);
        var operators = links.Operators;
        foreach (var gone in lanes.Keys.Except(operators).ToList())
        {
            lanes[gone].Outage.End("waits for a new connection");
            lanes.TryRemove(gone, out _);
        }

        foreach (var name in operators.Except(lanes.Keys).ToList())
        {
            lanes[name] = new RelayLane(self, name, store, links, clock)
            {
                Routes = routes,
                Stamps = await home.GetStamps(cancellation),
                Replicas = Replicas,
                Pushes = Pushes,
                OnRoundEnded = Work.Wake,
                Outage = new Outage($"pushing to the operator {name}", Log, clock),
            };
        }

        var needsScan = await routes.FollowChain(cancellation);
        if (isScanWanted || clock.GetElapsedTime(lastScan) >= ScanInterval)
        {
            isScanWanted = false;
            await routes.UpdateAll(isRouted: false, cancellation);
            lastScan = clock.GetTimestamp();
            needsScan = true;
        }

        if (needsScan) await DemandDueOperators(self, cancellation);
        var now = clock.GetTimestamp();
        foreach (var (circle, _) in changed.Where(change => change.Value <= now).ToList())
        {
            changed.TryRemove(circle, out _);
            await routes.Complete(circle, cancellation);
            foreach (var delivery in await store.Read(sql => RouteTable.ListDueOfCircle(sql, self, circle), cancellation))
            {
                Dialer.Demand(delivery.Operator, DemandPriority.Urgent);
                lanes.GetValueOrDefault(delivery.Operator)?.Add(delivery);
            }
        }

        foreach (var lane in lanes.Values) await lane.Continue(needsScan, cancellation);
        SyncedOperators = lanes.Values.Count(lane => lane.IsIdle && changed.IsEmpty);
    }

    private async Task DemandDueOperators(string self, CancellationToken cancellation)
    {
        var since = CircleCore.SequenceAt((clock.GetUtcNow() - Keep).ToUnixTimeMilliseconds());
        var due = await store.Read(sql => RouteTable.ListDueOperators(sql, self, since), cancellation);
        // In another order each time, in case more are due than the dialer remembers.
        foreach (var name in due.Shuffle().Take(DemandCore.MaxOperators / 2)) Dialer.Demand(name, DemandPriority.Urgent);
    }
}
