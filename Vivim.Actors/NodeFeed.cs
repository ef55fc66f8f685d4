using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;

namespace Vivim.Actors;

/// <summary>One page of a node's numbered log.</summary>
public interface INodePage
{
    /// <summary>The node's name, or its address if it has no name.</summary>
    string Node { get; }

    /// <summary>Distinguishes two runs of a node at the same address.</summary>
    int Incarnation { get; }

    /// <summary>The sequence number after which the next read continues.</summary>
    ulong Next { get; }

    /// <summary>Whether there is nothing new.</summary>
    bool IsEmpty { get; }

    /// <summary>Whether the page is full, so that more entries may be available immediately.</summary>
    bool IsFull { get; }
}

/// <summary>Describes how to query one kind of log on each node.</summary>
/// <param name="Actor">The name under /user of the actor that keeps the log.</param>
/// <param name="Tail">Builds a request for a given number of the newest entries.</param>
/// <param name="After">Builds a request for the entries after a sequence number of a node incarnation.</param>
public sealed record NodeQuestions(string Actor, Func<int, object> Tail, Func<int, ulong, object> After);

/// <summary>
/// Reads a log that every node of the cluster keeps. The feed polls each node twice a second, but no faster than the reader consumes pages.
/// It buffers only a few pages for a slow reader, and reports entries that the nodes drop meanwhile as lost.
/// Each node's pages arrive in order.
/// </summary>
/// <typeparam name="TPage">The type of a node's reply.</typeparam>
public sealed class NodeFeed<TPage>(ActorSystem system, NodeQuestions questions)
    where TPage : class, INodePage
{
    private const int PagesAhead = 4;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    private readonly Cluster cluster = Cluster.Get(system);

    /// <summary>The newest entries of every node that answers.</summary>
    public async Task<IReadOnlyList<TPage>> Tails(int count, CancellationToken cancellation)
    {
        var tails = await Tails(Members(), count, cancellation);
        return [.. tails.OfType<TPage>()];
    }

    /// <summary>
    /// Returns one page of the newest entries from each node, then streams new pages one at a time until cancelled.
    /// An unresponsive node is read from the time it first answers. A node that joins later is read from its first entry.
    /// </summary>
    /// <param name="last">The number of past entries to return per node.</param>
    public async IAsyncEnumerable<IReadOnlyList<TPage>> Watch(int last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var members = Members();
        var tails = await Tails(members, last, cancellation);
        yield return [.. tails.OfType<TPage>()];

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var pages = Channel.CreateBounded<TPage>(PagesAhead);
        var readers = Enumerable.Range(0, members.Count).ToDictionary(i => members[i], i =>
            Watch(members[i], tails[i] is { } tail ? (tail.Incarnation, tail.Next) : null, pages.Writer, stop.Token));
        var joining = WatchJoining(readers, pages.Writer, stop.Token);
        try
        {
            await foreach (var page in pages.Reader.ReadAllAsync(cancellation)) yield return [page];
        }
        finally
        {
            await stop.CancelAsync();
            await joining;
        }
    }

    private Task<IReadOnlyList<TPage?>> Tails(IReadOnlyList<UniqueAddress> members, int count, CancellationToken cancellation) =>
        PromptAnswers.Gather(
            [.. members.Select(member => Ask(member, questions.Tail(count), cancellation))], TimeProvider.System, cancellation);

    private IReadOnlyList<UniqueAddress> Members() => [.. cluster.State.Members
        .Where(member => member.Status is MemberStatus.Up or MemberStatus.WeaklyUp or MemberStatus.Leaving or MemberStatus.Exiting)
        .Select(member => member.UniqueAddress)];

    /// <summary>Watches each member that joins, until cancelled. Returns once all readers have stopped.</summary>
    private async Task WatchJoining(Dictionary<UniqueAddress, Task> readers, ChannelWriter<TPage> pages, CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Poll, cancellation);
                foreach (var gone in readers.Where(reader => reader.Value.IsCompleted).Select(reader => reader.Key).ToList())
                {
                    await readers[gone];
                    readers.Remove(gone);
                }

                foreach (var joined in Members().Where(member => !readers.ContainsKey(member)))
                    readers[joined] = Watch(joined, (joined.Uid, 0), pages, cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(readers.Values);
        }
        catch (Exception e)
        {
            pages.TryComplete(e);
        }
    }

    /// <summary>Forwards a member's new entries until the member leaves or the reader cancels.</summary>
    /// <param name="known">The position read so far, or null if the member has not answered yet.</param>
    private async Task Watch(
        UniqueAddress member, (int Incarnation, ulong Next)? known, ChannelWriter<TPage> pages, CancellationToken cancellation)
    {
        try
        {
            while (Members().Contains(member))
            {
                var read = await Ask(member, known is { } at ? questions.After(at.Incarnation, at.Next) : questions.Tail(0), cancellation);
                if (read is { IsEmpty: false }) await pages.WriteAsync(read, cancellation);
                if (read is not null) known = (read.Incarnation, read.Next);
                if (read is not { IsFull: true }) await Task.Delay(Poll, cancellation);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The reader has gone.
        }
    }

    /// <returns>Null if the member does not answer in time.</returns>
    private async Task<TPage?> Ask(UniqueAddress member, object question, CancellationToken cancellation)
    {
        try
        {
            return await system.ActorSelection(new RootActorPath(member.Address) / "user" / questions.Actor)
                .Ask<TPage>(question, AnswerLimit, cancellation);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
