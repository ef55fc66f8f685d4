using Vivim.Faults.Network;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Releases;

/// <summary>A cluster's node goes on with the PostgreSQL tables and the folders that an older release has made.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [OlderReleaseFact(needsPostgres: true)]
    public Task The_tables_of_the_first_release_open() => UpgradeAsync(Release.First, "first_release");

    [OlderReleaseFact(needsPostgres: true)]
    public Task The_tables_of_the_second_release_open() => UpgradeAsync(Release.Second, "second_release");

    private async Task UpgradeAsync(Release release, string database)
    {
        using var files = new NodeFiles();
        var oldCli = new CliProcess(files, release.Cli);
        var cli = new CliProcess(files);
        await prepared.Server.QueryAsync($"CREATE DATABASE {database}", CancellationToken.None);
        var settings = $"database.name = {database}, genesis {{ validators = 2, block-interval = 250ms }}";
        var start = prepared.Node(files, "node1", FreePort.Next(), network: files.PathOf("network"), more: settings);
        await using (var old = await PreparedNetwork.InitAndStartAsync(start with { Assembly = release.Gateway }))
        {
            string[] commands = ["key new ann", "key new bob", "id register --key ann", "id register --key bob"];
            foreach (var command in commands) await oldCli.RunAsync(old, command);
            await old.KillAsync();
        }

        await using var node = await PreparedNetwork.InitAndStartAsync(start);

        await cli.RunAsync(node, "follow ann --key bob");
        Assert.Equal(1, (int?)(await oldCli.RunAsync(node, "followers ann"))["total"]);
    }
}
