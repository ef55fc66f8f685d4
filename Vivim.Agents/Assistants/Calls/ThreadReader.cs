using System.Runtime.CompilerServices;
using Vivim.Actors.Stores;
using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.Tables;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Calls;

/// <summary>
/// Reads a person's threads. The open message comes from the entity, which alone knows whether it is still running.
/// Each method refuses by throwing <see cref="Protocol.Errors.CallRefusedException"/>. Thread-safe.
/// </summary>
public sealed class ThreadReader
{
    /// <summary>The size of a page, unless one message is larger.</summary>
    public const int PageBytes = 512 << 10;

    private const int PageSize = 50;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(80);

    private readonly IChatEntities entities;
    private readonly TableStore store;
    private readonly TimeProvider clock;

    internal ThreadReader(IChatEntities entities, TableStore store, TimeProvider clock)
    {
        this.entities = entities;
        this.store = store;
        this.clock = clock;
    }

    /// <summary>Lists the threads, the latest first.</summary>
    public async Task<ListChatThreadsResponse> List(Did person, CancellationToken cancellation)
    {
        var records = await store.Read(sql => ChatTables.ListThreads(sql, person.ToString()), cancellation);
        return new()
        {
            Threads = { records.Select(record => record.Thread).OrderByDescending(thread => thread.UpdatedMs) },
        };
    }

    /// <summary>Reads one page.</summary>
    public async Task<ReadChatThreadResponse> Read(
        Did person, ReadChatThreadRequest request, CancellationToken cancellation)
    {
        var record = await Find(person, request.Thread, cancellation);
        var last = request.Before == 0 ? record.Thread.Last : Math.Min(record.Thread.Last, request.Before - 1);
        var messages = await ListMessages(person, record, last - Math.Min(last, PageSize) + 1, last, cancellation);
        var bytes = messages.Sum(message => message.CalculateSize());
        while (bytes > PageBytes && messages.Count > 1)
        {
            bytes -= messages[0].CalculateSize();
            messages.RemoveAt(0);
        }

        return new ReadChatThreadResponse { Thread = record.Thread, Messages = { messages } };
    }

    /// <summary>Yields the messages after a number and their changes, until no answer is running.</summary>
    public async IAsyncEnumerable<ChatUpdate> Watch(
        Did person, WatchChatThreadRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var finished = request.After;
        ChatThreadMessage? running = null;
        while (await Find(person, request.Thread, cancellation) is var record && finished < record.Thread.Last)
        {
            var last = Math.Min(record.Thread.Last, finished + PageSize);
            var messages = await ListMessages(person, record, finished + 1, last, cancellation);
            foreach (var message in messages)
            {
                var isRunning = message.State == ChatAnswerState.Running;
                if (!isRunning || message.Number != running?.Number || message.Text.Length < running.Text.Length)
                {
                    yield return new ChatUpdate { Message = message };
                }
                else if (message.Text.Length > running.Text.Length)
                {
                    yield return new ChatUpdate { AppendedText = message.Text[running.Text.Length..] };
                }

                running = isRunning ? message : null;
            }

            finished = running is null ? last : last - 1;
            if (running is not null) await Task.Delay(PollInterval, clock, cancellation);
        }
    }

    internal async Task<ThreadRecord> Find(Did person, string thread, CancellationToken cancellation)
    {
        var command = new ChatCommand { Owner = person.ToString(), Read = new() { Thread = ThreadIds.Validate(thread) } };
        return (await entities.Send(command, cancellation)).Thread;
    }

    private async Task<List<ChatThreadMessage>> ListMessages(
        Did person, ThreadRecord record, ulong first, ulong last, CancellationToken cancellation)
    {
        var open = record.Open?.Message is { } message && message.Number == last ? message : null;
        var lastClosed = open is null ? last : last - 1;
        var closed = lastClosed < first
            ? []
            : await store.Read(
                sql => ChatTables.ListMessages(sql, person.ToString(), record.Thread.Id, first, lastClosed), cancellation);
        return [.. closed.Select(one => one.Message).Append(open).OfType<ChatThreadMessage>()];
    }
}
