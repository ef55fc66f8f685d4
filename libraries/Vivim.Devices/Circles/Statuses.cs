using Vivim.Devices.Events;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Keeps whether each conversation is active, a request or hidden, as the person's operator says.</summary>
internal static class Statuses
{
    public static async Task FollowAsync(
        DeviceSession session, LocalCircle circle, MailboxItem item, CancellationToken cancellation)
    {
        if (circle.State.Status == item.Status) return;
        var conversation = item.Kind switch
        {
            CircleKind.Direct => item.Other,
            CircleKind.Friends => Conversation.OfFriends(item.Other),
            _ => Conversation.OfCircle(item.Circle),
        };
        var status = item.Status;
        if (item is { Kind: CircleKind.Direct, Status: MailboxStatus.Request }
            && session.Store.ListCircles(conversation).Exists(id => session.GetCircle(id).State.Status == MailboxStatus.Active))
        {
            status = await AcceptAgainAsync(session, item.Other, cancellation);
        }

        circle.State.Status = status;
        session.Stage(circle);
        Set(session, conversation, status);
    }

    /// <summary>Sets the status of all of a conversation's circles, also those of an operator that is gone.</summary>
    public static void Set(DeviceSession session, string conversation, MailboxStatus status)
    {
        foreach (var circle in session.Store.ListCircles(conversation).Select(session.GetCircle))
        {
            circle.State.Status = status;
            session.Stage(circle);
        }

        session.Store.Commit();
    }

    /// <summary>Notes the accepted contacts, since an operator that has lost a log may have lost those too.</summary>
    public static void MarkUnconfirmed(DeviceSession session, MailboxState mailbox)
    {
        var accepted = session.ListCircles()
            .Where(circle => circle is { Kind: CircleKind.Direct, State.Status: MailboxStatus.Active })
            .Select(circle => circle.State.Roster.PeerOf(session.Self));
        mailbox.ContactsToConfirm.AddRange([.. accepted.Except(mailbox.ContactsToConfirm)]);
    }

    /// <summary>Notes the contacts that the operator knows of, so that a later unfollow is not undone.</summary>
    public static void Confirm(DeviceSession session, IEnumerable<string> persons)
    {
        var mailbox = session.Store.ReadRecord(Mailbox.RecordName, MailboxState.Parser);
        var confirmed = mailbox.ContactsToConfirm.Intersect(persons).ToList();
        if (confirmed.Count == 0) return;
        foreach (var person in confirmed) mailbox.ContactsToConfirm.Remove(person);
        session.Store.StageRecord(Mailbox.RecordName, mailbox);
        session.Store.Commit();
    }

    private static async Task<MailboxStatus> AcceptAgainAsync(
        DeviceSession session, string person, CancellationToken cancellation)
    {
        if (session.Store.ReadRecord(Mailbox.RecordName, MailboxState.Parser).ContactsToConfirm.Contains(person))
        {
            var request = new AnswerContactRequest { Person = person, IsAccepted = true };
            await session.Service.AnswerContactAsync(request, cancellation);
            Confirm(session, [person]);
            return MailboxStatus.Active;
        }

        session.Report.Warnings.Add(
            "a conversation is a request again, as after an unfollow; until you accept or answer it, its messages are not "
            + "confirmed, repaired or archived");
        return MailboxStatus.Request;
    }
}
