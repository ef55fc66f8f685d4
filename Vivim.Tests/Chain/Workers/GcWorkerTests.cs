using Microsoft.Data.Sqlite;
using Vivim.Chain.Hosting;
using Vivim.Chain.Workers;
using Vivim.Extensions;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;
using Vivim.Tests.Storage;

namespace Vivim.Tests.Chain.Workers;

/// <summary>The garbage collector on real files.</summary>
public sealed class GcWorkerTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-gc-");

    private string Database => Path.Combine(folder.FullName, "some.db");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task What_was_deleted_is_given_back_while_somebody_else_writes()
    {
        using var writer = TestDatabase.Open(
            Database,
            "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, data BLOB); CREATE TABLE IF NOT EXISTS kept (id INTEGER PRIMARY KEY)");
        Run(
            writer,
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) "
            + "INSERT INTO t SELECT i, randomblob(1000) FROM n");
        Run(writer, "DELETE FROM t WHERE id > 1000");
        Run(writer, "PRAGMA wal_checkpoint(TRUNCATE)");
        var before = new FileInfo(Database).Length;

        using var stop = new CancellationTokenSource();
        var written = 0;
        var writing = Task.Run(() =>
        {
            // As a node does, which has pauses: who writes without any leaves the file to nobody else.
            for (; !stop.Token.WaitHandle.WaitOne(TimeSpan.FromMilliseconds(5)); written++)
                Run(writer, $"INSERT INTO kept VALUES ({written})");
        });
        var worker = Worker();
        var outcome = await worker.Execute(new TaskAttempt("gc/1", 1, 1, GcWorker.FreeSpace, ""), CancellationToken.None);
        await stop.CancelAsync();
        await writing;

        Run(writer, "PRAGMA wal_checkpoint(TRUNCATE)");
        var after = new FileInfo(Database).Length;
        Assert.True(before > 20_000_000 && after < 5_000_000, $"{before} -> {after}: {outcome}");
        Assert.StartsWith("freed ", outcome, StringComparison.Ordinal);
        Assert.True(written > 10, $"{written} writes beside it");
        Assert.Equal("ok", Run(writer, "PRAGMA integrity_check"));
        Assert.Equal(1_000L, Run(writer, "SELECT count(*) FROM t"));
        Assert.Equal((long)written, Run(writer, "SELECT count(*) FROM kept"));
        Assert.Equal(
            "nothing to free in 1 files",
            await worker.Execute(new TaskAttempt("gc/2", 1, 1, GcWorker.FreeSpace, ""), CancellationToken.None));
    }

    [Fact]
    public async Task A_log_that_a_reader_needs_locks_no_writer_out_and_goes_the_next_time()
    {
        using var writer = TestDatabase.Open(Database, "CREATE TABLE IF NOT EXISTS t (data BLOB)");
        Run(writer, "PRAGMA busy_timeout = 5000");
        writer.DefaultTimeout = 5;
        using (var backup = new SqliteSnapshot(Database))
        {
            backup.Begin();
            Run(writer, $"INSERT INTO t VALUES (zeroblob({SqliteSpace.LogLimit}))");
            var freeing = Task.Run(() => SqliteSpace.Free(Database, CancellationToken.None));
            while (!freeing.IsCompleted)
            {
                await Task.Delay(50);
                Run(writer, "INSERT INTO t VALUES (1)");
            }

            Assert.Equal(0, await freeing);
        }

        await SqliteSpace.Free(Database, CancellationToken.None);
        Assert.Equal(0, SqliteSpace.Measure(Database).LogBytes);
    }

    [Fact]
    public async Task Its_health_tells_of_a_file_that_cannot_be_read()
    {
        TestDatabase.Open(Database, "CREATE TABLE IF NOT EXISTS t (data BLOB)").Dispose();
        var worker = Worker();
        await worker.Initialize(CancellationToken.None);
        Assert.Equal(HealthStatus.Healthy, (await worker.CheckHealth(CancellationToken.None)).Status);

        await File.WriteAllTextAsync(Database, new string('x', 10_000));
        var damaged = await Assert.ThrowsAsync<InvalidDataException>(async () => await worker.CheckHealth(CancellationToken.None));
        Assert.Contains("some.db", damaged.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidDataException>(async () =>
            await worker.Execute(new TaskAttempt("gc/1", 1, 1, GcWorker.FreeSpace, ""), CancellationToken.None));
        await Assert.ThrowsAsync<InvalidDataException>(async () => await worker.Initialize(CancellationToken.None));
    }

    /// <summary>Also in a page that no statement of the node reads.</summary>
    [Fact]
    public async Task A_changed_bit_anywhere_in_a_file_is_found_by_the_next_runs_and_named()
    {
        using (var writer = TestDatabase.Open(Database, "CREATE TABLE IF NOT EXISTS t (data BLOB)"))
        {
            Run(writer, "INSERT INTO t VALUES (randomblob(400000))");
        }

        var worker = Worker(scrubBytes: 50 * PageScrub.PageSize);
        Assert.Equal("read 0 MiB up to page 50 of some.db, the next run goes on there: nothing is damaged", await Read(worker));
        Assert.Equal("read 0 MiB to the end of 1 files: nothing is damaged", await Read(worker));
        var bytes = await File.ReadAllBytesAsync(Database);
        bytes[(60 * PageScrub.PageSize) + 17] ^= 0x10;
        await File.WriteAllBytesAsync(Database, bytes);

        Assert.EndsWith("nothing is damaged", await Read(worker), StringComparison.Ordinal);
        Assert.EndsWith("some.db is damaged: its page 61 is not as it was written", await Read(worker), StringComparison.Ordinal);
        var health = await worker.CheckHealth(CancellationToken.None);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("some.db is damaged: its page 61", health.Message, StringComparison.Ordinal);
    }

    private static object Run(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar()!;
    }

    private static Task<string> Read(GcWorker worker) =>
        worker.Execute(new TaskAttempt("gc/1", 1, 1, GcWorker.Scrub, ""), CancellationToken.None);

    private GcWorker Worker(long scrubBytes = 1 << 20) =>
        new([Database], ChainSettings.From(TestSettings.Of().Reader).Gc with { ScrubBytes = scrubBytes });
}
