using Vivim.Client;

namespace Vivim.Benchmarks.Ageing;

/// <summary>Appends signed entries to a circle of one. It keeps no store, so that people can come and go quickly.</summary>
internal sealed class BareMailbox(VivimClient client, Author author) : IMemberMailbox
{
    private readonly IMessagingClient messaging = client.Messaging(author.Key);
    private readonly CircleWriter circle = new(author);
    private Task lastMessage = Task.CompletedTask;
    private ulong readUpTo;

    public Task BeginConversation() => messaging.AppendEntryAsync(new() { Entry = circle.SignCreation(), Home = author.Home });

    public Task Watch(CancellationToken closing) => messaging.WatchMailboxAsync(closing).CountAsync(closing).AsTask();

    /// <summary>Appends a message after the previous one, and reads it back. Calls must not overlap.</summary>
    public Task Send()
    {
        lastMessage = SendAfter(lastMessage);
        return lastMessage;
    }

    public void Dispose()
    {
    }

    private async Task SendAfter(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await messaging.AppendEntryAsync(new() { Entry = circle.SignMessage(), Home = author.Home });
        readUpTo = (await messaging.ReadEntriesAsync(new() { Circle = circle.Id, After = readUpTo })).Next;
    }
}
