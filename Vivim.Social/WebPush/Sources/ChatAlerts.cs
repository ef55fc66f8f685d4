using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Arrivals;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Delivery;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Sources;

/// <summary>Makes alerts of the entries that this node's circles store, as their home or as a replica.</summary>
internal sealed class ChatAlerts(
    IArrivals arrivals, SubscriptionRegistry registry, ISocialReader social, PushSender sender, TimeProvider clock)
{
    /// <summary>The entries of a busy chat that come within this time share their reads.</summary>
    private static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(100);

    /// <summary>What a failed step has left.</summary>
    private Queue<Arrival> taken = [];

    public Loop Loop => new("web-push-chats", Step);

    private static AlertKind Classify(Arrival arrival, MailboxStatus status) => arrival.Kind switch
    {
        ArrivalKind.Invitation => AlertKind.Invitation,
        _ when status == MailboxStatus.Request => AlertKind.Request,
        ArrivalKind.Call => AlertKind.Call,
        _ => AlertKind.Message,
    };

    private async Task Step(LoopStep step)
    {
        if (taken.Count == 0)
        {
            await step.Idle(arrivals.Stored.WaitToReadAsync(step.Cancellation).AsTask());
            await step.Idle(Task.Delay(GatherFor, clock, step.Cancellation));
            taken = TakeLatest();
        }

        if (!await registry.HasAny(step.Cancellation)) taken.Clear();
        while (taken.TryPeek(out var arrival))
        {
            step.ReportBacklog(taken.Count + arrivals.Stored.Count);
            await Dispatch(arrival, step.Cancellation);
            taken.Dequeue();
            await step.Yield();
        }

        step.ReportBacklog(arrivals.Stored.Count);
    }

    /// <summary>Takes what has come, but of one sender's messages to a circle only the last.</summary>
    private Queue<Arrival> TakeLatest()
    {
        Stack<Arrival> all = [];
        for (var left = arrivals.Stored.Count; left > 0 && arrivals.Stored.TryRead(out var arrival); left--) all.Push(arrival);

        // Each invitation is for other people.
        var latest = all.DistinctBy(one => (one.Circle, one.Sender, one.Kind, one.Kind == ArrivalKind.Invitation ? one.Sequence : 0));
        return new Queue<Arrival>(latest.Reverse());
    }

    private async Task Dispatch(Arrival arrival, CancellationToken cancellation)
    {
        string? name = null;
        foreach (var browsers in await registry.List(await arrivals.ListOthers(arrival, cancellation), cancellation))
        {
            var reader = new Reader(Did.Parse(browsers.Key), WebPushPart.Origin);
            var status = await arrivals.ReadStatus(reader, arrival, cancellation);
            if (status == MailboxStatus.Hidden) continue;

            // A stranger chooses their name, and gets no text onto a lock screen with it.
            var isKnown = status == MailboxStatus.Active;
            if (isKnown) name ??= await FindName(reader, arrival.Sender, cancellation);
            var alert = new Alert(Classify(arrival, status), arrival.TimeMs)
            {
                Chat = arrival.IsDirect ? arrival.Sender : PushNames.OfCircle(arrival.Circle),
                Sender = arrival.Sender,
                Name = isKnown ? name : null,
                ExpiresMs = arrival.ExpiresMs,
            };
            await sender.Enqueue(browsers, alert, cancellation);
        }
    }

    private async Task<string> FindName(Reader reader, string person, CancellationToken cancellation)
    {
        try
        {
            return (await social.GetProfiles(reader, [Did.Parse(person)], cancellation)).FirstOrDefault()?.Name ?? "";
        }
        catch (CallRefusedException)
        {
            // The feeds are being built, for which no call should wait.
            return "";
        }
    }
}
