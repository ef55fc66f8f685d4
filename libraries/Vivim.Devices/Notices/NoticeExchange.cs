using Vivim.Client;
using Vivim.Devices.Circles;

namespace Vivim.Devices.Notices;

/// <summary>Sends a device's receipts, requests and resends.</summary>
internal static class NoticeExchange
{
    /// <summary>Call it after the archive is updated, so that the loss of this device rarely undoes a receipt.</summary>
    public static async Task RunAsync(DeviceSession session, Mailbox mailbox, CancellationToken cancellation)
    {
        if (session.IsAgent) return;
        var notices = new NoticeWriter(session, mailbox.Writer);
        await Receipts.SendAsync(session, notices, cancellation);
        await RepairRequests.SendAsync(session, notices, cancellation);
        await new Resender(session, notices).AnswerAsync(mailbox.Incomplete, cancellation);
    }

    /// <summary>Sends only the receipts, after an operation that has taken effect. It throws no failure of the node.</summary>
    public static async Task ConfirmAsync(DeviceSession session, Mailbox mailbox, CancellationToken cancellation)
    {
        try
        {
            if (!session.IsAgent) await Receipts.SendAsync(session, new NoticeWriter(session, mailbox.Writer), cancellation);
        }
        catch (VivimException e)
        {
            session.Report.Warnings.Add($"receipts are not sent: {e.Message}");
        }
    }
}
