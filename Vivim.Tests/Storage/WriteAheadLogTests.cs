using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

/// <summary>What a killed process leaves in the log of a database, and what becomes of it where a bit changes.</summary>
public sealed class WriteAheadLogTests : IDisposable
{
    private const int Commits = 20;

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void No_commit_but_the_last_is_lost_in_silence_by_a_changed_byte()
    {
        var (database, log) = Killed();
        Assert.Equal(Commits, Read(database, log));
        var random = new Random(1);
        var found = 0;
        for (var i = 0; i < 300; i++)
        {
            var changed = log.ToArray();
            changed[random.Next(log.Length)] ^= (byte)(1 << random.Next(8));
            try
            {
                // A change in the last commit looks like a write that a power failure has cut short.
                Assert.InRange(Read(database, changed), Commits - 1, Commits);
            }
            catch (DataDamagedException e)
            {
                Assert.Contains("killed.db is damaged: frame ", e.Message, StringComparison.Ordinal);
                found++;
            }
        }

        Assert.InRange(found, 200, 300);
    }

    [Fact]
    public void A_log_that_was_cut_short_is_read_up_to_its_last_whole_commit()
    {
        var (database, log) = Killed();
        for (var length = log.Length; length > 0; length -= 1_777) Assert.InRange(Read(database, log[..length]), 0, Commits);
    }

    /// <summary>A database and its log as they are on the disk while a process has them open.</summary>
    private (byte[] Database, byte[] Log) Killed()
    {
        var path = folder.PathOf("open.db");
        using var connection = TestDatabase.Open(path, "CREATE TABLE IF NOT EXISTS t (data BLOB)");
        Run(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
        for (var i = 0; i < Commits; i++) Run(connection, "INSERT INTO t VALUES (randomblob(3000))");
        return (File.ReadAllBytes(path), File.ReadAllBytes(path + "-wal"));
    }

    /// <returns>How many commits are there.</returns>
    private long Read(byte[] database, byte[] log)
    {
        var path = folder.PathOf("killed.db");
        File.Delete(path + "-shm");
        File.WriteAllBytes(path, database);
        File.WriteAllBytes(path + "-wal", log);
        WriteAheadLog.Require(path);
        using var connection = SqliteDatabase.OpenWriter(path);
        return (long)Run(connection, "SELECT count(*) FROM t")!;
    }

    private static object? Run(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
