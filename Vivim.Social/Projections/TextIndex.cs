using Vivim.Actors.Workers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Storage.Feeds;

namespace Vivim.Social.Projections;

/// <summary>
/// The worker <c>messageidx</c>: fetches the documents of posts, so that feeds can show their texts and search can find them.
/// </summary>
internal sealed class TextIndex(FeedStore store, IPostContent content, TimeProvider clock) : IProjection
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "messageidx";

    private const int Batch = 500;
    private const int AtOnce = 4;
    private const long TolerableWaiting = 10_000;

    /// <summary>The pause after the first failure. It doubles up to 18 hours, since anybody can name documents that do not exist.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task Advance(CancellationToken cancellation)
    {
        var written = store.NextWrite;
        var due = await store.Look(feeds => TextTables.Due(feeds, NowMs, Batch), cancellation);
        if (due.Count == 0)
        {
            await written.WaitAsync(FirstPause, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        var outcomes = new Action<FeedConnection>[due.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellation };
        await Parallel.ForAsync(0, due.Count, options, async (i, token) => outcomes[i] = await Fetch(due[i], token));
        // FTS5 writes a segment whenever a row comes out of order.
        Array.Sort([.. due.Select(missing => missing.Post.Created)], outcomes);
        await store.Write(feeds => Array.ForEach(outcomes, write => write(feeds)), cancellation);
    }

    public Task Discard(CancellationToken cancellation) => store.Write(TextTables.Requeue, cancellation);

    public async Task<WorkerHealth> Report(CancellationToken cancellation)
    {
        var waiting = await store.Look(TextTables.Waiting, cancellation);
        return new WorkerHealth(waiting > TolerableWaiting ? HealthStatus.Degraded : HealthStatus.Healthy, $"{waiting} posts wait");
    }

    /// <returns>What to write about the document.</returns>
    private async Task<Action<FeedConnection>> Fetch(MissingText missing, CancellationToken cancellation)
    {
        var post = missing.Post;
        try
        {
            var bytes = await content.ReadDocument(post.Latest.Files.Document, cancellation);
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
            var dueAtMs = NowMs + ((long)FirstPause.TotalMilliseconds << Math.Min(missing.Attempts, 15));
            return feeds => TextTables.Postpone(feeds, post, e.Message, dueAtMs);
        }
    }
}
