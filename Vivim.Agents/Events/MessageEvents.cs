using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;
using Vivim.Agents.Exchanges;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Delegates;

namespace Vivim.Agents.Events;

/// <summary>
/// The direct messages to an agent. Each is one private task, and each conversation has a cursor. A look takes one message
/// of a conversation, so that a long one keeps no other waiting, and the answer counts before the next message is taken.
/// </summary>
internal sealed class MessageEvents(EventScope scope) : IEventSource
{
    private const int MaxEarlier = 10;
    private const int MaxTextLength = 4_000;
    private const int MaxEarlierLength = 1_000;

    /// <summary>A log's sequences are microseconds since 1970.</summary>
    private const long SequencesPerMs = 1_000;

    private IMessageReader Messages => scope.Access.Messages;

    public async Task<List<AgentTask>> ListNew(int limit, CancellationToken cancellation)
    {
        if (!scope.Definition.WakesOn.HasMessages) return [];
        var owner = await OpenMailbox(cancellation);
        var logs = await Messages.ListLogs(owner, cancellation);
        var oldest = (scope.NowMs - EventScope.LookBackMs) * SequencesPerMs;
        var unread = await scope.Access.Store.Read(
            tables => logs
                .Where(log => log.Head > oldest)
                .Select(log => (Log: log, After: Math.Max(oldest, tables.Cursors.Find(scope.Agent.Name, log.Circle) ?? 0)))
                .Where(one => one.Log.Head > one.After)
                .OrderBy(one => one.Log.Head)
                .ToList(),
            cancellation);

        List<AgentTask> tasks = [];
        foreach (var (log, after) in unread.TakeWhile(_ => tasks.Count < limit))
        {
            if (await FindNext(owner, logs, log, after, cancellation) is { } message) tasks.Add(CreateTask(message));
        }

        return tasks;
    }

    /// <summary>Decrypts a task's message, and what the two have written shortly before. Nothing keeps these texts.</summary>
    public async Task<List<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation)
    {
        var facts = ToolJson.TryRead(task.Input);
        var owner = await OpenMailbox(cancellation);
        var logs = await Messages.ListLogs(owner, cancellation);
        var exchange = await ReadExchange(owner, logs, facts.Text("actor")!, facts.Get("atMs").GetInt64(), cancellation);
        var index = exchange.FindIndex(message => message.Id == facts.Text("message"));
        if (index < 0) return [];

        // The answers to earlier messages may have come after this one.
        var earlier = exchange.Where((message, at) => at < index || message.Sender != exchange[index].Sender);
        return
        [
            Describe("message", exchange[index], MaxTextLength),
            .. earlier.TakeLast(MaxEarlier).Select(message => Describe("same conversation", message, MaxEarlierLength)),
        ];
    }

    /// <summary>By the message's id, which stays if its log is restored.</summary>
    private static string NameCause(DirectMessage message) => $"message/{message.Id}";

    private static TaskText Describe(string relation, DirectMessage message, int maxLength) => new()
    {
        Relation = relation,
        Id = message.Id,
        Author = message.Sender,
        Text = string.Concat(message.Text.EnumerateRunes().Take(maxLength)),
    };

    private AgentTask CreateTask(DirectMessage message)
    {
        var task = scope.CreateTask(
            NameCause(message),
            $"Handle the private message from {message.Sender}",
            new { Event = "message", Actor = message.Sender, Message = message.Id, AtMs = message.Sequence / SequencesPerMs });
        task.IsPrivate = true;
        return task;
    }

    /// <summary>Finds the first message of a page that needs a decision, and moves the log's cursor up to it.</summary>
    private async Task<DirectMessage?> FindNext(
        MailboxOwner owner, List<DirectLog> logs, DirectLog log, long after, CancellationToken cancellation)
    {
        var page = await Messages.Read(owner, log, after, cancellation);
        var open = await scope.Access.Store.Read(
            tables => page.Messages.FindAll(one => one.Sender == log.Peer && scope.FindDecision(tables, NameCause(one)) is null),
            cancellation);
        var exchange = open is [var first, ..]
            ? await ReadExchange(owner, logs, log.Peer, first.Sequence / SequencesPerMs, cancellation)
            : [];
        var next = open.Find(message => HasTurn(exchange, message));
        var cursor = next is null ? page.Through : next.Sequence - 1;
        if (cursor > after) await scope.AdvanceCursor(log.Circle, cursor);
        return next;
    }

    /// <summary>Beyond its limit of turns, an agent leaves the other side the last word, as it does in posts.</summary>
    private bool HasTurn(List<DirectMessage> exchange, DirectMessage message)
    {
        var since = message.Sequence - (TurnCore.GetQuietMs(scope.Definition) * SequencesPerMs);
        var turns = exchange.Count(one => one.Sender != message.Sender && one.Sequence > since);
        return turns < TurnCore.GetLimit(scope.Definition, message.IsByAi);
    }

    /// <summary>
    /// Reads the messages with a person from shortly before a time on, oldest first. With somebody at another operator,
    /// each side writes to a log of its own.
    /// </summary>
    private async Task<List<DirectMessage>> ReadExchange(
        MailboxOwner owner, List<DirectLog> logs, string peer, long atMs, CancellationToken cancellation)
    {
        List<DirectMessage> messages = [];
        foreach (var log in logs.Where(log => log.Peer == peer))
        {
            var page = new DirectPage([], Through: (atMs - TurnCore.GetQuietMs(scope.Definition)) * SequencesPerMs, HasMore: true);
            while (page.HasMore)
            {
                page = await Messages.Read(owner, log, page.Through, cancellation);
                messages.AddRange(page.Messages);
            }
        }

        return [.. messages.DistinctBy(message => message.Id).OrderBy(message => message.Sequence)];
    }

    private async Task<MailboxOwner> OpenMailbox(CancellationToken cancellation) =>
        new(await Inboxes.GetReader(scope.Agent, cancellation), await scope.Agent.OpenKey(cancellation));
}
