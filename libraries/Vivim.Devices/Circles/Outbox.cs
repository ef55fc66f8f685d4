using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Circles;

/// <summary>
/// Holds a device's own events until their circle's home has them, and sends each conversation's in order.
/// </summary>
internal sealed class Outbox(DeviceSession session, LogWriter writer, GroupWriter groups, AudienceWriter audiences)
{
    /// <summary>A node that lags may not know a new person yet. After this time, the DID counts as mistyped.</summary>
    private const long UnknownPersonTimeoutMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>Signs, checks and stages an event. It calls no node, and the event waits from the commit on.</summary>
    /// <exception cref="VivimException">The event is refused.</exception>
    public static ReceivedEvent Stage(DeviceSession session, string conversation, MessageEvent sent)
    {
        Validate(session, conversation);
        conversation = session.FindNewest(conversation);
        sent.Salt = DeviceSession.GenerateSalt();
        sent.Sender = session.Self;
        sent.TimestampMs = session.NowMs;
        sent.Proof = MessageProof.Sign(sent, session.Options.Key, session.Options.Genesis.ChainId);
        MessageRules.Validate(sent, isByAgent: false);
        var bytes = sent.ToByteString();
        var waiting = session.Store.Read(EventTable.ListOutbox);
        var record = new ReceivedEvent
        {
            Id = Hash256.Of(bytes.Span).ToString(),
            Event = bytes,
            Conversation = conversation,
            Sequence = Math.Max((ulong)sent.TimestampMs * 1_000, (waiting.LastOrDefault()?.Record.Sequence ?? 0) + 1),
        };
        if (sent.Delete is { } deletion) session.Store.Stage(sql => UnpinFilesOf(sql, deletion.Target));
        EventIntake.Add(session, record, EventStage.Outbox);
        return record;
    }

    /// <summary>Checks what only a connected device knows: whether an AI has its key, and its operator's options.</summary>
    public static void RequireAllowed(DeviceSession session, MessageEvent sent)
    {
        if (session.IsAgent) MessageRules.Validate(sent, isByAgent: true);
        OperatorOptions.Enforce(session.MessageOptions, sent);
    }

    /// <summary>Takes an event out of the outbox, and frees its files, unless it may have left.</summary>
    public static bool TryWithdraw(DeviceStore store, string id)
    {
        if (store.Read(sql => EventTable.Find(sql, id)) is not { } row || MayHaveLeft(store, row)) return false;
        store.Stage(sql => AttachmentTable.AddUnpins(sql, row.Event.Message?.Attachments ?? []));
        store.Stage(sql => EventTable.Remove(sql, id));
        store.Commit();
        return true;
    }

    /// <summary>
    /// Gives an event up, unless it may have left. A message stays as failed. A mere change goes, since its author
    /// cannot see or delete it.
    /// </summary>
    public static bool TryFail(DeviceStore store, EventRow waiting, string reason)
    {
        var id = waiting.Record.Id;
        if (waiting.Event.Message is null) return TryWithdraw(store, id);
        if (store.Read(sql => EventTable.Find(sql, id)) is not { } row || MayHaveLeft(store, row)) return false;
        store.Stage(sql => DeliveryTable.Fail(sql, id, reason));
        store.Commit();
        return true;
    }

    /// <summary>
    /// Lists which of a conversation's waiting events may leave now. A message that waits for a file holds up the later
    /// messages, and its own changes. Calls, and changes of earlier messages, pass it.
    /// </summary>
    public static List<EventRow> ListReady(IEnumerable<EventRow> waiting, Func<EventRow, bool> awaitsFile)
    {
        HashSet<string> held = [];
        List<EventRow> ready = [];
        foreach (var row in waiting)
        {
            var isBehind = row.Event.Message is { Call: null } ? held.Count > 0 : held.Contains(EventTable.TargetOf(row));
            if (isBehind || awaitsFile(row)) held.Add(row.Record.Id);
            else ready.Add(row);
        }

        return ready;
    }

    /// <summary>Whether the same step may succeed later.</summary>
    public static bool IsPassing(Exception failure) =>
        failure is VivimException refused
            && (!LogWriter.IsFinal(refused) || refused.Reason == ErrorReason.HomeUnreachable.Name);

