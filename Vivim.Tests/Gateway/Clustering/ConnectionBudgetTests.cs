using Npgsql;
using Vivim.Actors.Settings;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Gateway.Clustering;

[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class ConnectionBudgetTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_node_whose_tables_hang_stays_within_its_budget_and_goes_on_voting()
    {
        Need.Postgres();
        var budget = new ConnectionBudget(ConnectionBudget.Minimum);
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(
            prepared.Node(files, "node1", FreePort.Next(), more: $"database.max-connections = {budget.Total}"));
        using var key = SigningKey.Generate();
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        var person = node.Client.As(key);
        await person.RegisterAsync();
        await using var source = NpgsqlDataSource.Create(prepared.Settings.ConnectionString + ";Application Name=test");
        await using var blocker = await source.OpenConnectionAsync();
        await using var transaction = await blocker.BeginTransactionAsync();
        await using var block = new NpgsqlCommand("LOCK TABLE claim, ai_key, agent_stop, circle, mailbox, ai_call", blocker);
        await block.ExecuteNonQueryAsync();

        List<Task> calls = [];
        for (var i = 0; i < 4; i++)
        {
            calls.Add(person.AttachAsync(new MemoryStream([(byte)i]), "file"));
            calls.Add(node.Client.Messaging(key).ListKeyPackagesAsync(new() { Persons = { $"{person.Did}" } }));
            calls.Add(node.Client.OperateApiKeys(operatorKey).GetCostReportAsync(new()));
        }

        var share = budget.GetSize(ConnectionPool.Tables);
        await Eventually.Async(async () => await Count("application_name = 'vivim/tables' AND wait_event_type = 'Lock'") >= share);
        await node.RegisterPeopleAsync(2);

        Assert.InRange(await Count("application_name = 'vivim/tables'"), 1, share);
        Assert.InRange(await Count("application_name LIKE 'vivim%'"), share, budget.Total);
        Assert.InRange(await Count("application_name = 'vivim/consensus'"), 1, budget.GetSize(ConnectionPool.Consensus));
        Assert.InRange(await Count("application_name = 'vivim/signer'"), 1, budget.GetSize(ConnectionPool.Signer));
        await transaction.RollbackAsync();
        await Task.WhenAny(Task.WhenAll(calls));
        await person.AttachAsync(new MemoryStream([9]), "file");

        async Task<long> Count(string condition)
        {
            await using var command = source.CreateCommand($"SELECT count(*) FROM pg_stat_activity WHERE {condition}");
            return (long)(await command.ExecuteScalarAsync())!;
        }
    }
}
