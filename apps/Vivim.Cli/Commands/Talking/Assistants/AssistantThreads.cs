using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking.Assistants;

/// <summary>Finds the thread that the user means, and follows its answers.</summary>
internal static class AssistantThreads
{
    public const string Last = "last";
    public const string Description = $"The thread's id, its first digits, or '{Last}'";

    /// <summary>An answer has at most 8 rounds of 60 KiB, so only a dishonest node sends more.</summary>
    private const int MaxFollowedBytes = 16 << 20;

    public static Argument<string> ThreadArgument() =>
        new("THREAD") { Description = Description, DefaultValueFactory = static _ => Last };

    /// <exception cref="CommandFailedException">No thread has such an id, or several have.</exception>
    public static async Task<string> FindThreadAsync(this ChatClient chat, string text, CancellationToken cancellationToken)
    {
        var threads = (await chat.ListThreadsAsync(cancellationToken)).Threads;
        var prefix = PastedText.CleanCode(text).ToLowerInvariant();
        var found = prefix == Last
            ? threads.Take(1)
            : threads.Where(one => prefix.Length > 0 && one.Id.StartsWith(prefix, StringComparison.Ordinal));
        return found.ToList() switch
        {
            [var only] => only.Id,
            [] => throw new CommandFailedException(
                "CHAT_THREAD_UNKNOWN", $"you have no thread '{text}'; see: vivim chat list"),
            _ => throw new CommandFailedException("ID_AMBIGUOUS", $"several threads' ids begin with '{text}'"),
        };
    }

    /// <summary>Waits until no answer is running, and shows the messages after a number.</summary>
    public static async Task ShowAnswersAsync(
        this ChatClient chat, CommandContext context, string thread, ulong after, CancellationToken cancellationToken)
    {
        SortedDictionary<ulong, V1.ChatThreadMessage> messages = [];
        var bytes = 0;
        await foreach (var update in chat.WatchThreadAsync(thread, after, cancellationToken))
        {
            bytes += update.CalculateSize() + 16;
            if (bytes > MaxFollowedBytes) throw new CommandFailedException("MALFORMED", "the node's answer does not end");
            // Each message comes whole once more when it ends.
            if (update.Message is { } message) messages[message.Number] = message;
        }

        var read = new V1.ReadChatThreadResponse { Thread = new() { Id = thread }, Messages = { messages.Values } };
        context.ShowAnswer(read, page =>
        {
            page.Line($"thread {thread}");
            foreach (var message in read.Messages) ChatOutput.Write(page, message);
        });
        if (read.Messages.LastOrDefault() is { State: V1.ChatAnswerState.Failed, Failure: var failure })
        {
            var parts = failure.Split(": ", 2);
            throw new CommandFailedException(parts[0], parts[^1]);
        }
    }
}
