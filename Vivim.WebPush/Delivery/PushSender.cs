using System.Data.Common;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Tasks;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Errors;
using Vivim.WebPush.Alerts;
using Vivim.WebPush.Subscriptions;

namespace Vivim.WebPush.Delivery;

/// <summary>
/// Delivers this node's alerts. Each push service has a queue of its own, so that one's outage delays no other's
/// pushes. Thread-safe.
/// </summary>
internal sealed class PushSender(
    SubscriptionRegistry registry, AlertFilter filter, PushClient client, ActivityMeter meter, ILogger log, TimeProvider clock)
{
    private static readonly RetryPolicy Retries =
        new(Attempts: 20, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5), JitterPercent: 25);

    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly LoopSignal signal = new();

    private readonly Dictionary<PushService, Lane> lanes = registry.Services.ToDictionary(
        service => service, service => new Lane(service.Name, new Outage($"the push service {service.Name}", log, clock)));

    public Loop Loop => new("web-push-sender", Step);

    /// <summary>A sentence about the push services that keep failing, or null.</summary>
    public string? Problem => lanes.Values.Select(lane => lane.Outage.Problem).OfType<string>().ToList() is [_, ..] problems
        ? string.Join("; ", problems)
        : null;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Queues an alert for a person's browsers, unless the person has turned it off.</summary>
    public async Task Enqueue(IGrouping<string, Subscription> browsers, Alert alert, CancellationToken cancellation)
    {
        // An unwanted alert must not replace a wanted one that waits.
        if (alert.DeadlineMs <= NowMs || !await filter.IsWanted(browsers.Key, alert, cancellation)) return;
        foreach (var subscription in browsers)
        {
            // The operator may have taken the service off the list.
            if (registry.FindService(subscription.Endpoint) is not { } service) continue;
            var lane = lanes[service];
            lock (gate)
            {
                if (lane.Queue.TryAdd(new PendingPush(subscription, alert), NowMs)) continue;
            }

            meter.Count(hasFailed: true);
            lane.Outage.Fail($"{PushQueue.MaxSlots} pushes wait, so further ones are dropped", isLasting: true);
        }

        signal.Set();
    }

    private async Task Step(LoopStep step)
    {
        long? nextMs;
        lock (gate)
        {
            foreach (var lane in lanes.Values)
            {
                foreach (var push in lane.Queue.Take(NowMs)) step.Fork(new object(), token => Deliver(lane, push, token));
                if (lane.Queue.Backlog == 0) lane.Outage.End("has nothing left to deliver");
            }

            meter.Backlog = lanes.Values.Sum(lane => lane.Queue.Backlog);
            nextMs = lanes.Values.Min(lane => lane.Queue.NextDueMs);
        }

        var pause = nextMs is { } dueMs ? TimeSpan.FromMilliseconds(Math.Max(dueMs - NowMs, 1)) : Timeout.InfiniteTimeSpan;
        using var timer = clock.CreateTimer(_ => signal.Set(), null, pause, Timeout.InfiniteTimeSpan);
        await step.Idle(signal.Wait(step.Cancellation));
    }

    private async Task Deliver(Lane lane, PendingPush push, CancellationToken cancellation)
    {
        // If the loop is cancelled, its next run takes the push again.
        PushResult? result = new(PushOutcome.Unavailable);
        try
        {
            result = await TrySend(push, cancellation);
            if (result is not null) Report(lane, result);
            if (result?.Outcome == PushOutcome.Gone) await registry.MarkGone(push.Subscription, cancellation);
        }
        catch (Exception e) when (e is DbException or TimeoutException or CallRefusedException)
        {
            // The tables and the chain report their own outages.
            meter.Count(hasFailed: true);
        }
        finally
        {
            lock (gate) Settle(lane.Queue, push, result);
            signal.Set();
        }
    }

    /// <summary>Checks everything again, since the push may have waited through a block or the removal of a device.</summary>
    /// <returns>Null if the push is no longer due.</returns>
    private async Task<PushResult?> TrySend(PendingPush push, CancellationToken cancellation)
    {
        var alert = push.Alert;
        if (alert.DeadlineMs <= NowMs || await registry.Refresh(push.Subscription, cancellation) is not { } subscription) return null;
        var standing = await registry.CheckKey(subscription, cancellation);
        var needed = alert.Chat is null ? KeyStanding.WithoutMessages : KeyStanding.WithMessages;
        if (standing < needed || !await filter.IsWanted(subscription.Person, alert, cancellation)) return null;
        return await client.Send(subscription, alert, await registry.GetKey(cancellation), cancellation);
    }

    private void Report(Lane lane, PushResult result)
    {
        meter.Count(hasFailed: result.Outcome is PushOutcome.Refused or PushOutcome.Unavailable);
        if (result.Outcome == PushOutcome.Unavailable) lane.Outage.Fail(result.Cause);
        else lane.Outage.End();

        // Anybody can cause this with a made-up endpoint, so it is no outage.
        if (result.Outcome == PushOutcome.Refused)
        {
            log.LogWarning("the push service {Service} has refused a push: {Cause}", lane.Service, result.Cause);
        }
    }

    private void Settle(PushQueue queue, PendingPush push, PushResult? result)
    {
        var failures = push.Failures + 1;
        if (result?.Outcome == PushOutcome.Unavailable && failures < Retries.Attempts)
        {
            var pause = Retries.DelayAfter(failures, Random.Shared.NextDouble());
            var pauseMs = Math.Clamp(result.RetryAfter.TotalMilliseconds, pause.TotalMilliseconds, MaxRetryAfter.TotalMilliseconds);
            queue.Retry(push, NowMs + (long)pauseMs);
        }
        else
        {
            queue.Finish(push, result is null ? NowMs : NowMs + (long)push.Alert.Spacing.TotalMilliseconds);
        }
    }

    private sealed record Lane(string Service, Outage Outage)
    {
        public PushQueue Queue { get; } = new();
    }
}
