using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

public sealed class MigrationTests : IDisposable
{
    private static readonly Migration Create = new(1, "CREATE TABLE IF NOT EXISTS t (n INTEGER); INSERT INTO t VALUES (1)");
    private static readonly Migration Widen = new(2, "ALTER TABLE t ADD COLUMN m INTEGER; UPDATE t SET n = n + 1");

    private readonly TemporaryFolder folder = new();

    private string Database => folder.PathOf("part.db");

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Each_migration_runs_once()
    {
        Open(Create).Dispose();
        Open(Create, Widen).Dispose();

        using var database = Open(Create, Widen);

        Assert.Equal(2L, database.ReadValue("SELECT sum(n) FROM t"));
    }

    [Fact]
    public void A_migration_that_fails_takes_back_those_before_it()
    {
        Open(Create).Dispose();

        Assert.Throws<InvalidDataException>(() => Open(Create, Widen, new Migration(3, "DELETE FROM t; DROP TABLE absent")));

        using var database = Open(Create);
        Assert.Equal(1L, database.ReadValue("SELECT sum(n) FROM t"));
    }

    [Fact]
    public void Wherever_a_crash_cuts_the_log_of_a_migration_it_has_run_whole_or_not_at_all()
    {
        Open(Create).Dispose();
        using var migrated = Open(Create, Widen);
        var log = File.ReadAllBytes(Database + "-wal");
        var versions = new HashSet<object?>();

        for (var length = log.Length; length >= 0; length -= 2_000)
        {
            var crashed = folder.PathOf($"crashed-{length}.db");
            File.Copy(Database, crashed);
            File.WriteAllBytes(crashed + "-wal", log[..length]);
            using (var found = SqliteDatabase.OpenWriter(crashed)) versions.Add(found.ReadValue("PRAGMA user_version"));

            using var reopened = SqliteDatabase.OpenWriter(crashed, new Schema(Create, Widen));
            Assert.Equal(2L, reopened.ReadValue("SELECT sum(n) FROM t"));
        }

        Assert.Equal([1L, 2L], versions.Order());
    }

    [Fact]
    public void A_newer_version_is_found_in_the_file_and_in_the_log_of_a_killed_process()
    {
        var killed = folder.PathOf("killed.db");
        Open(Create).Dispose();
        using (Open(Create, Widen))
        {
            File.Copy(Database, killed);
            File.Copy(Database + "-wal", killed + "-wal");
        }

        Assert.All([Database, killed], path =>
        {
            var before = File.ReadAllBytes(path);
            var refusal = Assert.Throws<NewerSchemaException>(() => SqliteSchema.RequireKnown(path, new Schema(Create)));
            Assert.StartsWith($"{path} is from a newer release", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(before, File.ReadAllBytes(path));
        });
        Assert.Throws<NewerSchemaException>(() => Open(Create));
    }

    [Fact]
    public void The_version_check_leaves_a_hot_rollback_journal_to_the_writer()
    {
        var crashed = folder.PathOf("crashed.db");
        using (var database = Open(Create))
        {
            database.Execute("PRAGMA journal_mode = DELETE; PRAGMA cache_size = 1");
            database.Execute("BEGIN; INSERT INTO t VALUES (randomblob(1000000))");
            File.Copy(Database, crashed);
            File.Copy(Database + "-journal", crashed + "-journal");
            File.WriteAllBytes(crashed + "-wal", []);
        }

        SqliteSchema.RequireKnown(crashed, new Schema(Create));

        using var recovered = SqliteDatabase.OpenWriter(crashed, new Schema(Create));
        Assert.Equal(1L, recovered.ReadValue("SELECT count(*) FROM t"));
    }

    [Fact]
    public void Migrations_are_numbered_without_gaps() => Assert.Throws<ArgumentException>(() => new Schema(Widen));

    [Fact]
    public void A_connection_that_the_journal_plugin_opens_syncs_fully()
    {
        using var connection = new SqliteConnection(SqliteDatabase.ConnectionString(Database));
        connection.Open();

        Assert.Equal(1L, connection.ReadValue("PRAGMA fullfsync"));
    }

    private SqliteConnection Open(params Migration[] migrations) => SqliteDatabase.OpenWriter(Database, new Schema(migrations));
}
