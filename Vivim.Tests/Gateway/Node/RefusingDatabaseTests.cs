using Microsoft.Data.Sqlite;

namespace Vivim.Tests.Gateway.Node;

/// <summary>A database that refuses every write, for a while.</summary>
[SoakTest(SoakPart.Crashes)]
public sealed class RefusingDatabaseTests
{
    private static readonly TimeSpan While = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task A_database_that_refuses_writes_fills_no_log_and_the_node_goes_on_when_it_takes_them_again()
    {
        using var files = new NodeFiles();
        await using var node =
            await NodeProcess.StartAsync(files, "genesis { validators = 4, block-interval = 250ms, empty-block-interval = 250ms }");
        await Eventually.Async(async () => (await node.Client.GetStatusAsync()).Height >= 3);
        string[] databases = [.. Directory.GetFiles(files.Data, "journal-*.db"), Path.Combine(files.Data, "signer.db")];
        var before = Size(node);

        foreach (var database in databases)
            Change(database, table => $"CREATE TRIGGER refuse_{table} BEFORE INSERT ON {table} BEGIN SELECT RAISE(ABORT, 'refused'); END");
        foreach (var database in databases)
            Change(database, table =>
                $"CREATE TRIGGER refuse_change_{table} BEFORE UPDATE ON {table} BEGIN SELECT RAISE(ABORT, 'refused'); END");
        // The test bounds a rate of logging, so it needs real time: enough for many failed writes and restarts.
        await Task.Delay(While);

        // Before: several hundred stack traces.
        Assert.InRange(Size(node) - before, 1, 100_000);
        foreach (var database in databases) Change(database, table => $"DROP TRIGGER refuse_{table}; DROP TRIGGER refuse_change_{table}");
        var height = (await node.Client.GetStatusAsync()).Height;
        await Eventually.Async(async () => (await node.Client.GetStatusAsync()).Height >= height + 3);
    }

    private static long Size(NodeProcess node) => node.Output.Sum(line => (long)line.Length);

    private static void Change(string database, Func<string, string> statement)
    {
        using var connection = new SqliteConnection($"Data Source={database};Pooling=False");
        connection.Open();
        using var tables = connection.CreateCommand();
        tables.CommandText = "SELECT group_concat(name) FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'";
        foreach (var table in ((string)tables.ExecuteScalar()!).Split(','))
        {
            using var command = connection.CreateCommand();
            command.CommandText = statement(table);
            command.ExecuteNonQuery();
        }
    }
}
