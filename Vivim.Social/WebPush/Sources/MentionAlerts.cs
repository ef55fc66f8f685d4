using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Delivery;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Sources;

/// <summary>
/// Follows the chain: makes alerts of the public posts that address a person, and drops the subscriptions of removed keys.
/// </summary>
internal sealed class MentionAlerts(IChain chain, ISocialReader social, SubscriptionRegistry registry, PushSender sender)
{
    private const int PageSize = 2_000;

    private static readonly LedgerEventType[] Removals =
        [LedgerEventType.DeviceRemoved, LedgerEventType.KeysRotated, LedgerEventType.AccountDeleted];

    private static readonly EventFilter Filter =
        new([], [LedgerEventType.Mentioned, LedgerEventType.Replied, LedgerEventType.Quoted, LedgerEventType.Reposted, .. Removals]);

    private static readonly Dictionary<NotificationKind, AlertKind> Kinds = new()
    {
        [NotificationKind.Mention] = AlertKind.Mention,
        [NotificationKind.Reply] = AlertKind.Reply,
        [NotificationKind.Quote] = AlertKind.Quote,
    };

    /// <inheritdoc cref="SourceCursor.Move"/>
    public async Task<SourceProgress> Advance(string? cursor, CancellationToken cancellation)
    {
        // Read first, so that whoever subscribes meanwhile misses nothing.
        var present = new SourceProgress($"{new EventCursor(chain.State.Height + 1, 0)}", HasAlerted: false);
        if (cursor is null || !await registry.HasAny(cancellation)) return present;
        if (await ReadPage(EventCursor.Parse(cursor), cancellation) is not { } page) return present;

        var events = page.Events.ToLookup(item => Removals.Contains(item.Event!.Type));
        await registry.DropRemoved(events[true].Select(item => $"{item.Event!.Actor}"), cancellation);
        var addressed = events[false].ToLookup(item => $"{item.Event!.Subject}");
        var subscribed = await registry.List(addressed.Select(group => group.Key), cancellation);
        if (subscribed.Count > 0) await social.RequireNotifications(page.Events[^1].Event!.Height, cancellation);
        foreach (var browsers in subscribed)
        {
            if (await FindLatest(browsers.Key, addressed[browsers.Key], cancellation) is { } alert)
            {
                await sender.Enqueue(browsers, alert, cancellation);
            }
        }

        return new SourceProgress($"{page.Next}", HasAlerted: subscribed.Count > 0);
    }

    /// <summary>The post that has caused an event. A mention may come from an edit, which has an id of its own.</summary>
    private static Hash256 FindPost(LedgerEvent cause) =>
        cause is { Type: LedgerEventType.Mentioned, Detail.Target: var post } ? post : cause.TransactionId;

    /// <returns>Null if this node's chain lacks the cursor, as after a state sync or a restore.</returns>
    private async Task<EventPage?> ReadPage(EventCursor from, CancellationToken cancellation)
    {
        try
        {
            return await chain.Events.Page(WebPushPart.Origin, Filter, from, PageSize, cancellation);
        }
        catch (Exception e) when (e is EventsPrunedException or CursorInFutureException)
        {
            return null;
        }
    }

    /// <summary>The person's own list decides, since it leaves out what is muted, labelled, deleted or taken down.</summary>
    private async Task<Alert?> FindLatest(string person, IEnumerable<EventItem> causes, CancellationToken cancellation)
    {
        var times = causes.ToLookup(item => $"{FindPost(item.Event!)}", item => item.TimeMs);
        var listed = await social.ListNotifications(
            new Reader(Did.Parse(person), WebPushPart.Origin), new PageRequest(null, FeedQueries.MaxPageSize), cancellation);
        var latest = listed.Notifications.FirstOrDefault(
            one => !one.IsRead && Kinds.ContainsKey(one.Kind) && times.Contains(one.Post));
        if (latest is null) return null;
        return new Alert(Kinds[latest.Kind], times[latest.Post].First())
        {
            Sender = latest.Actor,
            Name = ProfileView.Label(latest.ActorName, latest.ActorIsAgent),
            Post = latest.Post,
        };
    }
}
