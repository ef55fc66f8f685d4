using Npgsql;
using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Actors.Stores;
using Vivim.Ai.Tables;
using Vivim.Gateway.Clustering;
using Vivim.Ledger.Storage;
using Vivim.Messaging.Tables;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Storage.Postgres;
using Vivim.Tests.Actors.Stores;
using Vivim.Tests.Messaging.Operators;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A node believes a write only if a real PostgreSQL has made it as durable as the operator has asked.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class DatabaseServerTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [PostgresFact]
    public async Task A_row_that_the_standby_lacks_is_neither_confirmed_nor_loaded()
    {
        // Without a pool, no connection outlives the server's restarts.
        var address = new NpgsqlConnectionStringBuilder(prepared.Settings.ConnectionString) { Pooling = false };
        using var patient = PostgresSignerStore.Open(address.ConnectionString);
        address.CommandTimeout = 3;
        using var store = PostgresSignerStore.Open(address.ConnectionString);
        using var key = SigningKey.Generate();
        patient.Create(key.PublicKey, SignerRow.Initial);
        // From PostgreSQL 17 on, a row of this size reaches the client before its commit is confirmed.
        using var large = SigningKey.Generate();
        await prepared.Server.QueryAsync(
            $"INSERT INTO signer VALUES ('\\x{large.PublicKey}', 0, repeat('x', 30000)::bytea)", CancellationToken.None);
        var next = SignerRow.Initial with { Version = 1, Height = 1 };

        await With("synchronous_standby_names", "absent", async () =>
        {
            Assert.Throws<NpgsqlException>(() => store.Record(key.PublicKey, next));
            // The primary shows the row although no standby has it.
            var visible = $"SELECT version FROM signer WHERE key = '\\x{key.PublicKey}'";
            await Eventually.Async(async () => await prepared.Server.QueryAsync(visible, CancellationToken.None) is ["1"]);
            Assert.Throws<NpgsqlException>(() => store.Load(key.PublicKey));
            Assert.Throws<NpgsqlException>(() => store.Load(large.PublicKey));
        });
        Assert.Equal(next.Version, patient.Require(key.PublicKey).Version);
    }

    [PostgresFact]
    public async Task A_failing_write_spares_its_group_and_undelivered_messages_are_found()
    {
        using var numbers = Open(TableStoreTests.Tables);
        await TableStoreTests.AssertIsolates(numbers);
        using var messages = Open(MessageData.Tables);
        await DeliveryMonitorTests.AssertMeasures(messages);

        TableStore Open(PartTables tables) =>
            new("test", () => prepared.OpenTables(tables.SharedSchema), TestMeter.CreateRegistry());
    }

    [PostgresFact]
    public void The_table_of_admissions_understands_PostgreSQL()
    {
        using var database = prepared.OpenTables(AdmissionTable.Tables.SharedSchema);
        var table = new AdmissionTable(database);
        var admission = new V1.Admission { Code = "code", Rights = { V1.OperatorRight.View }, ExpiresAtMs = long.MaxValue };

        table.Put(admission, nowMs: 1);
        table.Put(admission, nowMs: 2);

        Assert.Equal([admission], table.List(nowMs: 3));
        Assert.True(table.Delete("code"));
        Assert.Empty(table.List(nowMs: 3));
    }

    [PostgresFact]
    public void The_AI_tables_understand_PostgreSQL_and_refuse_a_stale_entity()
    {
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

    [PostgresFact]
    public Task A_server_without_fsync_is_refused() => With("fsync", "off", async () =>
    {
        var refusal = await Assert.ThrowsAsync<StartException>(() => DatabaseServer.Require(prepared.Settings, CancellationToken.None));
        Assert.EndsWith("switch fsync on", refusal.Message, StringComparison.Ordinal);
    });

    [PostgresFact]
    public Task A_node_commits_synchronously_whatever_the_server_prefers() => With("synchronous_commit", "off", async () =>
        Assert.True((await DatabaseServer.Require(prepared.Settings, CancellationToken.None)).CommitsSynchronously));

    [PostgresFact]
    public async Task A_server_without_TLS_is_refused_if_an_authority_is_named()
    {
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