    /// <summary>Whether an upload has failed for its file. Any other cause, such as a wrong node, can be mended.</summary>
    public static bool IsRefusalOfFile(VivimException failure) =>
        failure.Reason == ErrorReason.StorageQuotaExceeded.Name
        || failure.Reason == ErrorReason.FileTakenDown.Name
        || failure.Reason == ErrorReason.InvalidArgument.Name;

    /// <summary>Whether an event without files waits alone, for a circle that needs nothing settled, merged or accepted first.</summary>
    public bool IsPlain(string circle, EventRow sent)
    {
        var conversation = sent.Record.Conversation;
        return sent.Event is { Delete: null, Message: null or { Attachments: [] } }
            && ListWaiting(conversation) is [var only]
            && only.Record.Id == sent.Record.Id
            && session.GetCircle(circle).State
                is { Pending: null, IsRewound: false, IsLeaving: false, IsShutOut: false, Successor: "", Merge: null }
            && session.Store.ListCircles(conversation).TrueForAll(id => session.GetCircle(id).State.Status != MailboxStatus.Request);
    }

    /// <summary>As <see cref="RequireAllowed"/>, without the cause.</summary>
    public bool IsAllowed(MessageEvent sent)
    {
        try
        {
            RequireAllowed(session, sent);
            return true;
        }
        catch (Exception e) when (e is VivimException or MalformedException)
        {
            return false;
        }
    }

    /// <summary>The conversations that have waiting events.</summary>
    public List<string> ListConversations() =>
        [.. session.Store.Read(EventTable.ListOutbox).Select(row => row.Record.Conversation).Distinct()];

    /// <summary>
    /// As <see cref="FlushAsync"/>, but if the conversation takes nothing any more, all that waits for it fails.
    /// </summary>
    public async Task RetryAsync(string conversation, CancellationToken cancellation)
    {
        try
        {
            await FlushAsync(conversation, cancellation);
        }
        catch (VivimException e) when (IsClosed(conversation, e))
        {
            foreach (var row in ListWaiting(conversation))
            {
                if (row.Event.Message is null) TryWithdraw(session.Store, row.Record.Id);
                else session.Store.Stage(sql => DeliveryTable.Fail(sql, row.Record.Id, e.Message));
            }

            session.Store.Commit();
            session.Report.Warnings.Add($"a message that waited in the outbox has failed: {e.Message}");
        }
    }

    /// <summary>Sends what waits for a conversation, as far as its files are uploaded.</summary>
    public async Task FlushAsync(string conversation, CancellationToken cancellation)
    {
        FailForbidden(conversation);
        var circle = await OpenAsync(conversation, cancellation);
        await SendWaitingAsync(circle, conversation, cancellation);
        if (circle.State.Merge is { Excluded: [_, ..] excluded })
        {
            session.Report.Warnings.Add(
                $"the circle's operator has lost that {string.Join(", ", excluded)} left or was removed; "
                + "they cannot read your messages, but may read those of others until an admin removes them again");
        }

        // The node takes an answer for accepting a request.
        foreach (var answered in session.Store.ListCircles(conversation).Select(session.GetCircle))
        {
            if (answered.State.Status != MailboxStatus.Request) continue;
            answered.State.Status = MailboxStatus.Active;
            session.Save(answered);
        }
    }

    /// <summary>The first event goes alone, with the commit that the group may need. The others follow in batches.</summary>
    private async Task SendWaitingAsync(LocalCircle circle, string conversation, CancellationToken cancellation)
    {
        // Opening has settled the entries of an earlier operation, which may have been some of these.
        var waiting = ListReady(ListWaiting(conversation), session.Store.Files.IsAwaited);
        var mayBatch = circle.Kind != CircleKind.Friends;
        for (var sent = 0; sent < waiting.Count;)
        {
            // Until the log shows a batch, its events must neither be sent again nor overtaken.
            if (circle.State.Pending is { Sequence: 0, Event: not null }) LogWriter.RequireSettled(circle);
            if (mayBatch && sent > 0 && waiting.Count - sent > 1)
            {
                var batched = await groups.WriteBatchAsync(circle, waiting.Skip(sent), cancellation);
                sent += batched;
                mayBatch = batched > 0;
            }
            else if (circle.Kind == CircleKind.Friends)
            {
                await audiences.PostAsync(circle, waiting[sent++], cancellation);
            }
            else
            {
                await groups.WriteAsync(circle, waiting[sent++], cancellation);
            }
        }
    }

