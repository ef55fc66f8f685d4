using Vivim.Actors.Dispatch;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Content.Cache;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Projections;

/// <summary>The feeds' database, and the threads that may block on it. It also tells waiting tasks when something was written.</summary>
internal sealed class FeedStore(FeedDatabase database) : IDisposable
{
    private readonly BlockingThreads writer = new("feeds writer", 1);

    /// <summary>Each has a connection of its own. With two or more, no address can keep the others waiting.</summary>
    private readonly BlockingThreads readers = new("feeds reader", Math.Clamp(Environment.ProcessorCount, 2, 16));

    /// <summary>A search can cost much more than a page, so searches wait only for each other.</summary>
    private readonly BlockingThreads searcher = new("feeds searcher", 1);

    /// <summary>Every download looks up one row, and must not wait behind a page.</summary>
    private readonly BlockingThreads lookups = new("feeds lookup", 1);

    // Each address has one piece of work on the threads, so addresses take turns. CallerTurns could give one address
    // all threads, and a read here may take seconds. The gateway's limit on calls bounds how much can wait.
    private readonly KeyedLimiter readTurns = KeyedLimiter.CreateOnePerKey();
    private readonly KeyedLimiter searchTurns = KeyedLimiter.CreateOnePerKey();

    private TaskCompletionSource written = NewSignal(), reset = NewSignal();

    /// <summary>Completes after the next write. Take it before you read, so that no write slips in between.</summary>
    public Task NextWrite => Volatile.Read(ref written).Task;

    /// <summary>Completes when a projection may have to begin again: it was discarded, or the file was replaced.</summary>
    public Task NextReset => Volatile.Read(ref reset).Task;

    public TakedownFilter Takedowns => database.Takedowns;

    public ViewCache Views => database.Views;

    public void SignalReset() => Interlocked.Exchange(ref reset, NewSignal()).SetResult();

    public void SignalWrite() => Interlocked.Exchange(ref written, NewSignal()).SetResult();

    public async Task<T> Write<T>(Func<FeedConnection, T> work, CancellationToken cancellation)
    {
        var result = await ReadForWorker(work, cancellation);
        SignalWrite();
        return result;
    }

    public Task Write(Action<FeedConnection> work, CancellationToken cancellation) => Write(
        feeds =>
        {
            work(feeds);
            return true;
        },
        cancellation);

    /// <summary>Reads for a worker. It uses the writer's thread, so no flood of callers delays the projections.</summary>
    public Task<T> ReadForWorker<T>(Func<FeedConnection, T> work, CancellationToken cancellation) => writer.Run(
        () =>
        {
            if (database.ReplaceIfDamaged()) SignalReset();
            return database.Write(work);
        },
        cancellation);

    /// <inheritdoc cref="FeedDatabase.Purge"/>
    public Task<bool> Purge(CancellationToken cancellation) => writer.Run(database.Purge, cancellation);

    /// <summary>Reads for a caller at an address.</summary>
    public async Task<T> Read<T>(string origin, Func<FeedConnection, T> work, CancellationToken cancellation)
    {
        using var turn = await readTurns.Take(origin, cancellation);
        return await readers.Run(() => database.Read(work), cancellation);
    }

    /// <summary>As <see cref="Read"/>, for work that can be long, such as a use of the full-text index.</summary>
    public async Task<T> Search<T>(string origin, Func<FeedConnection, T> work, CancellationToken cancellation)
    {
        using var turn = await searchTurns.Take(origin, cancellation);
        return await searcher.Run(() => database.Read(work), cancellation);
    }

    /// <summary>Whether something deleted or replaced has a file. If the database cannot tell, it has.</summary>
    public Task<bool> IsWithdrawn(Cid file, CancellationToken cancellation) =>
        LookUp(feeds => WithdrawnFiles.Contains(feeds, file) || DeletionTable.HasFile(feeds, file), fallback: true, cancellation);

    /// <summary>Whether all of some owners have deleted their accounts. If the database cannot tell, they have not.</summary>
    public Task<bool> AreDeleted(List<string> owners, CancellationToken cancellation) => LookUp(
        feeds => owners.TrueForAll(owner => Did.TryParse(owner, out var person) && DeletionTable.Contains(feeds, person)),
        fallback: false,
        cancellation);

    /// <summary>The document of a present post or profile. Null if the database lacks it, or cannot tell.</summary>
    public Task<byte[]?> FindDocument(Cid file, CancellationToken cancellation) =>
        LookUp(feeds => TextTables.Find(feeds, file.Digest), fallback: null, cancellation);

    /// <summary>
    /// For those of some posts that only their documents show to be reposts, the originals. None if the database cannot
    /// tell.
    /// </summary>
    public Task<Dictionary<Hash256, Hash256>> FindEarlyReposts(IReadOnlyCollection<Hash256> ids, CancellationToken cancellation) =>
        LookUp(feeds => PostTables.FindEarlyReposts(feeds, ids), fallback: [], cancellation);

    /// <summary>Who has published a file. Nobody, if the database cannot tell.</summary>
    public Task<FileUse> FindUse(Cid file, CancellationToken cancellation) => LookUp(
        feeds => new FileUse(PostTables.ListAuthors(feeds, file), WithdrawnFiles.IsRetracted(feeds, file)),
        FileUse.None,
        cancellation);

    public void Dispose()
    {
        searchTurns.Dispose();
        readTurns.Dispose();
        lookups.Dispose();
        searcher.Dispose();
        readers.Dispose();
        writer.Dispose();
        database.Dispose();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<T> LookUp<T>(Func<FeedConnection, T> read, T fallback, CancellationToken cancellation)
    {
        try
        {
            return await lookups.Run(() => database.Read(read), cancellation);
        }
        catch (CallRefusedException)
        {
            return fallback;
        }
    }
}
