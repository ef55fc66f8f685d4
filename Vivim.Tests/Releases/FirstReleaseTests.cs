using System.Text.Json.Nodes;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>The data, settings and command line of 9fd30ea, whose files have no page checksums.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class FirstReleaseTests : IDisposable
{
    private static readonly string[] Queries = ["id show ann", "followers ann", "events"];

    private readonly NodeFiles files = new();
    private readonly Dictionary<string, JsonNode> answers = [];

    private CliProcess OldCli => new(files, Release.First.Cli);

    private CliProcess Cli => new(files);

    public void Dispose() => files.Dispose();

    [OlderReleaseFact]
    public async Task A_killed_nodes_folder_and_its_backup_open_and_its_clients_go_on()
    {
        await StoreAndKillAsync();
        var init = await NodeProcess.RunAsync(new NodeStart(files) { Arguments = ["init", "--add-validator"] });
        Assert.Contains("start the node once", init.Error, StringComparison.Ordinal);
        await KillDuringUpgradeAsync();

        var withOldSettings = new NodeStart(files)
        {
            Arguments = ["--config", Release.First.Settings, "--http-port", "0", "--grpc-port", "0"],
        };
        await using (var node = await NodeProcess.StartAsync(withOldSettings))
        {
            Assert.Contains(node.Output, line => line.Contains("is now called", StringComparison.Ordinal));
            await AssertReadsAsync(node);
            await AssertServesOldClientsAsync(node);
            await Cli.RunAsync(node, "follow bob --key ann");
            Assert.True((bool?)(await Cli.RunAsync(node, "chain verify --genesis @data/genesis"))["matches"]);
            await node.StopAsync();
        }

        var backup = (await Cli.RunAsync(null, "backup list @backups"))["backups"]![0]!["path"];
        await Cli.RunAsync(null, $"backup restore @backups/{Path.GetFileName((string?)backup)} --to @restored");
        await using var restored = await NodeProcess.StartAsync(new NodeStart(files) { Data = files.PathOf("restored") });
        await AssertReadsAsync(restored);
    }

    [OlderReleaseFact]
    public async Task Every_released_setting_is_accepted()
    {
        Assert.Equal(39, await CountRenamedAsync(Release.First));
        Assert.Equal(0, await CountRenamedAsync(Release.Second));

        async Task<int> CountRenamedAsync(Release release)
        {
            var start = new NodeStart(files) { Arguments = ["config", "check", "--config", release.Settings] };
            await using var check = NodeProcess.Launch(start);
            Assert.Equal(0, (await check.ExitAsync()).Code);
            return check.Output.Count(line => line.Contains("is now called", StringComparison.Ordinal));
        }
    }

    private async Task StoreAndKillAsync()
    {
        await using var node = await NodeProcess.StartAsync(new NodeStart(files)
        {
            Assembly = Release.First.Gateway,
            Settings = $"genesis.block-interval = 250ms, workers.backup.directory = \"{files.PathOf("backups")}\"",
        });
        string[] commands =
            ["key new ann", "key new bob", "id register --key ann", "id register --key bob", "follow ann --key bob"];
        foreach (var command in commands) await OldCli.RunAsync(node, command);
        foreach (var query in Queries) answers[query] = await OldCli.RunAsync(node, query);
        Assert.Equal(1, (int?)answers["followers ann"]["total"]);
        await OldCli.RunAsync(node, "backup create");
        await node.KillAsync();
    }

    /// <summary>A reader holds the upgrade up at its last file, so the kill always comes in the middle.</summary>
    private async Task KillDuringUpgradeAsync()
    {
        var last = Path.Combine(files.Data, "journal-tasks.db");
        using var reader = Storage.TestDatabase.OpenPlain(last);
        reader.Execute("BEGIN; SELECT count(*) FROM journal");
        await using var node = NodeProcess.Launch(new NodeStart(files));
        await Eventually.Async(() => Task.FromResult(File.Exists(last + ".upgrading")));
        await node.KillAsync();
    }

    private async Task AssertReadsAsync(NodeProcess node)
    {
        foreach (var (query, answer) in answers)
            Assert.Empty(JsonCompatibility.FindBreaks(answer, await OldCli.RunAsync(node, query)));
    }

    private async Task AssertServesOldClientsAsync(NodeProcess node)
    {
        using var http = new HttpClient { BaseAddress = node.Http };
        using var events = new StreamReader(await http.GetStreamAsync("v1/events?follow=true"));
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await File.WriteAllTextAsync(files.PathOf("graph"), "0 1\n1 2\n", timeout.Token);

        // The load waits for its receipts in the stream of blocks.
        await OldCli.RunAsync(node, "load graph @graph").WaitAsync(timeout.Token);

        // The second follow comes after the stream has begun.
        for (var follows = 0; follows < 2;)
        {
            var line = await events.ReadLineAsync(timeout.Token);
            Assert.NotNull(line);
            if (line.Contains("FOLLOWED", StringComparison.Ordinal)) follows++;
        }

        var height = ((string?)answers["events"][0]!["cursor"])!.Split('.', ':', '-')[0];
        Assert.Single((await OldCli.RunAsync(node, $"block show {height}"))["receipts"]!.AsArray());
        Assert.Empty((await node.Client.GetBlockAsync(ulong.Parse(height), timeout.Token)).LegacyReceipts);
    }
}