    private List<EventRow> ListWaiting(string conversation) =>
        session.Store.Read(EventTable.ListOutbox).FindAll(row => row.Record.Conversation == conversation);

    /// <summary>An event that was written without a node has not been held against the operator's options.</summary>
    private void FailForbidden(string conversation)
    {
        foreach (var row in ListWaiting(conversation))
        {
            try
            {
                RequireAllowed(session, row.Event);
            }
            catch (Exception e) when (e is VivimException or MalformedException)
            {
                if (!TryFail(session.Store, row, e.Message)) continue;
                session.Report.Warnings.Add($"a message that waited in the outbox has failed: {e.Message}");
            }
        }
    }

    private bool IsClosed(string conversation, VivimException failure)
    {
        if (Conversation.IsOfFriends(conversation)) return false;
        if (failure.Reason == ErrorReason.CircleForbidden.Name || failure.Reason == ErrorReason.CircleUnknown.Name) return true;
        return failure.Reason == ErrorReason.DidUnknown.Name
            && ListWaiting(conversation) is [var oldest, ..]
            && oldest.Event.TimestampMs < session.NowMs - UnknownPersonTimeoutMs;
    }

    private static void UnpinFilesOf(Sql sql, string message) =>
        AttachmentTable.AddUnpins(sql, EventTable.Find(sql, message)?.Event.Message?.Attachments ?? []);

    private static bool MayHaveLeft(DeviceStore store, EventRow row) =>
        row.Stage != EventStage.Outbox
        || store.ListCircles(row.Record.Conversation)
            .Exists(circle => PendingEntries.Carries(store.ReadCircle(circle).Pending, row.Record.Id));

    private static void Validate(DeviceSession session, string conversation)
    {
        if (!Conversation.IsValid(conversation))
        {
            throw new VivimException(ErrorReason.InvalidArgument.Name, "the conversation is neither a person nor a circle");
        }

        if (Conversation.FindCircle(conversation) is not null) return;
        if (Conversation.IsOfFriends(conversation))
        {
            if (conversation == Conversation.OfFriends(session.Options.Person)) return;
            throw new VivimException(
                ErrorReason.CircleForbidden.Name,
                "only its author writes to a post for friends: answer with a direct message");
        }

        if (conversation == session.Self)
        {
            throw new VivimException(
                ErrorReason.InvalidArgument.Name, "a direct message needs another person than yourself");
        }
    }

    private async Task<LocalCircle> OpenAsync(string conversation, CancellationToken cancellation)
    {
        if (Conversation.FindCircle(conversation) is not { } id)
        {
            if (!Conversation.IsOfFriends(conversation)) await session.Chain.RequireRegisteredAsync([conversation], cancellation);
            var terms = Conversation.IsOfFriends(conversation)
                ? new CircleTerms { Kind = CircleKind.Friends, Home = session.Home }
                : new CircleTerms { Kind = CircleKind.Direct, Home = session.Home, Peer = conversation };
            return await writer.OpenAsync(terms, cancellation);
        }

        var circle = session.GetCircle(id);
        var state = circle.State;
        // The events of an accepted batch are still in the outbox, and must not fail with those that never left.
        if (state is { IsLeaving: true, Pending.IsBatchAccepted: true }) LogWriter.RequireSettled(circle);
        if (state.IsLeaving) throw new VivimException(ErrorReason.CircleForbidden.Name, "you have left the circle");
        var exists = await writer.SettleAsync(circle, cancellation);
        if (state.IsShutOut)
        {
            throw new VivimException(ErrorReason.CircleUnknown.Name, $"you cannot write to the circle: {RosterWriter.ShutOut}");
        }

        // Such a log may never be whole again, and the message would wait for ever.
        if (state.IsRewound && state.Roster?.RoleOf(session.Self) == CircleRole.Unspecified)
        {
            throw new VivimException(ErrorReason.CircleForbidden.Name, "only the circle's members may write to it");
        }

        if (!exists && !state.IsRewound)
        {
            throw new VivimException(ErrorReason.CircleUnknown.Name, $"this node has no circle {id} that you are in");
        }

        await RosterWriter.TryMergeAsync(session, writer, circle, cancellation);
        return circle;
    }
}
