using System.Data.Common;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Tasks;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Delivery;

/// <summary>
/// Delivers this node's alerts. Each push service has a queue of its own, so that one's outage delays no other's
/// pushes. Thread-safe.
/// </summary>
/// <param name="measure">Returns the meter of an activity.</param>
internal sealed class PushSender(
    SubscriptionRegistry registry,
    AlertFilter filter,
    PushClient client,
    Func<string, ActivityMeter> measure,
    ILogger log,
    TimeProvider clock)
{
    private static readonly RetryPolicy Retries =
        new(Attempts: 20, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5), JitterPercent: 25);

    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly LoopSignal signal = new();

    /// <summary>The metrics are public, so they number the services.</summary>
    private readonly Dictionary<PushService, Lane> lanes = registry.Services.Index().ToDictionary(
        listed => listed.Item, listed => new Lane(listed.Item.Name, measure($"service-{listed.Index + 1}")));

    public Loop Loop => new("web-push-sender", Step);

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

            lane.Meter.Fail($"{PushQueue.MaxSlots} pushes wait for {lane.Service}, so further ones are dropped", isLasting: true);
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
                lane.Meter.Backlog = lane.Queue.Backlog;
                if (lane.Queue.Backlog == 0) lane.Meter.Outage.End("has nothing left to deliver");
            }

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
            lane.Meter.Count(hasFailed: true);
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
        switch (result.Outcome)
        {
            case PushOutcome.Unavailable:
                lane.Meter.Fail($"the push service {lane.Service} takes no push: {result.Cause}");
                break;
            case PushOutcome.Refused:
                // Anybody can cause this with a made-up endpoint, so it is no outage.
                lane.Meter.Count(hasFailed: true);
                log.LogWarning("the push service {Service} has refused a push: {Cause}", lane.Service, result.Cause);
                break;
            default:
                lane.Meter.Succeed();
                break;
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

    private sealed record Lane(string Service, ActivityMeter Meter)
    {
        public PushQueue Queue { get; } = new();
    }
}
