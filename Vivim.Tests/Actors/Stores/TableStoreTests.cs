using System.Data.Common;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Tests.Actors.Stores;

public sealed class TableStoreTests
{
    internal static readonly PartTables Tables = new(
        "numbers", new Schema(new Migration(1, "CREATE TABLE IF NOT EXISTS number (n BIGINT PRIMARY KEY)")), "number", [])
    {
        LastResort = "count again",
    };

    [Fact]
    public async Task A_write_that_throws_or_breaks_a_constraint_fails_alone()
    {
        using var folder = new TemporaryFolder();
        using var store = Tables.OpenStore(folder.PathOf("numbers.db"));
        await AssertIsolates(store);
    }

    [Fact]
    public async Task A_write_that_loses_the_transaction_fails_its_whole_group()
    {
        using var folder = new TemporaryFolder();
        using var store = Tables.OpenStore(folder.PathOf("numbers.db"));

        var writes = await CommitTogether(
            store, sql => Insert(sql, 1), sql => sql.Execute("INSERT OR ROLLBACK INTO number VALUES (1)"), sql => Insert(sql, 2));

        Assert.All(writes, write => Assert.IsAssignableFrom<DbException>(write.Exception?.InnerException));
        await store.Commit(sql => Insert(sql, 3));
        Assert.Equal([3], await List(store));
    }

    [Fact]
    public async Task An_outage_of_commits_outlasts_good_reads_but_not_its_callers()
    {
        var time = new FakeTimeProvider();
        var meters = new PartMeters(NullLogger.Instance, time);
        using var folder = new TemporaryFolder();
        using var store = new TableStore("test", () => Tables.OpenFile(folder.PathOf("numbers.db")), meters);
        store.Writer.Execute("PRAGMA query_only = ON");
        for (var i = 0; i < Outage.Threshold; i++)
        {
            await Assert.ThrowsAnyAsync<DbException>(() => store.Commit(sql => Insert(sql, 1)));
            await List(store);
        }

        meters.EndUnusedOutages();
        Assert.StartsWith("test/commits is failing", Assert.Single(meters.ListOutages()));
        time.Advance(TimeSpan.FromMinutes(2));
        meters.EndUnusedOutages();
        Assert.Empty(meters.ListOutages());
    }

    internal static async Task AssertIsolates(TableStore store)
    {
        var writes = await CommitTogether(
            store,
            sql => Insert(sql, 1),
            sql => Insert(sql, 2) + Insert(sql, 1),
            sql => Insert(sql, 3) > 0 ? throw new InvalidOperationException() : 0,
            sql => Insert(sql, 4));

        Assert.Equal([true, false, false, true], writes.Select(write => write.IsCompletedSuccessfully));
        Assert.Equal([1, 4], await List(store));
    }

    private static async Task<List<Task>> CommitTogether(TableStore store, params Func<Sql, int>[] writes)
    {
        using var queued = new ManualResetEventSlim();
        var blocker = store.Run(() => queued.Wait(), default);
        List<Task> commits = [.. writes.Select(write => store.Commit(write, lockName: "numbers"))];
        queued.Set();
        await Task.WhenAny(Task.WhenAll([blocker, .. commits]));
        return commits;
    }

    private static int Insert(Sql sql, long number) => sql.ExecuteEach("INSERT INTO number VALUES (@p0)", [[number]]);

    private static Task<List<long>> List(TableStore store) =>
        store.Read(sql => sql.Query("SELECT n FROM number ORDER BY n", row => row.GetInt64(0)), default);
}
