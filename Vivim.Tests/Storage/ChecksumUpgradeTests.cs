using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

public sealed class ChecksumUpgradeTests : IDisposable
{
    private const string Dump = "SELECT group_concat(id || quote(data)) || (SELECT group_concat(seq) FROM sqlite_sequence) FROM a";

    private static readonly Schema Schema =
        new(new Migration(1, "CREATE TABLE IF NOT EXISTS a (id INTEGER PRIMARY KEY AUTOINCREMENT, data BLOB)"));

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Every_value_survives_also_from_a_log_and_beside_an_unfinished_upgrade()
    {
        var path = folder.PathOf("killed.db");
        using var running = CreateOld("running.db");
        File.Copy(folder.PathOf("running.db"), path);
        File.Copy(folder.PathOf("running.db-wal"), path + "-wal");
        File.WriteAllText(path + ".upgrading", "half");
        Assert.True(ChecksumUpgrade.IsNeeded(path));

        Upgrade("killed.db");

        Assert.False(ChecksumUpgrade.IsNeeded(path));
        Assert.Equal([path], Directory.GetFiles(folder.PathOf(""), "killed*"));
        PageScrub.Require(path);
        using var upgraded = SqliteDatabase.OpenWriter(path, Schema);
        Assert.Equal(running.ReadValue(Dump), upgraded.ReadValue(Dump));
    }

    [Fact]
    public void A_foreign_table_in_one_file_leaves_all_files_to_the_former_release()
    {
        CreateOld("good.db").Dispose();
        using (var other = CreateOld("other.db")) other.Execute("CREATE TABLE mine (n)");

        var refusal = Assert.Throws<InvalidDataException>(() => Upgrade("good.db", "other.db"));

        Assert.Contains("it has the table mine", refusal.Message, StringComparison.Ordinal);
        Assert.Equal([true, true], Directory.GetFiles(folder.PathOf("")).Select(ChecksumUpgrade.IsNeeded));
    }

    [Fact]
    public void A_damaged_file_gets_no_checksums()
    {
        CreateOld("old.db").Dispose();
        Zero("old.db", PageScrub.PageSize);

        Assert.Throws<DataDamagedException>(() => Upgrade("old.db"));
    }

    [Fact]
    public void One_flipped_bit_does_not_make_a_current_file_look_old()
    {
        SqliteDatabase.OpenWriter(folder.PathOf("current.db")).Dispose();

        Zero("current.db", offset: 20);

        Assert.False(ChecksumUpgrade.IsNeeded(folder.PathOf("current.db")));
    }

    private SqliteConnection CreateOld(string name)
    {
        var connection = TestDatabase.OpenPlain(folder.PathOf(name));
        connection.Execute("""
            PRAGMA journal_mode = WAL;
            CREATE TABLE [a] ([id] INTEGER PRIMARY KEY AUTOINCREMENT, [data] BLOB);
            INSERT INTO a (data) VALUES (NULL), (x''), (''), ('é'), (-1), (randomblob(20000)), ('deleted');
            DELETE FROM a WHERE data = 'deleted';
            """);
        return connection;
    }

    private void Zero(string name, int offset)
    {
        var bytes = File.ReadAllBytes(folder.PathOf(name));
        bytes[offset] = 0;
        File.WriteAllBytes(folder.PathOf(name), bytes);
    }

    private void Upgrade(params string[] names) =>
        ChecksumUpgrade.Run(folder.PathOf(""), [.. names.Select(name => new DatabaseFile(name, Schema))], CancellationToken.None);
}
