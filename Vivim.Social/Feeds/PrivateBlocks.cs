using System.Threading.Channels;
using Vivim.Extensions;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Projections;
using Vivim.Social.Tables;
using PreferenceKind = Vivim.Protocol.V1.PreferenceKind;

namespace Vivim.Social.Feeds;

/// <summary>
/// Copies the cluster's confirmed blocks into this node's feeds, where they hide replies and follows from all readers.
/// It copies one person's at each change, and everybody's now and then, because a notice can get lost. Thread-safe.
/// </summary>
internal sealed class PrivateBlocks(ContentStores stores, FeedStore store) : IDisposable
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    private readonly Channel<Did> changed = Channel.CreateUnbounded<Did>();

    /// <summary>One copy runs at a time, or an earlier read could be written after a later one.</summary>
    private readonly SemaphoreSlim turn = new(1);

    /// <summary>The loop's wait for a change, which outlasts a round without one.</summary>
    private Task? news;

    public Loop Loop => new("private-blocks", async step =>
    {
        var reset = store.NextReset;
        await Copy(person: null, step.Cancellation);
        var due = Task.WhenAny(reset, Task.Delay(RefreshInterval, stores.Clock, step.Cancellation));
        while (!due.IsCompleted)
        {
            if (news is not { IsCompleted: false }) news = changed.Reader.WaitToReadAsync().AsTask();
            await step.Idle(Task.WhenAny(due, news));
            while (changed.Reader.TryRead(out var person)) await Copy(person, step.Cancellation);
        }
    });

    /// <summary>Has the loop copy the blocks of a person, which have changed.</summary>
    public void Invalidate(string owner)
    {
        if (Did.TryParse(owner, out var person)) changed.Writer.TryWrite(person);
    }

    /// <param name="person">Whose blocks to copy, or null for everybody's.</param>
    public async Task Copy(Did? person, CancellationToken cancellation)
    {
        await turn.WaitAsync(cancellation);
        try
        {
            var rows = await stores.Preferences(
                table => table.ListWithValue(PreferenceKind.Block, BlockValues.Confirmed, person?.ToString()), cancellation);
            var blocks = rows.ConvertAll(row => new BlockPair(Did.Parse(row.Key), Did.Parse(row.Value)));
            await store.Write(feeds => BlockTable.ReplacePrivate(feeds, person, blocks), cancellation);
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dispose() => turn.Dispose();
}
