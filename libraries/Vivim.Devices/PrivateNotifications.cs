using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>An open invitation to a circle, or a reply, mention or reaction in the thread of a private post.</summary>
/// <param name="Message">The actor's message, the system message of the invitation, or for a reaction the person's own.</param>
internal sealed record PrivateNotification(NotificationKind Kind, SocialMessage Message)
{
    /// <summary>The event that has caused it.</summary>
    public string Id { get; init; } = Message.Id;

    public string Actor { get; init; } = Message.Sender;

    public long TimeMs { get; init; } = Message.TimestampMs;

    /// <summary>The emoji of a reaction, or null.</summary>
    public string? Emoji { get; init; }

    /// <summary>Whether it was marked as read on this device.</summary>
    public bool IsRead { get; init; }
}

/// <summary>Derives notifications from what a device has decrypted. No node learns of them.</summary>
internal sealed class PrivateNotifications
{
    private const string RecordName = "notifications";

    /// <summary>They are looked for among this many of the latest messages.</summary>
    private const int SearchDepth = 5_000;

    private const int MaxReadMarks = 2 * SearchDepth;

    private readonly DeviceStore store;
    private readonly MessageHistory history;
    private readonly string self;

    internal PrivateNotifications(DeviceStore store, MessageHistory history, string self)
    {
        this.store = store;
        this.history = history;
        this.self = self;
    }

    /// <summary>Lists them, newest first. The caller applies the person's mutes and other preferences.</summary>
    public IReadOnlyList<PrivateNotification> List()
    {
        var read = store.ReadRecord(RecordName, NotificationState.Parser).Read.ToHashSet();
        var invitations = ListInvitations().Select(message => new PrivateNotification(NotificationKind.CircleInvitation, message));
        return
        [
            .. invitations.Concat(ListInThreads())
                .OrderByDescending(one => one.TimeMs)
                .Select(one => one with { IsRead = read.Contains(one.Id) }),
        ];
    }

    /// <summary>Marks some as read on this device.</summary>
    public async Task MarkReadAsync(IEnumerable<PrivateNotification> notifications, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        var read = store.ReadRecord(RecordName, NotificationState.Parser).Read
            .Union(notifications.Select(one => one.Id));
        store.StageRecord(RecordName, new NotificationState { Read = { read.TakeLast(MaxReadMarks) } });
        store.Commit();
    }

    private IEnumerable<SocialMessage> ListInvitations() => history.ListCircles()
        .Where(known => known.Status != MailboxStatus.Hidden && known.Roster.RoleOf(self) == CircleRole.Invited)
        .SelectMany(known => history.List(new() { Conversation = known.Conversation }).Where(IsInvitation).Take(1));

    private bool IsInvitation(SocialMessage message) =>
        message is { Type: MessageType.System, Metadata.Fields: var fields }
        && fields["action"].StringValue == "invite"
        && fields["persons"].ListValue.Values.Any(person => person.StringValue == self);

    /// <summary>A message notifies once, even if it both replies to the person and mentions them.</summary>
    private IEnumerable<PrivateNotification> ListInThreads()
    {
        var rows = store.Read(sql => EventTable.ListMessages(sql, null, onlyPosts: false, ulong.MaxValue, offset: 0, SearchDepth));
        foreach (var row in rows.Where(row => row.Event.Message is { IsDeleted: false } and ({ IsPost: true } or { ThreadId.Length: > 0 })))
        {
            if (history.Find(row.Record.Id) is not [{ IsDeleted: false } message]) continue;
            if (message.ThreadId.Length > 0 && !IsBelowPost(message)) continue;
            if (message.Sender == self)
            {
                foreach (var reaction in ListReactions(message)) yield return reaction;
            }
            else if (message.ReplyTo.Length > 0 && FindRow(message.ReplyTo)?.Event.Sender == self)
            {
                yield return new PrivateNotification(NotificationKind.Reply, message);
            }
            else if (Mentions.Find(message.Content?.Text ?? "", needsSign: false).Exists(person => $"{person}" == self))
            {
                yield return new PrivateNotification(NotificationKind.Mention, message);
            }
        }
    }

    /// <summary>Finds the event behind each reaction that others have on a message now.</summary>
    private IEnumerable<PrivateNotification> ListReactions(SocialMessage own)
    {
        var events = own.Reactions.Count == 0 ? [] : store.Read(sql => EventTable.ListReactions(sql, own.Id));
        return
            from reaction in own.Reactions
            where reaction.Person != self
            let cause = events.Where(row => row.Event.Sender == reaction.Person).MaxBy(row => row.Record.Sequence)
            where cause is not null
            select new PrivateNotification(NotificationKind.Reaction, own)
            {
                Id = cause.Record.Id,
                Actor = reaction.Person,
                TimeMs = (long)(cause.Record.Sequence / 1_000),
                Emoji = reaction.Emoji,
            };
    }

    private bool IsBelowPost(SocialMessage reply) =>
        history.Find(reply.ThreadId) is [{ IsPost: true, IsDeleted: false } post]
        && (post.Conversation == reply.Conversation
            || (FindRow(post.Id) is { } row && Readers.MayAnswerIn(row.Record, reply.Conversation, self)));

    private EventRow? FindRow(string id) => store.Read(sql => EventTable.Find(sql, id));
}
