using System.Diagnostics;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Content.Sources;
using Vivim.Social.Projections;
using Vivim.Social.Tables;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks;

/// <summary>Compares two jobs on a stopped node's feeds.db with their limits in the same SQLite.</summary>
internal sealed class FeedFileBenchmark(string path, Hash256 genesis, Dictionary<Cid, byte[]> documents) : IPostContent
{
    private const int Reads = 500, Batch = 500;

    /// <summary>A home page of 50 with its counts, against the same rows by their keys.</summary>
    public object Home(Did reader)
    {
        using var database = new FeedDatabase(path, genesis, TimeProvider.System);
        var range = new FeedRange(default, new EventCursor(ulong.MaxValue, 0), IsOldestFirst: false, Limit: 50);
        var cursors = Page().ConvertAll(post => FeedConnection.NumberOf(post.Record.Created));
        var (pageMs, byKeyMs) = (Median(() => Page()), Median(() => database.Read(feeds => cursors.ConvertAll(cursor => feeds.Query(
            "SELECT record, bytes FROM post JOIN document USING (cursor) WHERE cursor = $0",
            row => (PostRecord.FromBytes((byte[])row["record"]), Document.FromBytes((byte[])row["bytes"])),
            cursor)))));
        return new { pageMs, byKeyMs, ratio = Math.Round(pageMs / byKeyMs, 1) };

        List<PostView> Page() =>
            database.Read(feeds => new FeedReader(feeds, new([], [], [], [])).Posts(new Feed(FeedKind.Home, reader.Identifier), range));
    }

    /// <summary>The worker's indexing with the documents in memory, against inserts of their texts into a bare FTS5 table.</summary>
    public async Task<object> Indexing(CancellationToken cancellation)
    {
        using var store = new FeedStore(new FeedDatabase(path, genesis, TimeProvider.System));
        var index = new TextIndex(store, this, TimeProvider.System);
        await index.Discard(cancellation);
        var clock = Stopwatch.StartNew();
        while (!await store.ReadForWorker(TextTables.IsCurrent, cancellation)) await index.Advance(default);
        var (perSecond, barePerSecond) = (documents.Count / clock.Elapsed.TotalSeconds, BareInserts());
        return new { perSecond = (int)perSecond, barePerSecond = (int)barePerSecond, ratio = Math.Round(perSecond / barePerSecond, 2) };
    }

    public Task<List<byte[]?>> ReadOwn(IReadOnlyList<Cid> wanted, CancellationToken cancellation) =>
        Task.FromResult(wanted.Select(documents.GetValueOrDefault).ToList());

    public Task<byte[]?> Fetch(Cid cid, Did? author, Reach reach, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<bool> IsAnyPinned(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) => throw new NotSupportedException();

    public Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) => throw new NotSupportedException();

    private static double Median(Action read) => Enumerable.Range(0, Reads).Select(_ =>
    {
        var begun = Stopwatch.GetTimestamp();
        read();
        return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
    }).Order().ElementAt(Reads / 2);

    private double BareInserts()
    {
        var texts = documents.Values.Select(bytes => Document.FromBytes(bytes).Text).ToList();
        using var connection = SqliteDatabase.OpenWriter($"{path}.bare");
        using (var create = new SqliteCommand("PRAGMA synchronous = NORMAL; CREATE VIRTUAL TABLE bare USING fts5(words)", connection))
            create.ExecuteNonQuery();
        var clock = Stopwatch.StartNew();
        foreach (var batch in texts.Chunk(Batch))
        {
            using var transaction = connection.BeginTransaction();
            using var insert = new SqliteCommand("INSERT INTO bare (words) VALUES ($words)", connection, transaction);
            var words = insert.Parameters.Add("$words", SqliteType.Text);
            foreach (var text in batch)
            {
                words.Value = text;
                insert.ExecuteNonQuery();
            }

            transaction.Commit();
        }

        return texts.Count / clock.Elapsed.TotalSeconds;
    }
}
