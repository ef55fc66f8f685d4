using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Holds a device's own events until their circle's home has them, and sends each conversation's in order.
/// </summary>
internal sealed class Outbox(DeviceSession session, LogWriter writer, GroupWriter groups, AudienceWriter audiences)
{
    /// <summary>Sends an event. If the home does not answer, the event waits here for the next synchronisation.</summary>
    /// <returns>The event's id.</returns>
    /// <exception cref="VivimException">The event is refused, and is not kept.</exception>
    public async Task<string> SendAsync(string conversation, MessageEvent sent, CancellationToken cancellation)
    {
        var record = await StageAsync(conversation, sent, cancellation);
        session.Store.Commit();
        try
        {
            await FlushAsync(record.Conversation, cancellation);
        }
        catch (Exception e) when (Failures.IsOfCircle(e))
        {
            // A caller who gets an error sends again, so only an event that can never arrive may cause one.
            if (!IsPassing(e) && TryWithdraw(session.Store, record.Id))
            {
                if (sent.Delete is null || e is not VivimException refused) throw;
                throw new VivimException(refused.Reason, $"the message is erased here, but others keep it: {e.Message}");
            }

            session.Report.Warnings.Add(e.Message);
        }

        return record.Id;
    }

    /// <summary>Signs and checks an event, and stages it. It waits from the caller's commit on.</summary>
    /// <exception cref="VivimException">The event is refused.</exception>
    public async Task<ReceivedEvent> StageAsync(string conversation, MessageEvent sent, CancellationToken cancellation)
    {
        await ValidateAsync(conversation, cancellation);
        conversation = session.FindNewest(conversation);
        sent.Salt = DeviceSession.GenerateSalt();
        sent.Sender = session.Self;
        sent.TimestampMs = session.NowMs;
        sent.Proof = MessageProof.Sign(sent, session.Options.Key, session.Options.Genesis.ChainId);
        MessageRules.Validate(sent, session.IsAgent);
        OperatorOptions.Enforce(session.MessageOptions, sent);
        var bytes = sent.ToByteString();
        var waiting = session.Store.Read(EventTable.ListOutbox);
        var record = new ReceivedEvent
        {
            Id = Hash256.Of(bytes.Span).ToString(),
            Event = bytes,
            Conversation = conversation,
            Sequence = Math.Max((ulong)sent.TimestampMs * 1_000, (waiting.LastOrDefault()?.Record.Sequence ?? 0) + 1),
        };
        session.Add(record, EventStage.Outbox);
        return record;
    }

    /// <summary>Takes an event out of the outbox, unless it may have left.</summary>
    public static bool TryWithdraw(DeviceStore store, string id)
    {
        if (store.Read(sql => EventTable.Find(sql, id)) is not { Stage: EventStage.Outbox } row) return false;
        if (store.ListCircles(row.Record.Conversation).Any(circle => PendingEntries.Carries(store.ReadCircle(circle).Pending, id)))
        {
            return false;
        }

        store.Stage(sql => EventTable.Remove(sql, id));
        store.Commit();
        return true;
    }

    /// <summary>The conversations that have waiting events.</summary>
    public List<string> ListConversations() =>
        [.. session.Store.Read(EventTable.ListOutbox).Select(row => row.Record.Conversation).Distinct()];

    /// <summary>
    /// Sends what waits. A message that its circle refuses stays as failed. A mere change goes, since its author cannot
    /// see or delete it.
    /// </summary>
    public async Task RetryAsync(string conversation, CancellationToken cancellation)
    {
        try
        {
            await FlushAsync(conversation, cancellation);
        }
        catch (VivimException e)
            when ((e.Reason == ErrorReason.CircleForbidden.Name || e.Reason == ErrorReason.CircleUnknown.Name)
                && !Conversation.IsOfFriends(conversation))
        {
            var waiting = session.Store.Read(EventTable.ListOutbox);
            foreach (var row in waiting.Where(row => row.Record.Conversation == conversation))
            {
                if (row.Event.Message is null) TryWithdraw(session.Store, row.Record.Id);
                else session.Store.Stage(sql => DeliveryTable.Fail(sql, row.Record.Id, e.Message));
            }

            session.Store.Commit();
            session.Report.Warnings.Add($"a message that waited in the outbox has failed: {e.Message}");
        }
    }

    private async Task FlushAsync(string conversation, CancellationToken cancellation)
    {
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
        var waiting = session.Store.Read(EventTable.ListOutbox).FindAll(row => row.Record.Conversation == conversation);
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

    private static bool IsPassing(Exception failure) =>
        failure is VivimException refused
            && (!LogWriter.IsFinal(refused) || refused.Reason == ErrorReason.HomeUnreachable.Name);

    private async Task ValidateAsync(string conversation, CancellationToken cancellation)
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

        await session.Chain.RequireRegisteredAsync([conversation], cancellation);
    }

    private async Task<LocalCircle> OpenAsync(string conversation, CancellationToken cancellation)
    {
        if (Conversation.FindCircle(conversation) is not { } id)
        {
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

        if (!exists && !state.IsRewound)
        {
            throw new VivimException(ErrorReason.CircleUnknown.Name, $"this node has no circle {id} that you are in");
        }

        await RosterWriter.TryMergeAsync(session, writer, circle, cancellation);
        return circle;
    }
}
