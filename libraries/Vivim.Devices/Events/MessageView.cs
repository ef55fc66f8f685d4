using Vivim.Devices.Store;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Events;

/// <summary>Derives a message from its event and the later changes.</summary>
internal static class MessageView
{
    public static SocialMessage Read(Sql sql, EventRow row, string self)
    {
        var record = row.Record;
        var message = new SocialMessage(row.Event.Message)
        {
            Id = record.Id,
            Sender = row.Event.Sender,
            Recipients = { record.Recipients },
            TimestampMs = row.Event.TimestampMs,
            ExpiresMs = row.Event.ExpiresMs,
            Conversation = LineageTable.FindNewest(sql, record.Conversation) ?? record.Conversation,
            IsByFormerKey = record.IsByFormerKey,
            IsPending = row.Stage == EventStage.Outbox,
            Sequence = record.Sequence,
        };
        message.Content ??= new MessageContent();
        message.Gap = row.IsSystem ? GapTable.ReadState(sql, record.Id) : GapState.Unspecified;
        message.Delivery = row.IsSystem || message.Sender != self ? null : ReadDelivery(sql, row);
        if (message.IsDeleted || message.Type == MessageType.System) return message;

        var reactions = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var change in ListChanges(sql, record, self))
        {
            if (change.Event.React is { } react) reactions[change.Event.Sender] = react.Emoji;
            // A vote that expired before its poll would make room for a second one.
            if (change.Event.Vote is { } cast && message.Poll is { } poll && change.Event.ExpiresMs == message.ExpiresMs)
            {
                Polls.Count(poll, change.Event.Sender, cast.Vote, change.Record.Sequence);
            }

            if (change.Event.Report is { } report && message.Call is { } call)
            {
                if (report.Outcome > call.Outcome) call.Outcome = report.Outcome;
                call.DurationS = Math.Max(call.DurationS, report.DurationS);
            }

            // An edit would change what people have voted on, and a call has no text.
            if (message.Poll is not null || message.Call is not null) continue;
            if (change.Event.Edit is not { } edit || change.Event.Sender != message.Sender) continue;
            message.EarlierTexts.Add(message.Content.Text);
            message.Content.Text = edit.Text;
            message.IsByFormerKey |= change.Record.IsByFormerKey;
        }

        message.Reactions.AddRange(reactions.Where(one => one.Value.Length > 0)
            .Select(one => new MessageReaction { Person = one.Key, Emoji = one.Value }));
        return message;
    }

    /// <summary>Lists the events whose texts <see cref="Read"/> shows.</summary>
    public static List<MessageEvent> ListVersions(Sql sql, EventRow row)
    {
        if (row.IsSystem || row.Event.Message is not { IsDeleted: false, Call: null } message) return [];
        if (message.Poll is not null) return [row.Event];
        var changes = EventTable.ListChanges(sql, row.Record).Select(change => change.Event);
        return [row.Event, .. changes.Where(change => change.Edit is not null && change.Sender == row.Event.Sender)];
    }

    public static MessageDelivery ReadDelivery(Sql sql, EventRow row)
    {
        var record = row.Record;
        var delivery = new MessageDelivery
        {
            Readers = Conversation.IsOfFriends(record.Conversation) ? 0 : (uint)Readers.Count(record),
            DeliveredTo = { DeliveryTable.ListConfirmers(sql, record.Id).Where(one => Readers.Include(record, one)) },
        };
        if (delivery.Readers > 0 && delivery.DeliveredTo.Count >= delivery.Readers)
        {
            delivery.State = DeliveryState.Delivered;
        }
        else if (DeliveryTable.FindFailure(sql, record.Id) is { } failure)
        {
            delivery.State = DeliveryState.Failed;
            delivery.Failure = failure;
        }
        else
        {
            delivery.State = row.Stage == EventStage.Outbox ? DeliveryState.Waiting : DeliveryState.Sent;
        }

        return delivery;
    }

    /// <summary>Of the changes outside a message's conversation, only friends' reactions count.</summary>
    private static List<EventRow> ListChanges(Sql sql, ReceivedEvent message, string self)
    {
        var changes = EventTable.ListChanges(sql, message);
        if (!Conversation.IsOfFriends(message.Conversation)) return changes;
        var answers = EventTable.ListReactions(sql, message.Id)
            .Where(row => Readers.MayAnswerIn(message, row.Record.Conversation, self));
        return [.. changes.Concat(answers).OrderBy(row => row.Record.Sequence)];
    }
}
