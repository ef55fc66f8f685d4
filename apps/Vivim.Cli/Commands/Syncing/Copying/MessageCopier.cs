using Vivim.Devices;
using Vivim.Devices.Events;
using Vivim.Devices.Transfer;
using Vivim.Protocol.Circles;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>Copies the messages of an exported history, as the device shows them after all edits and deletions.</summary>
internal sealed class MessageCopier
{
    private readonly ExportedHistory history;

    /// <summary>Oldest first.</summary>
    private readonly List<V1.SocialMessage> messages;

    public MessageCopier(MessageDevice device, ExportedHistory history)
    {
        this.history = history;
        var ids = history.Events.Select(record => record.Id).ToHashSet();
        messages =
        [
            .. history.Events.Select(record => record.Conversation).Distinct()
                .SelectMany(conversation => device.History.List(new MessageQuery { Conversation = conversation }))
                .Where(message => ids.Contains(message.Id))
                .DistinctBy(message => message.Id)
                .OrderBy(message => message.Sequence),
        ];
    }

    /// <summary>Lists the CIDs of the files to fetch. A stranger must not be able to fill the person's disk.</summary>
    public IEnumerable<string> ListFiles()
    {
        var unaccepted = history.Circles.Where(circle => circle.Status > V1.MailboxStatus.Active)
            .Select(circle => circle.Conversation)
            .ToHashSet();
        return messages.Where(message => !unaccepted.Contains(message.Conversation))
            .SelectMany(message => message.Attachments, (_, file) => file.Cid);
    }

    /// <summary>Copies each conversation, the one with the latest message first.</summary>
    public async Task<List<CopiedConversation>> CopyAsync(
        FileCopier files, PersonNames people, CopyNames names, CancellationToken cancellationToken)
    {
        await people.LoadAsync(messages.SelectMany(ListPersons), cancellationToken);
        return
        [
            .. from conversation in messages.GroupBy(message => message.Conversation)
               orderby conversation.Last().Sequence descending
               let name = Name(conversation.Key, people)
               select new CopiedConversation(
                   conversation.Key, name, names.NamePage(name), [.. conversation.Select(one => Copy(one, files, people))]),
        ];
    }

    private static IEnumerable<string> ListPersons(V1.SocialMessage message) =>
    [
        message.Sender,
        message.Conversation,
        .. message.Reactions.Select(reaction => reaction.Person),
        .. message.Poll?.Votes.Select(vote => vote.Person) ?? [],
        .. message.Shared.Select(quoted => quoted.Author),
    ];

    private static CopiedMessage Copy(V1.SocialMessage message, FileCopier files, PersonNames people)
    {
        var time = AccountCopy.FormatTime(message.TimestampMs);
        var kind = message switch
        {
            { IsDeleted: true } => "deleted",
            { Type: V1.MessageType.System } => "system",
            { Call: not null } => "call",
            { IsPost: true } => "post",
            _ => "message",
        };
        var text = message.Content.Tool is { } tool ? $"{tool.Name} {tool.Json}" : message.Content.Text;
        var attachments = message.Attachments.Select(
            one => files.Copy(new CopiedFile(one.Cid, one.MediaType, one.Name, one.Alt), $"messages/{time[..10]}", one.Key));
        var options = message.Poll?.Options.Select((option, number) => new CopiedChoice(
            option, [.. message.Poll.Votes.Where(vote => vote.Option == number).Select(vote => people.Describe(vote.Person))]));
        var reactions = message.Reactions.GroupBy(reaction => reaction.Emoji, reaction => people.Describe(reaction.Person));
        var quotes = message.Shared.Select(
            one => new CopiedQuote(AccountCopy.FormatTime(one.TimestampMs), people.Describe(one.Author), one.Text));
        return new CopiedMessage(message.Id, time, kind, people.Describe(message.Sender), text)
        {
            Ai = message.Content.Ai,
            ReplyTo = message.ReplyTo.Length > 0 ? message.ReplyTo : null,
            Files = [.. attachments],
            EarlierTexts = message.EarlierTexts,
            Poll = [.. options ?? []],
            Reactions = [.. reactions.Select(same => new CopiedChoice(same.Key, [.. same]))],
            Quotes = [.. quotes],
        };
    }

    private string Name(string id, PersonNames people)
    {
        if (Conversation.IsOfFriends(id)) return $"Posts for friends by {people.Label(id.Split(':', 2)[1])}";
        if (Conversation.FindCircle(id) is not { } circle) return people.Label(id);
        return $"Circle {history.Circles.FirstOrDefault(one => one.Id == circle)?.Roster?.ShownName() ?? circle}";
    }
}
