using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>An open invitation to a circle, or a reply to the person in the thread of a private post.</summary>
/// <param name="Message">The reply, or the system message of the invitation.</param>
/// <param name="IsRead">Whether it was marked as read on this device.</param>
internal sealed record PrivateNotification(NotificationKind Kind, SocialMessage Message, bool IsRead);

/// <summary>Derives notifications from what a device has decrypted. No node learns of them.</summary>
internal sealed class PrivateNotifications
{
    private const string RecordName = "notifications";

    /// <summary>Replies are looked for among this many of the latest messages.</summary>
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
        return
        [
            .. from message in ListInvitations().Concat(ListReplies())
               orderby message.Sequence descending
               let kind = message.ReplyTo.Length > 0 ? NotificationKind.Reply : NotificationKind.CircleInvitation
               select new PrivateNotification(kind, message, read.Contains(message.Id)),
        ];
    }

    /// <summary>Marks some as read on this device.</summary>
    public async Task MarkReadAsync(IEnumerable<PrivateNotification> notifications, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        var read = store.ReadRecord(RecordName, NotificationState.Parser).Read
            .Union(notifications.Select(one => one.Message.Id));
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

    private IEnumerable<SocialMessage> ListReplies() => store
        .Read(sql => EventTable.ListMessages(sql, null, onlyPosts: false, ulong.MaxValue, offset: 0, SearchDepth))
        .Where(row => row.Event.Message is { ReplyTo.Length: > 0, ThreadId.Length: > 0, IsDeleted: false })
        .Where(row => row.Event.Sender != self && FindRow(row.Event.Message.ReplyTo)?.Event.Sender == self)
        .SelectMany(row => history.Find(row.Record.Id))
        .Where(IsBelowPost);

    private bool IsBelowPost(SocialMessage reply) =>
        history.Find(reply.ThreadId) is [{ IsPost: true, IsDeleted: false } post]
        && (post.Conversation == reply.Conversation
            || (FindRow(post.Id) is { } row && Readers.MayAnswerIn(row.Record, reply.Conversation, self)));

    private EventRow? FindRow(string id) => store.Read(sql => EventTable.Find(sql, id));
}
