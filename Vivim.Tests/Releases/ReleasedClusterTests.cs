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

    [ReleaseFact(needsPostgres: true)]
    public async Task The_latest_release_and_this_one_refuse_to_run_side_by_side()
    {
        using var oldFiles = new NodeFiles();
        using var newFiles = new NodeFiles();
        await prepared.Server.QueryAsync("CREATE DATABASE side_by_side", CancellationToken.None);
        const string settings = "database.name = side_by_side, genesis.validators = 2";
        var network = oldFiles.PathOf("network");
        var current = prepared.Node(newFiles, "node2", FreePort.Next(), network: network, more: settings);
        var released = prepared.Node(oldFiles, "node1", FreePort.Next(), network: network, more: settings) with
        {
            Assembly = Release.Latest.Gateway,
        };

        await using (var old = await PreparedNetwork.InitAndStartAsync(released))
        {
            await AssertRefusedAsync(current, "b4d60a0c.* on node1. Nothing is changed: stop all nodes first");
            Assert.Equal(0, (await NodeProcess.RunAsync(released with { Arguments = ["init"] })).Code);
            await old.KillAsync();
        }

        Assert.Equal(0, (await NodeProcess.RunAsync(current with { Arguments = ["init"] })).Code);
        await AssertRefusedAsync(released, "is from a newer release");
    }

    private static async Task AssertRefusedAsync(NodeStart node, string pattern)
    {
        foreach (var command in new[] { node, node with { Arguments = ["init"] } })
        {
            var exit = await NodeProcess.RunAsync(command);
            Assert.Equal(1, exit.Code);
            Assert.Matches(pattern, exit.Error);
        }
    }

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
