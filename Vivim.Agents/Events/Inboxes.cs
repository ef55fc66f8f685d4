using Vivim.Agents.Accounts;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Events;

/// <summary>
/// The notifications that each agent has yet to handle. Its record holds a cursor, which is good at every node, and the
/// few handled ones beyond it. Thread-safe.
/// </summary>
internal sealed class Inboxes(ISocialReader social, AgentStore store, TimeProvider clock)
{
    /// <summary>How far an agent's first look goes back. It may have had its account for long.</summary>
    private static readonly TimeSpan FirstLook = TimeSpan.FromDays(1);

    public ISocialReader Social => social;

    public static async Task<Reader> GetReader(AgentContext agent, CancellationToken cancellation) =>
        new(ChainAccount.DeriveDid((await agent.OpenKey(cancellation)).PublicKey), SocialToolRegistry.Origin)
        {
            SeesFriendRequests = true,
        };

    /// <summary>Lists the notifications that are not handled, oldest first, and moves the cursor up to the first.</summary>
    /// <param name="isHandled">Tells of further handled ones.</param>
    public async Task<List<Notification>> ListNew(
        AgentContext agent, Func<AgentTables, Notification, bool> isHandled, CancellationToken cancellation)
    {
        var inbox = await store.Read(tables => tables.Agents.Get(agent.Name).Inbox, cancellation) ?? new Inbox();
        var (start, later) = await ReadBack(await GetReader(agent, cancellation), inbox, cancellation);
        var open = await store.Read(
            tables => later.FindAll(one => !inbox.Handled.Contains(one.Cursor) && !isHandled(tables, one)), cancellation);
        var passed = later.TakeWhile(one => open.Count == 0 || !ReferenceEquals(one, open[0])).LastOrDefault();
        var cursor = passed is null ? start : EventCursor.Parse(passed.Cursor);
        if ($"{cursor}" != inbox.Cursor)
        {
            await store.Write(
                tables => tables.Agents.Update(agent.Name, record => InboxCore.Advance(record.Inbox ??= new(), cursor)));
        }

        return open;
    }

    /// <summary>Marks notifications as handled, by their cursors.</summary>
    public Task PassOver(AgentContext agent, IReadOnlyList<string> cursors) =>
        store.Write(tables => MarkHandled(tables, agent.Name, cursors));

    /// <inheritdoc cref="PassOver"/>
    public static void MarkHandled(AgentTables tables, string agent, IReadOnlyList<string> cursors)
    {
        if (cursors.Count == 0) return;
        tables.Agents.Update(agent, record =>
        {
            record.Inbox ??= new Inbox();
            record.Inbox.Handled.AddRange([.. cursors.Except(record.Inbox.Handled)]);
        });
    }

    /// <summary>Reads a page of the notifications that are not handled, oldest first.</summary>
    public async Task<ListNotificationsResponse> ReadPage(
        AgentContext agent, PageRequest page, CancellationToken cancellation)
    {
        var open = await ListNew(agent, (_, _) => false, cancellation);
        var rest = open.FindAll(one => page.At is not { } first || EventCursor.Parse(one.Cursor) >= first);
        return new ListNotificationsResponse
        {
            Notifications = { rest.Take(page.Size) },
            NextPageToken = rest.ElementAtOrDefault(page.Size)?.Cursor ?? "",
        };
    }

    /// <summary>Reads from the newest notification back to the inbox's cursor.</summary>
    /// <returns>That cursor, or the one that a new inbox starts with, and the notifications after it, oldest
    /// first.</returns>
    private async Task<(EventCursor Start, List<Notification> Later)> ReadBack(
        Reader reader, Inbox inbox, CancellationToken cancellation)
    {
        var isNew = !EventCursor.TryParse(inbox.Cursor, out var start);
        var oldestMs = (clock.GetUtcNow() - FirstLook).ToUnixTimeMilliseconds();
        List<Notification> later = [];
        EventCursor? at = null;
        do
        {
            var page = await social.ListNotifications(reader, new(at, FeedQueries.MaxPageSize), cancellation);
            var old = page.Notifications.FirstOrDefault(IsOld);
            later.AddRange(page.Notifications.TakeWhile(one => !IsOld(one)));
            if (old is not null && isNew) start = EventCursor.Parse(old.Cursor);
            at = old is null && page.NextPageToken.Length > 0 ? EventCursor.Parse(page.NextPageToken) : null;
        }
        while (at is not null);

        later.Reverse();
        return (start, later);

        bool IsOld(Notification one) => isNew ? one.TimeMs < oldestMs : EventCursor.Parse(one.Cursor) <= start;
    }
}
