using Microsoft.Data.Sqlite;
using Vivim.Gateway.Health;
using Vivim.Protocol;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Storage;

/// <summary>A file that is taken away under its writer is noticed before anybody is told that a write is durable.</summary>
public sealed class HeldFileTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    private string ChainFile => folder.PathOf("chain.db");

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("deleted")]
    [InlineData("replaced")]
    [InlineData("emptied")]
    public void A_file_is_the_same_while_it_is_written_and_not_when_it_is_taken_away(string how)
    {
        Need.Linux();
        File.WriteAllText(ChainFile, "blocks");
        using var open = new FileStream(ChainFile, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        var held = new HeldFile(ChainFile);
        open.Write("more blocks"u8);
        open.Flush();
        Assert.Null(held.Loss());

        if (how == "deleted") File.Delete(ChainFile);
        else if (how == "replaced") File.Move(Other(), ChainFile, overwrite: true);
        else new FileInfo(ChainFile).Open(FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();

        Assert.Equal($"chain.db was {how} while the node runs", held.Loss());
        Assert.Contains(ChainFile, Assert.Throws<FileLostException>(held.Require).Message, StringComparison.Ordinal);

        string Other()
        {
            File.WriteAllText(folder.PathOf("other"), "an older copy");
            return folder.PathOf("other");
        }
    }

    [Theory]
    [InlineData("chain.db")]
    [InlineData("chain.db-wal")]
    public void A_block_counts_as_committed_only_while_its_file_is_there(string name)
    {
        Need.Linux();
        using var store = new SqliteChainStore(ChainFile);
        var chain = new TestChain(chain: store);
        chain.Commit(new Person("ann").Register());
        File.Delete(folder.PathOf(name));

        Assert.Contains(
            $"{name} was deleted",
            Assert.Throws<FileLostException>(() => chain.Commit(new Person("bob").Register())).Message,
            StringComparison.Ordinal);
        Assert.Equal(1UL, chain.Ledger.Tip.Height);
    }

    [Fact]
    public void Only_SQLite_may_empty_a_log()
    {
        Need.Linux();
        using var database = TestDatabase.Open(ChainFile, "CREATE TABLE entry (id INTEGER PRIMARY KEY);");
        var held = HeldFile.OfDatabase(ChainFile);
        Assert.Null(LossAfter("PRAGMA wal_checkpoint(TRUNCATE)"));
        Assert.Null(LossAfter("INSERT INTO entry VALUES (1)"));
        File.WriteAllBytes(ChainFile + "-wal", []);
        Assert.Equal("chain.db-wal was emptied while the node runs", LossAfter("INSERT INTO entry VALUES (2)"));

        string? LossAfter(string statement)
        {
            using var command = new SqliteCommand(statement, database);
            command.ExecuteNonQuery();
            return held.Loss();
        }
    }

    [Fact]
    public async Task A_database_is_written_to_see_whether_it_takes_writes_unless_its_owner_has_just_written()
    {
        using var owner = TestDatabase.Open(folder.PathOf("journal.db"), "CREATE TABLE entry (id INTEGER PRIMARY KEY);");
        var writes = new StoreWrites([folder.PathOf("journal.db")]);
        var log = new FileInfo(folder.PathOf("journal.db-wal"));
        var before = log.Length;
        await writes.Prove(CancellationToken.None);
        log.Refresh();
        Assert.Equal(before, log.Length);

        await writes.Prove(CancellationToken.None);
        log.Refresh();
        Assert.True(log.Length > before, "nothing was written");

        using var busy = owner.BeginTransaction();
        await Assert.ThrowsAsync<SqliteException>(() => writes.Prove(CancellationToken.None));
    }
}
