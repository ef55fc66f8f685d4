using Npgsql;
using Vivim.Faults.Network;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Logs;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Sync.Compaction;
using Vivim.Tests.Cli;
using Vivim.Tests.Sync;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>Migrations and backups of the tables in PostgreSQL.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class SharedDataTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task Nodes_that_start_together_migrate_once_and_a_broken_connection_changes_nothing()
    {
        Need.Postgres();
        var create = new Migration(1, "CREATE TABLE counter (n INTEGER); INSERT INTO counter VALUES (0)");
        var raise = new Migration(2, "only for SQLite") { PostgresSql = "UPDATE counter SET n = n + 1" };
        var die = new Migration(3, "SELECT pg_terminate_backend(pg_backend_pid())");

        Parallel.For(0, 8, _ => Migrate(create));
        Assert.ThrowsAny<NpgsqlException>(() => Migrate(create, raise, die));
        Assert.Equal(["0"], await QueryAsync("SELECT n FROM counter"));
        Parallel.For(0, 8, _ => Migrate(create, raise));

        Assert.Equal(["1"], await QueryAsync("SELECT n FROM counter"));
        Assert.Throws<NewerSchemaException>(() => Migrate(create));

        void Migrate(params Migration[] migrations) =>
            prepared.OpenTables(new SharedSchema("counter", new(migrations))).Dispose();
    }

    [Fact]
    public async Task A_newer_table_stops_init_and_the_node_before_they_create_any_other()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        await QueryAsync("CREATE DATABASE newer");
        var future = Enumerable.Range(1, 99).Select(n => new Migration(n, "CREATE TABLE IF NOT EXISTS admission ()"));
        using var database = prepared.OpenTables(new SharedSchema("admission", new([.. future])), "newer");
        var start = prepared.Node(files, "node1", FreePort.Next(), more: "database.name = newer");

        foreach (var command in new[] { start, start with { Arguments = ["init"] } })
        {
            var exit = await NodeProcess.RunAsync(command);
            Assert.Equal(1, exit.Code);
            Assert.Contains("is from a newer release", exit.Error, StringComparison.Ordinal);
        }

        Assert.Single(database.Query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'", row => row[0]));
    }

    [Fact]
    public async Task A_backup_refills_lost_tables_and_leaves_living_ones_alone()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var cli = new CliProcess(files);
        var keyFile = Path.Combine(prepared.Network, "keys", "operator.key");
        var backups = files.PathOf("backups");
        var start = prepared.Node(files, "node1", FreePort.Next(), more: $"workers.backup.directory = \"{backups}\"");
        await using (var node = await NodeProcess.StartAsync(start))
        {
            await QueryAsync("INSERT INTO preference VALUES ('ann', 1, 'bob', '')");
            string[] commands = ["keys create app --budget 1usd/day", "ai ask hello", "ai remember tea", "backup create"];
            foreach (var command in commands) await cli.RunAsync(node, $"{command} --key {keyFile}");
            await node.StopAsync();
        }

        var calls = await QueryAsync("SELECT * FROM ai_call");
        await QueryAsync("DROP TABLE ai_key, ai_call, ai_batch, ai_job, ai_note; UPDATE preference SET name = 'cy'");
        var exports = Directory.GetFiles(BackupFolder.List(backups)[0].Path, "*.export.db");
        Assert.Equal(
            ["agents", "ai", "chat", "consensus", "messages", "moderation", "pool", "residents", "social", "sync", "webpush"],
            exports.Select(export => Path.GetFileName(export).Split('.')[0]).Order());
        foreach (var export in exports) File.Copy(export, Path.Combine(files.Data, Path.GetFileName(export)));

        await using var refilled = await NodeProcess.StartAsync(start);

        Assert.Equal(Assert.Single(calls), Assert.Single(await QueryAsync("SELECT * FROM ai_call")));
        Assert.Equal(["tea"], await QueryAsync("SELECT text FROM ai_note"));
        Assert.Equal(["cy"], await QueryAsync("SELECT name FROM preference"));
        var shown = await cli.RunAsync(refilled, $"keys show app --key {keyFile}");
        Assert.Contains("it was restored", shown.ToJsonString(), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(files.Data, "*.export.db*"));
    }

    [Fact]
    public async Task Logs_with_a_fork_are_reconciled_through_the_tables_that_init_has_made()
    {
        Need.Postgres();
        using var rig = new ReplicaRig();
        var home = rig.OpenOperator(prepared.OpenTables(LogData.Tables.SharedSchema));
        var laptop = await rig.OpenDevice("laptop");
        laptop.Draft("a", "shared");
        await laptop.Sync(home);
        var copy = await rig.CopyDevice("laptop", "copy");
        laptop.Draft("b", "by the laptop");
        copy.Draft("c", "by the copy");
        copy.Begin().SignPending();
        var phone = await rig.OpenDevice("phone");

        foreach (var device in new[] { laptop, copy, phone }) Assert.True((await device.Sync(home)).IsEqual);

        Assert.Equal(copy.Show(), phone.Show());
        Assert.Equal(["3"], await QueryAsync($"SELECT operations FROM sync_summary WHERE person = '{rig.Person}'"));
    }

    [Fact]
    public async Task A_checkpoint_deletes_rows_from_the_tables_that_init_has_made()
    {
        Need.Postgres();
        using var rig = new ReplicaRig { Person = "did:vivim:compacting" };
        var rows = $"WHERE person = '{rig.Person}'";
        var home = rig.OpenHome(database: prepared.OpenTables(LogData.Tables.SharedSchema));
        var laptop = await rig.OpenDevice("laptop");
        var phone = await rig.OpenDevice("phone");
        laptop.Draft("kept", "text");
        laptop.Draft("gone", "text");
        await laptop.Sync(home);
        await phone.Sync(home);
        laptop.Draft("gone", null);

        Assert.True((await laptop.Sync(home, CompactionMode.Now)).IsEqual);

        Assert.True((await phone.Sync(home)).IsEqual);
        Assert.Equal(["drafts", "checkpoint"], await QueryAsync($"SELECT document FROM sync_operation {rows} ORDER BY clock"));
    }

    [Fact]
    public void The_oldest_removal_of_a_preference_is_forgotten()
    {
        Need.Postgres();
        const int most = PreferenceTable.MaxCount;
        using var database = prepared.OpenTables(ContentDatabase.SharedSchema);
        database.Execute($"INSERT INTO preference_change SELECT 'dan', 2, n::text, n FROM generate_series(1, {most}) n");
        var table = new PreferenceTable(database);

        table.Set("dan", new() { Kind = PreferenceKind.Block, Name = "eve" }, nowMs: most + 1);

        Assert.Equal(Enumerable.Range(2, most), table.ListChanges("dan").Select(one => (int)one.ChangedMs).Order());
    }

    private Task<IReadOnlyList<string>> QueryAsync(string sql) => prepared.Server.QueryAsync(sql, CancellationToken.None);
}
