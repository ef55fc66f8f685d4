using Vivim.Actors.Workers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Storage.Feeds;

namespace Vivim.Social.Projections;

/// <summary>
/// The worker <c>messageidx</c>: fetches the documents of posts, so that feeds can show their texts and search can find them.
/// </summary>
/// <param name="batchSize">The documents of one transaction.</param>
internal sealed class TextIndex(FeedStore store, IPostContent content, TimeProvider clock, int batchSize = 500) : IProjection
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "messageidx";

    private const int BatchesAtOnce = 8;
    private const int AtOnce = 4;
    private const long TolerableWaiting = 10_000;

    /// <summary>Streams wait out this many failed fetches of a pinned document, since its node may only have been slow.</summary>
    private const int HopefulAttempts = 2;

    /// <summary>The pause after the first failure. It doubles up to 18 hours, since anybody can name documents that do not exist.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);

    /// <summary>After this time the worker begins no further batch of fresh posts, but looks for newer ones.</summary>
    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(1);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task Advance(CancellationToken cancellation)
    {
        var written = store.NextWrite;
        var (fresh, retries) = await store.ReadForWorker(Due, cancellation);
        if (fresh.Count + retries.Count == 0)
        {
            await written.WaitAsync(FirstPause, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        // The retries are a batch of their own. So they delay no text of this round, and a backlog does not starve them.
        var begun = clock.GetTimestamp();
        var batches = fresh.Chunk(batchSize).TakeWhile((_, number) => number == 0 || clock.GetElapsedTime(begun) < LongestRound)
            .Concat(retries.Chunk(AtOnce));
        // One batch is fetched while the one before it is written.
        var writing = Task.CompletedTask;
        try
        {
            foreach (var batch in batches)
            {
                var outcomes = await Fetch(batch, cancellation);
                await writing;
                writing = store.Write(feeds => Array.ForEach(outcomes, write => write(feeds)), cancellation);
            }
        }
        finally
        {
            await writing;
        }
    }

    public Task Discard(CancellationToken cancellation) => store.Write(TextTables.Requeue, cancellation);

    public async Task<WorkerHealth> Report(CancellationToken cancellation)
    {
        var waiting = await store.ReadForWorker(TextTables.Waiting, cancellation);
        return new WorkerHealth(waiting > TolerableWaiting ? HealthStatus.Degraded : HealthStatus.Healthy, $"{waiting} posts wait");
    }

    /// <summary>Nobody can read a text while the posts are being copied, so the copy has the writer to itself.</summary>
    private (List<MissingText> Fresh, List<MissingText> Retries) Due(FeedConnection feeds) =>
        feeds.PositionOf(PostProjection.TypeName) is null
            ? ([], [])
            : (TextTables.Fresh(feeds, batchSize * BatchesAtOnce), TextTables.Overdue(feeds, NowMs, AtOnce));

    private async Task<Action<FeedConnection>[]> Fetch(MissingText[] batch, CancellationToken cancellation)
    {
        // FTS5 writes a segment whenever a row comes out of order.
        Array.Sort(batch, static (one, other) => one.Post.Created.CompareTo(other.Post.Created));
        var own = await content.ReadOwn([.. batch.Select(missing => missing.Post.Latest.Files.Document)], cancellation);
        var outcomes = new Action<FeedConnection>[batch.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellation };
        await Parallel.ForAsync(0, batch.Length, options, async (i, token) => outcomes[i] = await Fetch(batch[i], own[i], token));
        return outcomes;
    }

    /// <param name="own">The document, if this node has it.</param>
    /// <returns>What to write about the document.</returns>
    private async Task<Action<FeedConnection>> Fetch(MissingText missing, byte[]? own, CancellationToken cancellation)
    {
        var (post, cid) = (missing.Post, missing.Post.Latest.Files.Document);
        try
        {
            if ((own ?? await content.Fetch(cid, cancellation)) is not { } bytes)
                return Retry($"asked the pins of this cluster, and nobody has pinned {cid}");
            var document = post.Latest.Open(bytes, post.Author);
            var words = SearchWords.Of(string.Join('\n', document.Captions.Select(caption => caption.Alt).Prepend(document.Text)));
            return feeds => TextTables.Store(feeds, post, bytes, words);
        }
        catch (MalformedException e)
        {
            return feeds => TextTables.Postpone(feeds, post, $"its document is invalid: {e.Message}", long.MaxValue);
        }
        catch (CallRefusedException e)
        {
            return Retry(missing.Attempts < HopefulAttempts ? null : e.Message);
        }

        Action<FeedConnection> Retry(string? problem)
        {
            var dueAtMs = NowMs + ((long)FirstPause.TotalMilliseconds << Math.Min(missing.Attempts, 15));
            return feeds => TextTables.Postpone(feeds, post, problem, dueAtMs);
        }
    }
}
