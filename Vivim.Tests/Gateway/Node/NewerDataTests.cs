using Vivim.Storage.Sqlite;
using Vivim.Tests.Storage;

namespace Vivim.Tests.Gateway.Node;

[SystemTest(SystemPart.Node)]
public sealed class NewerDataTests
{
    /// <summary>The node opens feeds.db last, and would replace it if it took it for damaged.</summary>
    [Fact]
    public async Task One_file_of_a_newer_release_stops_the_node_before_it_changes_any()
    {
        using var files = new NodeFiles();
        Directory.CreateDirectory(files.Data);
        using (var feeds = SqliteDatabase.OpenWriter(files.PathOf("data/feeds.db"))) feeds.Execute("PRAGMA user_version = 99");
        using (var old = TestDatabase.OpenPlain(files.PathOf("data/signer.db")))
            old.Execute(SqliteSignerStore.Schema.Migrations[0].Sql);
        await File.WriteAllTextAsync(files.PathOf("data/LOCK"), "");
        var before = ReadAll();

        var exit = await NodeProcess.RunAsync(new NodeStart(files));

        Assert.Equal(1, exit.Code);
        Assert.Contains("feeds.db is from a newer release", exit.Error, StringComparison.Ordinal);
        Assert.Equal(before, ReadAll());

        List<byte[]> ReadAll() => [.. Directory.GetFiles(files.Data).Order().Select(File.ReadAllBytes)];
    }
}
