using System.Collections.Concurrent;
using Vivim.Extensions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Social.Content.Documents;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// The worker <c>messageidx</c>: fetches the documents of posts and profiles, so that feeds can show them and search can find them.
/// The first attempt asks the cluster, the second also the protected peers, the next two also strangers, and later ones
/// the author's operator.
/// </summary>
/// <param name="batchSize">The documents of one transaction.</param>
internal sealed class TextIndex(FeedStore store, IPostContent content, TimeProvider clock, int batchSize = 500) : IProjection
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "messageidx";

    private const int BatchesAtOnce = 8;
    private const int AtOnce = 4;

    /// <summary>The retries under way for each <see cref="Reach"/>. A retry mostly waits for a distant node.</summary>
    private const int RetriesAtOnce = 64;

    /// <summary>The first attempt that dials. Until then a text spreads among neighbours, which spares its operator.</summary>
    private const int DiallingAttempt = 4;

    private const int MaxOffers = 4_096;
    private const long TolerableWaiting = 10_000;

    /// <summary>Streams wait out this many failed fetches of a pinned document, since its node may only have been slow.</summary>
    private const int HopefulAttempts = 2;

    /// <summary>The pause after the first failure. It doubles up to 18 hours, since anybody can name documents that do not exist.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);

    /// <summary>After this time the worker begins no further batch of fresh posts, but looks for newer ones.</summary>
    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(1);

    /// <summary>How often a batch of the postponed documents is looked for in this node's own store.</summary>
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);

    /// <summary>Retries outlast a round, so a slow outsider delays no other text. They only fetch, and a later round writes.</summary>
    private readonly Dictionary<long, (Reach Reach, Task<Action<FeedConnection>> Outcome)> retries = [];

    private readonly ConcurrentQueue<(MissingText Text, byte[] Bytes)> offers = [];

    /// <summary>The documents that the write under way has stored.</summary>
    private readonly ConcurrentQueue<(Cid Cid, byte[] Bytes)> stored = [];

    private long lastSweep = clock.GetTimestamp();
    private long sweptKey;

    public string Name => TypeName;

    /// <summary>Null if no neighbour waits for texts, or sends any late.</summary>
    public TextExchange? Exchange { get; init; }

    /// <summary>Null if no document comes ahead of its block.</summary>
    public ArrivedDocuments? Arrived { get; init; }

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task Advance(LoopStep step)
    {
        var cancellation = step.Cancellation;
        var isIndexed = await store.ReadForWorker(TextTables.IsIndexed, cancellation);
        if (!isIndexed)
        {
            await store.Write(feeds => TextTables.Reindex(feeds, batchSize * BatchesAtOnce, GetWords), cancellation);
        }

        if (clock.GetElapsedTime(lastSweep) >= SweepInterval) await Sweep(cancellation);
        var written = store.NextWrite;
        await StoreOffers(cancellation);
        var (fresh, overdue) = await store.ReadForWorker(Due, cancellation);
        step.ReportBacklog(fresh.Count + overdue.Count);
        foreach (var missing in overdue)
        {
            var reach = ReachOf(missing);
            if (!retries.ContainsKey(missing.Key) && retries.Values.Count(retry => retry.Reach == reach) < RetriesAtOnce)
                retries[missing.Key] = (reach, FetchAgain(missing, cancellation));
        }

        if (fresh.Count > 0) await FetchFresh(fresh, cancellation);
        var done = retries.Where(retry => retry.Value.Outcome.IsCompleted).OrderBy(retry => retry.Key).ToList();
        done.ForEach(retry => retries.Remove(retry.Key));
        // A worker that has stopped leaves cancelled retries behind. Their posts are still due.
        var outcomes = await Task.WhenAll(done.Select(retry => retry.Value.Outcome).Where(outcome => !outcome.IsCanceled));
        await Write(outcomes, cancellation);
        if (fresh.Count > 0 || done.Count > 0 || !isIndexed) return;
        var news = Task.WhenAny([written, .. retries.Values.Select(retry => retry.Outcome)]);
        await step.Idle(news, FirstPause, clock);
    }

    /// <summary>Accepts a late answer of any neighbour for a text. Thread-safe.</summary>
    public void Expect(MissingText text) => Exchange?.Expect(text.Revision.Files.Document, bytes => Offer(text, bytes));

    /// <summary>Has the next round store a document that came outside its attempts. Thread-safe.</summary>
    public void Offer(MissingText text, byte[] bytes)
    {
        if (offers.Count >= MaxOffers) return;
        offers.Enqueue((text, bytes));
        store.SignalWrite();
    }

    public Task Discard(CancellationToken cancellation) => store.Write(TextTables.Requeue, cancellation);

    public async Task<HealthResult> Report(CancellationToken cancellation)
    {
        var waiting = await store.ReadForWorker(TextTables.Waiting, cancellation);
        return new HealthResult(waiting > TolerableWaiting ? HealthStatus.Degraded : HealthStatus.Healthy, $"{waiting} posts wait")
        {
            Signs = [new("waiting-posts", waiting, TolerableWaiting)],
        };
    }

    private static string GetWords(Document document, bool isProfile) =>
        SearchWords.Of(isProfile ? document.Name : string.Join('\n', document.ListTextsWithAlts()));

    private static Reach ReachOf(MissingText missing) =>
        missing.Attempts >= DiallingAttempt ? Reach.Network : (Reach)Math.Min(missing.Attempts, (int)Reach.Strangers);

    private async Task Write(Action<FeedConnection>[] outcomes, CancellationToken cancellation)
    {
        if (outcomes.Length == 0) return;
        await store.Write(feeds => Array.ForEach(outcomes, write => write(feeds)), cancellation);
        while (stored.TryDequeue(out var document)) Exchange?.Spread(document.Cid, document.Bytes);
    }

    private async Task StoreOffers(CancellationToken cancellation)
    {
        List<Action<FeedConnection>> outcomes = [];
        while (outcomes.Count < batchSize && offers.TryDequeue(out var offer))
        {
            outcomes.Add(await Fetch(offer.Text, offer.Bytes, cancellation));
        }

        await Write([.. outcomes], cancellation);
    }

    /// <summary>An author who moves here uploads documents for which the node may have begun a pause of hours.</summary>
    private async Task Sweep(CancellationToken cancellation)
    {
        lastSweep = clock.GetTimestamp();
        var soonMs = NowMs + (long)SweepInterval.TotalMilliseconds;
        var batch = await store.ReadForWorker(feeds => TextTables.Postponed(feeds, sweptKey, soonMs, batchSize), cancellation);
        sweptKey = batch.Count == batchSize ? batch[^1].Key : 0;
        if (batch.Count == 0) return;
        var own = await content.ReadOwn([.. batch.Select(missing => missing.Revision.Files.Document)], cancellation);
        var found = Enumerable.Range(0, batch.Count).Where(i => own[i] is not null);
        var outcomes = await Task.WhenAll(found.Select(i => Fetch(batch[i], own[i], cancellation)));
        await Write(outcomes, cancellation);
    }

    private async Task FetchFresh(List<MissingText> fresh, CancellationToken cancellation)
    {
        var begun = clock.GetTimestamp();
        var batches = fresh.Chunk(batchSize).TakeWhile((_, number) => number == 0 || clock.GetElapsedTime(begun) < LongestRound);
        // One batch is fetched while the one before it is written.
        var writing = Task.CompletedTask;
        try
        {
            foreach (var batch in batches)
            {
                var outcomes = await Fetch(batch, cancellation);
                await writing;
                writing = Write(outcomes, cancellation);
            }
        }
        finally
        {
            await writing;
        }
    }

    /// <summary>Nobody can read a text while the posts are being copied, so the copy has the writer to itself.</summary>
    private (List<MissingText> Fresh, List<MissingText> Overdue) Due(FeedConnection feeds) =>
        feeds.PositionOf(PostProjection.TypeName) is null
            ? ([], [])
            : (TextTables.Fresh(feeds, batchSize * BatchesAtOnce), TextTables.Overdue(feeds, NowMs, 2 * RetriesAtOnce));

    private async Task<Action<FeedConnection>[]> Fetch(MissingText[] batch, CancellationToken cancellation)
    {
        // FTS5 writes a segment whenever a row comes out of order.
        Array.Sort(batch, static (one, other) => one.Key.CompareTo(other.Key));
        var own = await ReadAtHand(batch, cancellation);
        var outcomes = new Action<FeedConnection>[batch.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellation };
        await Parallel.ForAsync(0, batch.Length, options, async (i, token) => outcomes[i] = await Fetch(batch[i], own[i], token));
        return outcomes;
    }

    private async Task<Action<FeedConnection>> FetchAgain(MissingText missing, CancellationToken cancellation) =>
        await Fetch(missing, (await ReadAtHand([missing], cancellation))[0], cancellation);

    /// <summary>Reads the documents that need no other node, in order. The others have null.</summary>
    private async Task<byte[]?[]> ReadAtHand(MissingText[] batch, CancellationToken cancellation)
    {
        var found = Array.ConvertAll(batch, missing => Arrived?.Take(missing.Revision.Files.Document));
        var lacking = Enumerable.Range(0, batch.Length).Where(i => found[i] is null).ToList();
        if (lacking.Count == 0) return found;
        var own = await content.ReadOwn(lacking.ConvertAll(i => batch[i].Revision.Files.Document), cancellation);
        foreach (var (index, bytes) in lacking.Zip(own)) found[index] = bytes;
        return found;
    }

    /// <param name="own">The document, if this node has it.</param>
    /// <returns>What to write about the document.</returns>
    private async Task<Action<FeedConnection>> Fetch(MissingText missing, byte[]? own, CancellationToken cancellation)
    {
        if (missing.IsTakenDown(store.Takedowns)) return feeds => TextTables.TryWithhold(feeds, missing);
        var cid = missing.Revision.Files.Document;
        try
        {
            if (own is null && missing.Attempts > 0) Expect(missing);
            if ((own ?? await content.Fetch(cid, missing.Author, ReachOf(missing), cancellation)) is not { } bytes)
            {
                // Readers wait for the protected peers. They never wait for strangers, since anybody could then delay all streams.
                var problem = missing.Attempts == 0 ? null : $"nobody in this cluster has pinned {cid}, and no outsider has sent it";
                var pauses = missing.Attempts - (int)Reach.Strangers;
                // The next wider attempt is due at once, and comes before all older retries.
                return pauses < 0 ? feeds => TextTables.Postpone(feeds, missing, problem, 1 + missing.Attempts) : Retry(problem, pauses);
            }

            var document = missing.Revision.Open(bytes, missing.Author, TextTables.KindOf(missing.Key));
            var words = GetWords(document, missing.IsProfile);
            return feeds =>
            {
                if (TextTables.Store(feeds, missing, bytes, document, words)) stored.Enqueue((cid, bytes));
            };
        }
        catch (MalformedException e)
        {
            return feeds => TextTables.Postpone(feeds, missing, $"its document is invalid: {e.Message}", long.MaxValue);
        }
        catch (CallRefusedException e)
        {
            return Retry(missing.Attempts < HopefulAttempts ? null : e.Message, missing.Attempts);
        }

        Action<FeedConnection> Retry(string? problem, int pauses)
        {
            var dueAtMs = NowMs + ((long)FirstPause.TotalMilliseconds << Math.Min(pauses, 15));
            return feeds => TextTables.Postpone(feeds, missing, problem, dueAtMs);
        }
    }
}
