using Vivim.Devices.Store;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Events;

/// <summary>Derives a message from its event and the later changes.</summary>
internal static class MessageView
{
    public static SocialMessage Read(Sql sql, EventRow row)
    {
        var record = row.Record;
        var message = new SocialMessage(row.Event.Message)
        {
            Id = record.Id,
            Sender = row.Event.Sender,
            Recipients = { record.Recipients },
            TimestampMs = row.Event.TimestampMs,
            ExpiresMs = row.Event.ExpiresMs,
            Conversation = record.Conversation,
            IsByFormerKey = record.IsByFormerKey,
            IsPending = row.Stage == EventStage.Outbox,
            Sequence = record.Sequence,
        };
        message.Content ??= new MessageContent();
        if (message.IsDeleted || message.Type == MessageType.System) return message;

        var reactions = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var change in EventTable.ListChanges(sql, record))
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
}
