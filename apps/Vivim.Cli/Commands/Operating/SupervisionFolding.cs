using System.Diagnostics;
using System.Runtime.CompilerServices;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>Turns a supervision stream into lines. Events about workers wait briefly for the rest of their story.</summary>
internal static class SupervisionFolding
{
    /// <summary>The longest wait of a story. A worker's first restart takes less.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);

    /// <summary>A pause of the stream after which finished stories are told. The node sends twice as often.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Yields other events at once, and the stories that still wait when the stream ends or fails.</summary>
    public static async IAsyncEnumerable<SupervisionLine> Fold(
        Func<CancellationToken, IAsyncEnumerable<WatchSupervisionResponse>> watch,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var items = watch(reading.Token).GetAsyncEnumerator(reading.Token);
        var stories = new WorkerStories();
        var waited = new Stopwatch();
        var openedMs = 0L;
        var next = items.MoveNextAsync().AsTask();
        try
        {
            while (true)
            {
                await ((Task)next.WaitAsync(Pause, CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var isPaused = !next.IsCompleted;
                var item = !isPaused && next.IsCompletedSuccessfully && await next ? items.Current : null;
                var hasEnded = !isPaused && item is null;

                // Earlier events arrive at once, so their own times close a window too.
                var isOver = waited.Elapsed >= Window || item?.Event?.AtMs - openedMs >= Window.TotalMilliseconds;
                if (hasEnded || isOver || (isPaused && stories.IsSettled))
                {
                    foreach (var story in stories.Take()) yield return SupervisionLine.Of(story);
                    waited.Reset();
                }

                if (hasEnded) break;
                if (item is null) continue;

                if (item.Event is null || !stories.TryAdd(item.Node, item.Event))
                {
                    yield return SupervisionLine.Of(item);
                }
                else if (!waited.IsRunning && stories.HasNews)
                {
                    waited.Start();
                    openedMs = item.Event.AtMs;
                }

                next = items.MoveNextAsync().AsTask();
            }

            // Throws the stream's failure, if it has one.
            await next;
        }
        finally
        {
            // An enumerator cannot be disposed of during a read.
            await reading.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
