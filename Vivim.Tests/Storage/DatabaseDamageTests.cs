using Microsoft.Data.Sqlite;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Storage;

/// <summary>What the node's databases hold is believed only where it is what was written, and what the chain's headers commit to.</summary>
public sealed class DatabaseDamageTests : IDisposable
{
    private const string Table = "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, data BLOB)";

    private readonly TemporaryFolder folder = new();

    private string File => folder.PathOf("chain.db");

    public void Dispose() => folder.Dispose();

    [Fact]
    public void A_page_in_the_place_of_another_is_found()
    {
        using (var database = TestDatabase.Open(File, Table)) Run(database, "INSERT INTO t VALUES (1, randomblob(100000))");
        var bytes = System.IO.File.ReadAllBytes(File);
        var (tenth, twelfth) = (Page(bytes, 10).ToArray(), Page(bytes, 12).ToArray());
        tenth.CopyTo(Page(bytes, 12));
        twelfth.CopyTo(Page(bytes, 10));
        System.IO.File.WriteAllBytes(File, bytes);

        Assert.Equal("its page 10 is not as it was written", Assert.Throws<DataDamagedException>(() => PageScrub.Require(File)).Part);
        using var reader = TestDatabase.Open(File, Table);
        var failure = Assert.Throws<SqliteException>(() => Run(reader, "SELECT data FROM t"));
        Assert.StartsWith($"{File} is damaged: its page 1", DataDamage.Of(failure)!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_page_of_zeros_that_a_table_needs_is_found_also_behind_a_link()
    {
        Need.Linux();
        using (var database = TestDatabase.Open(File, Table)) Run(database, "INSERT INTO t VALUES (1, randomblob(100000))");
        var bytes = System.IO.File.ReadAllBytes(File);
        Page(bytes, 10).Clear();
        System.IO.File.WriteAllBytes(File, bytes);
        var link = Directory.CreateSymbolicLink(folder.PathOf("link"), ".");

        var damage = Assert.Throws<DataDamagedException>(() => PageScrub.Require(File));
        Assert.Equal("its page 10 is not as it was written", damage.Part);
        Assert.Equal([damage], DataDamage.In(link.FullName));
    }

    [Fact]
    public void A_torn_page_whose_good_copy_is_in_the_log_is_no_damage()
    {
        var afterPowerLoss = folder.PathOf("copy.db");
        TestDatabase.Open(File, Table).Dispose();
        var bytes = System.IO.File.ReadAllBytes(File);
        using var database = TestDatabase.Open(File, Table);
        Run(database, "INSERT INTO t VALUES (1, 'kept')");
        Page(bytes, 3)[..512].Fill(1);
        System.IO.File.WriteAllBytes(afterPowerLoss, bytes);
        System.IO.File.Copy(File + "-wal", afterPowerLoss + "-wal");

        using var again = TestDatabase.Open(afterPowerLoss, Table);
        PageScrub.Require(afterPowerLoss);
        Assert.Equal("kept", Run(again, "SELECT data FROM t"));
    }

    [Theory]
    [InlineData(
        "CREATE TRIGGER evil AFTER INSERT ON t BEGIN DELETE FROM t; END", "it has the trigger evil, which this program has not made")]
    [InlineData("CREATE VIEW v AS SELECT * FROM t", "it has the view v, which this program has not made")]
    [InlineData("CREATE INDEX i ON t (data)", "it has the index i, which this program has not made")]
    [InlineData("ALTER TABLE t ADD COLUMN more", "its table t is another than this program makes")]
    [InlineData("DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, data)", "its table t is another than this program makes")]
    public void A_database_has_the_tables_that_the_program_makes_word_for_word_and_nothing_else(string change, string sentence)
    {
        using (var database = TestDatabase.Open(File, Table)) Run(database, change);
        var refused = Assert.Throws<InvalidDataException>(() => TestDatabase.Open(File, Table));
        Assert.Contains(sentence, refused.Message, StringComparison.Ordinal);
        Assert.Contains(File, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_database_without_checksums_is_refused_in_one_sentence()
    {
        using (var old = new SqliteConnection($"Data Source={File};Pooling=False"))
        {
            old.Open();
            Run(old, Table);
        }

        Assert.Contains(
            "has no checksums",
            Assert.Throws<InvalidDataException>(() => TestDatabase.Open(File, Table)).Message,
            StringComparison.Ordinal);
    }

    /// <summary>As a trigger, or another program that keeps the checksums, could write them.</summary>
    [Theory]
    [InlineData("events", "events")]
    [InlineData("receipts", "receipts")]
    [InlineData("block", "block")]
    public void What_the_headers_do_not_commit_to_is_served_to_nobody(string column, string named)
    {
        var last = Chain();
        using (var database = SqliteDatabase.OpenWriter(File))
        {
            // One bit of the last byte of what is there, in the block that has most of it.
            Run(
                database,
                $"CREATE TEMP TABLE changed AS SELECT height, {column} AS old FROM blocks "
                + $"WHERE height < {last} ORDER BY length({column}) DESC LIMIT 1");
            var old = (byte[])Run(database, "SELECT old FROM changed")!;
            old[^3] ^= 1;
            using var update = database.CreateCommand();
            update.CommandText = $"UPDATE blocks SET {column} = $0 WHERE height = (SELECT height FROM changed)";
            update.Parameters.AddWithValue("$0", old);
            Assert.Equal(1, update.ExecuteNonQuery());
        }

        using var reader = new SqliteChainReader(File);
        var damaged = Assert.Throws<DataDamagedException>(() =>
        {
            for (var height = 1UL; height <= last; height++) reader.Read(height);
        });
        Assert.Contains($"the {named} of height ", damaged.Part, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("receipts")]
    [InlineData("events")]
    public void A_verifier_compares_receipts_and_events_with_those_of_its_own_execution(string part)
    {
        var last = Chain();
        using var reader = new SqliteChainReader(File);
        var verifier = new ChainVerifier(RandomTraffic.NewChain().Genesis);
        var refused = Assert.Throws<InvalidBlockException>(() =>
        {
            for (var height = 1UL; height <= last; height++)
            {
                var record = reader.Read(height)!;
                var wrong = part == "events"
                    ? record with { Events = Changed(record.Events) }
                    : record with { Receipts = Changed(record.Receipts) };
                verifier.Add(record.Receipts.Length > 0 && record.Events.Length > 0 ? wrong : record);
            }
        });
        Assert.Contains($"the {part} of block ", refused.Message, StringComparison.Ordinal);
    }

    private static byte[] Changed(byte[] bytes)
    {
        var changed = bytes.ToArray();
        changed[^3] ^= 1;
        return changed;
    }

    /// <summary>Writes a chain of random traffic.</summary>
    /// <returns>Its height.</returns>
    private ulong Chain()
    {
        using var store = new SqliteChainStore(File);
        var traffic = new RandomTraffic(1);
        var chain = RandomTraffic.NewChain(store);
        for (var i = 0; i < 8; i++)
        {
            Block block = chain.Assemble(traffic.Next(chain.NextHeight), traffic.NextEvidence(chain.NextHeight));
            traffic.Included(block.Transactions.Select(TestChain.Decode));
            chain.Commit(block);
        }

        return chain.Ledger.Tip.Height;
    }

    private static Span<byte> Page(byte[] file, int number) => file.AsSpan((number - 1) * PageScrub.PageSize, PageScrub.PageSize);

    private static object? Run(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
