using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Init;
using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>Which programs may share a database, and what a migration does to those that run.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class UpgradeGateTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private static readonly NodeRelease Old = new("0.2.0", 1, 1);
    private static readonly Migration Create = new(1, "CREATE TABLE note (n INTEGER)");
    private static readonly Migration Widen = new(2, "ALTER TABLE note ADD COLUMN m INTEGER") { IsAdditive = true };
    private static readonly Migration Rename = new(3, "ALTER TABLE note RENAME COLUMN n TO o");

    [Fact]
    public async Task A_program_needs_a_protocol_in_common_with_each_running_node()
    {
        Need.Postgres();
        await using var old = await StartOldNodeAsync();
        var late = new NodeRelease("0.4.0", 2, 3);

        await MigrateAsync(new("0.3.0", 1, 2), Create);
        var refusal = await Assert.ThrowsAsync<StartException>(() => MigrateAsync(late, Create, Widen));

        Assert.StartsWith(
            "this program is 0.4.0 with cluster protocols 2 to 3, and cannot run beside 0.2.0 with cluster protocol 1 on old.",
            refusal.Message,
            StringComparison.Ordinal);
        Assert.Single(CreateSchema(Create, Widen).ListPending(old));
        Execute(old, "SELECT pg_advisory_unlock_all()");
        await MigrateAsync(late, Create, Widen);
    }

    [Fact]
    public async Task A_record_that_has_outlived_an_older_dump_proves_nothing()
    {
        Need.Postgres();
        await using var old = await StartOldNodeAsync();
        Execute(old, "UPDATE node_release SET schema_level = 1000");

        var refusal = await Assert.ThrowsAsync<StartException>(() => MigrateAsync(Old, Create));

        Assert.Contains("0.1 with", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_program_restarts_and_backs_up_after_an_addition_and_any_other_migration_needs_a_full_stop()
    {
        Need.Postgres();
        using var folder = new TemporaryFolder();
        await using var old = await StartOldNodeAsync();
        await MigrateAsync(Old, Create, Widen);

        using var tables = prepared.OpenTables(CreateSchema(Create));
        tables.Execute("INSERT INTO note VALUES (7)");
        new TableExport("notes", new(Create), ["note"]).Write(tables, folder.PathOf(""), default);
        using var export = new FileDatabase(folder.PathOf("notes.export.db"), new(Create));
        Assert.Equal([7], export.Query("SELECT n FROM note", row => row.GetInt32(0)));
        Assert.Equal(["VIVIM schema version 2"], tables.Query("SELECT obj_description('note'::regclass, 'pg_class')", row => row[0]));

        var refusal = await Assert.ThrowsAsync<StartException>(() => MigrateAsync(Old, Create, Widen, Rename));
        Assert.Contains("note does not only add, so it cannot run beside old", refusal.Message, StringComparison.Ordinal);
        Execute(old, "SELECT pg_advisory_unlock_all()");
        await MigrateAsync(Old, Create, Widen, Rename);
        await Assert.ThrowsAsync<NewerSchemaException>(() => MigrateAsync(Old, Create, Widen));
    }

    [Fact]
    public async Task Writes_pass_a_migration_that_waits_for_a_long_transaction()
    {
        Need.Postgres();
        await using var old = await StartOldNodeAsync();
        using var tables = prepared.OpenTables(CreateSchema(Create));
        Execute(old, "BEGIN; SELECT * FROM note; LOCK consensus_journal IN ROW EXCLUSIVE MODE");
        await JournalTables.Make(prepared.Settings, TestSettings.Parts, default);

        var migrating = Task.Run(() => MigrateAsync(Old, Create, Widen));
        await Eventually.Async(() => Task.FromResult(tables.Query("SELECT 1 FROM pg_locks WHERE NOT granted", _ => 1).Count > 0));
        tables.Execute("INSERT INTO note VALUES (1)");

        Assert.False(migrating.IsCompleted);
        Execute(old, "COMMIT");
        await migrating;
        Assert.Single(tables.Query("SELECT m FROM note", row => row[0]));
    }

    private static SharedSchema CreateSchema(params Migration[] migrations) => new("note", new(migrations));

    private static void Execute(NpgsqlConnection connection, string text) => new Sql(connection, null).Execute(text);

    private async Task MigrateAsync(NodeRelease release, params Migration[] migrations)
    {
        using var gate = new UpgradeGate(prepared.Settings, [CreateSchema(migrations)], release) { ReturnLimit = TimeSpan.Zero };
        await gate.Enter(default);
        gate.Migrate(default);
    }

    /// <returns>The connection that holds the node's name.</returns>
    private async Task<NpgsqlConnection> StartOldNodeAsync()
    {
        var holder = new NpgsqlConnection($"{prepared.Settings.ConnectionString};Pooling=false");
        await holder.OpenAsync();
        Execute(holder, "DROP TABLE IF EXISTS note; DELETE FROM node; DELETE FROM node_release");
        using var gate = new UpgradeGate(prepared.Settings, [CreateSchema(Create)], Old);
        await gate.Enter(default);
        gate.Migrate(default);
        Execute(holder, "SELECT pg_advisory_lock(hashtextextended('vivim node old', 0))");
        Execute(holder, "INSERT INTO node VALUES ('old', '127.0.0.1', 1, true)");
        gate.Record("old");
        return holder;
    }
}
