using Vivim.Devices.Events;
using Vivim.Devices.V1;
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

    private static async Task<MailboxStatus> AcceptAgainAsync(
        DeviceSession session, string person, CancellationToken cancellation)
    {
        if (session.Store.ReadRecord(Mailbox.RecordName, MailboxState.Parser).HasSeenLoss)
        {
            var request = new AnswerContactRequest { Person = person, IsAccepted = true };
            await session.Service.AnswerContactAsync(request, cancellation);
            return MailboxStatus.Active;
        }

        session.Report.Warnings.Add(
            "a conversation is a request again, as after an unfollow; until you accept or answer it, its messages are not "
            + "confirmed, repaired or archived");
        return MailboxStatus.Request;
    }
}
