using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Devices.Notices;
using Vivim.Devices.Store;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>
/// Stores an event with its files, and only then calls the node (docs/spec/messages.md#the-outbox). Files go up without
/// the store's lock, so that a large one holds up no other program.
/// </summary>
internal sealed class MessageSender(MessageDevice device)
{
    private readonly DeviceStore store = device.Store;

    /// <summary>Sends an event. Whatever keeps it from leaving now, it waits for a later synchronisation.</summary>
    /// <exception cref="VivimException">The event is refused, and is not kept.</exception>
    public async Task<Sent> SendAsync(
        string conversation, MessageEvent sent, IReadOnlyList<FileDraft> files, CancellationToken cancellation)
    {
        var record = await device.RunOfflineAsync(Stage, cancellation);
        var report = new SyncReport();
        var own = new EventRow(record, EventStage.Outbox);
        var earlier = ListUploadsBefore(record);
        var wasKept = false;
        try
        {
            if (await TryUploadAsync(earlier, own, files, report, cancellation))
            {
                var atOnce = await device.TrySendAtOnceAsync(own, cancellation);
                wasKept = atOnce is not null;
                report = (atOnce ?? await device.RunAsync(MailboxClaim.IfMissing, AttemptAsync, cancellation)).After(report);
            }
        }
        catch (Exception e) when (Failures.IsOfCircle(e))
        {
            // A caller who gets an error sends again, so only an event that can never arrive may cause one.
            if (!Outbox.IsPassing(e) && await TryWithdrawAsync(record.Id, cancellation))
            {
                if (files.Count > 0) await ReleaseFilesAsync(cancellation);
                if (sent.Delete is null || e is not VivimException refused) throw;
                throw new VivimException(refused.Reason, $"the message is erased here, but others keep it: {e.Message}");
            }

            report.Warnings.Add(e.Message);
        }
        finally
        {
            store.Files.ForgetUploads([.. earlier, own]);
        }

        return Describe(own, wasKept, report);

        ReceivedEvent Stage(DeviceSession session)
        {
            if (files.Count > 0) device.Attachments.Attach(sent.Message, files);
            return Outbox.Stage(session, conversation, sent);
        }

        Task AttemptAsync(DeviceSession session, Mailbox mailbox)
        {
            wasKept = store.Read(sql => EventTable.Find(sql, record.Id)) is not null;
            return FlushAsync(session, mailbox, own, cancellation);
        }
    }

    /// <summary>Uploads the files of all that waits, so that a synchronisation can send it. A failure is a warning.</summary>
    public async Task<SyncReport> UploadAllThenAsync(Func<Task<SyncReport>> synchronize, CancellationToken cancellation)
    {
        var report = new SyncReport();
        var waiting = store.Read(EventTable.ListOutbox).FindAll(store.Files.IsAwaited);
        try
        {
            foreach (var conversation in waiting.GroupBy(row => row.Record.Conversation))
            {
                try
                {
                    foreach (var row in conversation) await UploadOrFailAsync(row, report, cancellation);
                }
                catch (VivimException e)
                {
                    report.Warnings.Add($"a message still waits for the upload of its file: {e.Message}");
                    if (e.OutcomeUnknown) break;
                }
            }

            return (await synchronize()).After(report);
        }
        finally
        {
            store.Files.ForgetUploads(waiting);
        }
    }

    /// <summary>Takes an event out of the outbox, unless it may have left. It calls no node.</summary>
    public Task<bool> TryWithdrawAsync(string id, CancellationToken cancellation) =>
        device.RunOfflineAsync(_ => Outbox.TryWithdraw(store, id), cancellation);

    private static async Task FlushAsync(DeviceSession session, Mailbox mailbox, EventRow own, CancellationToken cancellation)
    {
        Outbox.RequireAllowed(session, own.Event);
        await mailbox.ClaimAsync(cancellation);
        try
        {
            await mailbox.Outbox.FlushAsync(session.FindNewest(own.Record.Conversation), cancellation);
        }
        catch (VivimException e) when (Outbox.IsPassing(e))
        {
            session.Report.Warnings.Add(e.Message);
        }

        await mailbox.CompleteAsync(cancellation);
        // An answer accepts a stranger, whose receipts have waited for that.
        await NoticeExchange.ConfirmAsync(session, mailbox, cancellation);
        if (own.Event.Delete is not null) await new AttachmentKeeper(session).ReleaseAsync(cancellation);
    }

    /// <summary>Returns false if the message must wait, and throws only if its own file is refused.</summary>
    private async Task<bool> TryUploadAsync(
        List<EventRow> earlier, EventRow own, IReadOnlyList<FileDraft> files, SyncReport report, CancellationToken cancellation)
    {
        try
        {
            foreach (var row in earlier) await UploadOrFailAsync(row, report, cancellation);
            if (files.Count > 0) await device.Attachments.UploadAsync(own, files, cancellation);
            return true;
        }
        catch (VivimException e) when (!Outbox.IsRefusalOfFile(e))
        {
            report.Warnings.Add(e.Message);
            return false;
        }
    }

    /// <summary>Says what has become of an event.</summary>
    /// <param name="wasKept">Whether the store still had it when its turn to leave came.</param>
    private Sent Describe(EventRow own, bool wasKept, SyncReport report)
    {
        var id = own.Record.Id;
        if (store.Read(sql => EventTable.Find(sql, id)) is { } stored)
        {
            var delivery = store.Read(sql => MessageView.ReadDelivery(sql, stored));
            return new Sent(id, stored.Stage != EventStage.Outbox, report) { State = delivery.State };
        }

        if (wasKept || own.Event.Message is null) return new Sent(id, IsDelivered: true, report);
        report.Warnings.Add("the message was cancelled or has expired before it could leave");
        return new Sent(id, IsDelivered: false, report) { State = DeliveryState.Failed };
    }

    private async Task ReleaseFilesAsync(CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        await new AttachmentKeeper(device.BeginSession()).ReleaseAsync(cancellation);
        store.Commit();
    }

    /// <summary>Lists the earlier messages of an event's conversation whose files it has to wait for.</summary>
    private List<EventRow> ListUploadsBefore(ReceivedEvent record)
    {
        var waiting = store.Read(EventTable.ListOutbox).FindAll(row => row.Record.Conversation == record.Conversation);
        if (Outbox.ListReady(waiting, store.Files.IsAwaited).Exists(row => row.Record.Id == record.Id)) return [];
        return [.. waiting.TakeWhile(row => row.Record.Id != record.Id).Where(store.Files.IsAwaited)];
    }

    /// <summary>A message whose file is refused stays as failed, and no longer holds up the later ones.</summary>
    private async Task UploadOrFailAsync(EventRow row, SyncReport report, CancellationToken cancellation)
    {
        try
        {
            await device.Attachments.UploadAsync(row, drafts: [], cancellation);
        }
        catch (VivimException e) when (Outbox.IsRefusalOfFile(e))
        {
            await device.RunOfflineAsync(_ => Outbox.TryFail(store, row, e.Message), cancellation);
            report.Warnings.Add($"a message that waited in the outbox has failed: {e.Message}");
        }
    }
}
