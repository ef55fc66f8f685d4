using Npgsql;
using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Faults.Network;
using Vivim.Gateway.Clustering;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Postgres;
using Vivim.Storage.Tables;
using Vivim.Tests.Actors.Stores;
using Vivim.Tests.Social.Messaging.Operators;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A node believes a write only if a real PostgreSQL has made it as durable as the operator has asked.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class DatabaseServerTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_row_that_the_standby_lacks_is_neither_confirmed_nor_loaded()
    {
        Need.Postgres();
        using var pool = new PostgresPool(prepared.Settings.ConnectionString + ";Command Timeout=3", prepared.Settings.Hosts.Single);
        var store = PostgresSignerStore.Open(pool);
        using var tables = new SharedDatabase(pool, PostgresSignerStore.Schema);
        using var key = SigningKey.Generate();
        store.Create(key.PublicKey, SignerRow.Initial);
        // From PostgreSQL 17 on, a row of this size reaches the client before its commit is confirmed.
        using var large = SigningKey.Generate();
        await Query($"INSERT INTO signer VALUES ('\\x{large.PublicKey}', 0, repeat('x', 30000)::bytea)");
        var next = SignerRow.Initial with { Version = 1, Height = 1 };
        var version = $"SELECT version FROM signer WHERE key = '\\x{key.PublicKey}'";
        Assert.Equal(0, tables.Read(sql => sql.Number(version)));
        // Each failure below needs a connection from before the outage, since a new one would not even open.
        Enumerable.Range(0, 5).Select(_ => pool.Open()).ToList().ForEach(connection => connection.Dispose());

        await NameStandby("absent");
        try
        {
            Assert.Throws<NpgsqlException>(() => store.Record(key.PublicKey, next));
            // The primary shows the row although no standby has it.
            await Eventually.Async(async () => await Query(version) is ["1"]);
            await Task.WhenAll(
                AssertFails(() => store.Load(key.PublicKey)),
                AssertFails(() => store.Load(large.PublicKey)),
                AssertFails(() => tables.Read(sql => sql.Number(version))),
                AssertFails(() => tables.Transact(_ => throw new InvalidDataException("a refusal"))));
            Assert.Throws<NpgsqlException>(pool.Open);
        }
        finally
        {
            await NameStandby("");
        }

        Assert.Equal(next.Version, store.Require(key.PublicKey).Version);
        Assert.Equal(1, tables.Read(sql => sql.Number(version)));

        static Task AssertFails(Action use) => Assert.ThrowsAsync<NpgsqlException>(() => Task.Run(use));

        Task<IReadOnlyList<string>> Query(string sql) => prepared.Server.QueryAsync(sql, CancellationToken.None);

        async Task NameStandby(string name)
        {
            await Query($"ALTER SYSTEM SET synchronous_standby_names = '{name}'");
            await Query("SELECT pg_reload_conf()");
            await Eventually.Async(async () => string.Concat(await Query("SHOW synchronous_standby_names")) == name);
            // The checkpointer is the process that puts this setting into effect.
            await Query("CHECKPOINT");
        }
    }

    [Fact]
    public async Task Pools_and_the_name_follow_the_primary_past_a_dead_host_and_through_an_outage()
    {
        Need.Postgres();
        var settings = prepared.Settings with { Host = $"127.0.0.1:{FreePort.Next()}, 127.0.0.1" };
        using var pools = await DatabasePools.Connect(settings, default);
        var pool = pools.Get(ConnectionPool.Signer);
        var store = PostgresSignerStore.Open(pool);
        await using var name = new NameLock(pools, "mine");
        await using var rival = new NameLock(pools, "mine");
        Assert.True(await name.Hold(default));
        Assert.False(await pools.Follow(default));
        Assert.Matches("wait for no standby", await PrimaryWatch.FindStandbyProblem(pools, default));

        await prepared.Server.StopAsync(default);
        var failure = await Record.ExceptionAsync(() => pools.Follow(default));
        await prepared.Server.StartAsync(default);
        var refusal = DatabaseRefusal.Of(settings, Assert.IsType<NpgsqlException>(failure));
        Assert.Matches($"no host is the primary: .*connect to 127.0.0.1:{settings.Port}", refusal.Message);
        Assert.Matches("no primary", Assert.Throws<NpgsqlException>(store.Keys).Message);

        Assert.True(await pools.Follow(default));
        Assert.NotEmpty(store.Keys());
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => name.Hold(default));
        Assert.True(await name.Hold(default));
        Assert.False(await rival.Hold(default));
        Assert.True(await name.Hold(default));
    }

    [Fact]
    public async Task A_failing_write_spares_its_group_and_undelivered_messages_are_found()
    {
        Need.Postgres();
        using var numbers = Open(TableStoreTests.Tables);
        await TableStoreTests.AssertIsolates(numbers);
        using var messages = Open(MessageData.Tables);
        await DeliveryMonitorTests.AssertMeasures(messages);

        TableStore Open(PartTables tables) =>
            new("test", () => prepared.OpenTables(tables.SharedSchema), TestMeter.CreateRegistry());
    }

    [Fact]
    public void The_table_of_admissions_understands_PostgreSQL()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(AdmissionTable.Tables.SharedSchema);
        var table = new AdmissionTable(database);
        var admission = new V1.Admission { Code = "code", Rights = { V1.OperatorRight.View }, ExpiresAtMs = long.MaxValue };

        table.Put(admission, nowMs: 1);
        table.Put(admission, nowMs: 2);

        Assert.Equal([admission], table.List(nowMs: 3));
        Assert.True(table.Delete("code"));
        Assert.Empty(table.List(nowMs: 3));
    }

    [Fact]
    public void The_AI_tables_understand_PostgreSQL_and_refuse_a_stale_entity()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(AiData.Tables.SharedSchema);
        var (keys, calls, notes, jobs) = (new KeyTable(database), new CallTable(database), new NoteTable(database), new JobTable(database));
        var call = new V1.AiCall { Id = "a", ProviderKey = "k", AtMs = 5, CostMicros = 7 };

        database.Transact(sql => Assert.True(KeyTable.Write(sql, new("k", 0, 1, [1], [call]))));
        database.Transact(sql => Assert.False(KeyTable.Write(sql, new("k", 2, 3, [2], [new(call) { Id = "stale" }]))));
        Assert.Equal([1], keys.Find("k")!);
        Assert.All(Enum.GetValues<V1.CostGroup>(), group => Assert.Equal(7, calls.Report(new(), group).Rows.Single().CostMicros));
        Assert.Equal([call], calls.List(new(), onlyInDoubt: false, 10));
        Assert.Equal(1, calls.DeleteBefore(6));
        notes.Add("ann", new() { Id = "n", Text = "text" });
        jobs.Add("j", "ann", 1, [1]);
        jobs.Finish("j", []);
        Assert.NotNull(jobs.OutcomeOf("j"));
        Assert.Equal((0, 1), (notes.Delete("ben", ""), notes.Delete("ann", "")));
        Assert.Null(jobs.RequestOf("j"));

        var items = new ItemTable(database);
        items.Add([new("i", "ann", "k", 5, 1, [7]), new("i", "ben", "k", 0, 0, [])], atMs: 1);
        Assert.Equivalent(new ItemRow("i", "ann", "k", 5, 1, [7]), Assert.Single(items.Find(["i", "other"])));
        Assert.Equal((0, 1), (items.DeleteBefore(1), items.DeleteBefore(2)));
    }

    [Fact]
    public Task A_server_without_fsync_is_refused()
    {
        Need.Postgres();
        return With("fsync", "off", async () =>
        {
            var refusal = await Assert.ThrowsAsync<StartException>(() => DatabaseServer.Require(prepared.Settings, CancellationToken.None));
            Assert.EndsWith("switch fsync on", refusal.Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public Task A_node_commits_synchronously_whatever_the_server_prefers()
    {
        Need.Postgres();
        return With("synchronous_commit", "off", async () =>
            Assert.True((await DatabaseServer.Require(prepared.Settings, CancellationToken.None)).CommitsSynchronously));
    }

    [Fact]
    public async Task A_server_without_TLS_is_refused_if_an_authority_is_named()
    {
        Need.Postgres();
        var verifying = prepared.Settings with { Authority = Path.Combine(prepared.Network, "tls", "authority.crt") };
        var failure = await Assert.ThrowsAsync<NpgsqlException>(() => DatabaseServer.Require(verifying, CancellationToken.None));
        Assert.EndsWith("vivim.database.tls.authority", DatabaseRefusal.Of(verifying, failure).Message, StringComparison.Ordinal);
    }

    /// <summary>Restarts the server with a setting, because its processes take up a reloaded setting at different times.</summary>
    private async Task With(string setting, string value, Func<Task> check)
    {
        await Alter($"SET {setting} = '{value}'");
        try
        {
            await check();
        }
        finally
        {
            await Alter($"RESET {setting}");
        }
    }

    private async Task Alter(string change)
    {
        await prepared.Server.QueryAsync($"ALTER SYSTEM {change}", CancellationToken.None);
        await prepared.Server.StopAsync(CancellationToken.None);
        await prepared.Server.StartAsync(CancellationToken.None);
    }
}
