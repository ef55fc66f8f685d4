using ModelContextProtocol.Client;
using Vivim.Faults.Network;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Releases;

/// <summary>This build reads all that the latest release stored on nodes and devices, and works beside its devices.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class LatestReleaseTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private string grantToken = "";
    private Dictionary<string, HashSet<string>> metrics = [];

    [ReleaseFact]
    [SystemTest(SystemPart.Release)]
    public async Task A_lone_nodes_folder_and_its_backup_open_whole()
    {
        await using var data = await ReleasedData.CreateAsync(Release.Latest);
        await using (var old = await NodeProcess.StartAsync(data.OldStart))
        {
            await StoreAsync(data, old);
            await data.OldCli.RunAsync(old, "backup create");
            await old.StopAsync();
        }

        // A restore locks the API keys and ends the grants.
        await data.AssertBackupRestoresAsync(except: ["keys show app", "mcp list --key ann"]);

        await using var node = await NodeProcess.StartAsync(data.OldStart with { Assembly = NodeProcess.Assembly });
        await data.AssertReadsAsync(data.OldCli, node);
        await AssertCopiedDevicesReadAsync(data, node);
        await AssertGoesOnAsync(data, node);
        await node.StopAsync();
    }

    [ReleaseFact(needsPostgres: true)]
    public async Task A_killed_clusters_tables_open_whole()
    {
        await using var data = await ReleasedData.CreateAsync(Release.Latest, nodeKeys: "network/keys");
        await prepared.Server.QueryAsync("CREATE DATABASE released", CancellationToken.None);
        const string Settings = "database.name = released, genesis { validators = 2, block-interval = 250ms }";
        var start = prepared.Node(data.Files, "node1", FreePort.Next(), network: data.Files.PathOf("network"), more: Settings);
        await using (var old = await PreparedNetwork.InitAndStartAsync(start with { Assembly = Release.Latest.Gateway }))
        {
            await StoreAsync(data, old);
            await old.KillAsync();
        }

        await using var node = await PreparedNetwork.InitAndStartAsync(start);

        await AssertCopiedDevicesReadAsync(data, node);
        await AssertGoesOnAsync(data, node);
    }

    private async Task StoreAsync(ReleasedData data, NodeProcess node)
    {
        var cli = data.OldCli;
        await data.StoreAsync(node);
        var post = (await cli.AwaitAsync(node, "feed --key bob", "hello"))["posts"]![0]!["id"];
        var validator = Directory.GetFiles(cli.NodeKeys, "validator*.key").Min();
        string[] commands =
        [
            "agents start moderation",
            $"report {post} spam --key bob",
            "message bob lunch --key ann",
            "circle create hikers --key ann",
            "circle invite hikers bob --key ann",
            "circle join hikers --key bob",
            "message circle:hikers boots --key ann",
            "draft set trip Friday --key ann",
            $"bookmark add {post} --note keeper --key ann",
            "sync --key ann",
            "chat ask weather --key ann",
            $"wallet send bob 12.5 --key @{validator}",
            "account export @export --key ann",
        ];
        foreach (var command in commands) await cli.RunAsync(node, command);
        grantToken = (string)(await cli.RunAsync(node, "mcp grant --name laptop --tool create_post --key ann"))["token"]!;
        // A running agent would go on adding to its log.
        await cli.AwaitAsync(node, "agents log moderation", "review_report");
        await cli.RunAsync(node, "agents stop moderation");

        await data.RecordAsync(node, "messages ann --key bob", "lunch");
        await data.RecordAsync(node, "messages circle:hikers --key bob", "boots");
        await data.RecordAsync(node, "circle show hikers --key ann", "\"member\"");
        await data.RecordAsync(node, "draft show trip --key ann", "Friday");
        await data.RecordAsync(node, "bookmark list --key ann", "keeper");
        await data.RecordAsync(node, "chat show --key ann", "weather");
        await data.RecordAsync(node, "mcp list --key ann", "laptop");
        await data.RecordAsync(node, "agents log moderation", "review_report");
        await data.RecordAsync(node, "wallet balance bob", "12500000");
        await data.RecordAsync(node);
        metrics = await MetricNames.ScrapeAsync(node);
    }

    private async Task AssertGoesOnAsync(ReleasedData data, NodeProcess node)
    {
        await AssertNodeHasCopiesAsync(data, node);

        // These need the secrets in the old device folders, and the logs of the node.
        await data.Cli.RunAsync(node, "message bob dinner --key ann");
        await data.OldCli.AwaitAsync(node, "messages ann --key bob", "dinner");
        await data.OldCli.RunAsync(node, "message circle:hikers maps --key bob");
        await data.Cli.AwaitAsync(node, "messages circle:hikers --key ann", "maps");

        await AssertOldDeviceMeetsNoNoticeAsync(data, node);
        await AssertGrantWorksAsync(node);
        Assert.Matches("STATE_DONE", $"{await data.OldCli.RunAsync(node, "chat ask heron --key ann")}");
        Assert.True((bool?)(await data.OldCli.RunAsync(node, "audit"))["passed"]);
        var imported = await data.Cli.RunAsync(node, "account import @export --key ann");
        Assert.Equal(1, (int?)imported["posts"]);
        Assert.Empty(imported["missing"]!.AsArray());

        await data.AssertGoesOnAsync(node);
        Assert.Empty(MetricNames.FindBreaks(metrics, await MetricNames.ScrapeAsync(node)));
    }

    /// <summary>This build migrates a device's store, and Bob's must stay one that the release can open.</summary>
    private static async Task AssertCopiedDevicesReadAsync(ReleasedData data, NodeProcess node)
    {
        using var devices = data.Files.Copy("config");
        await data.AssertReadsAsync(new CliProcess(devices) { NodeKeys = data.Cli.NodeKeys }, node);
    }

    /// <summary>Ann and a newcomer exchange a request, a resend and receipts in a circle with Bob's old program.</summary>
    private static async Task AssertOldDeviceMeetsNoNoticeAsync(ReleasedData data, NodeProcess node)
    {
        string[] commands =
        [
            "key new cat", "id register --key cat", "circle invite hikers cat --key ann",
            "message circle:hikers tents --key ann", "circle join hikers --key cat", "messages --key ann",
        ];
        foreach (var command in commands) await data.Cli.RunAsync(node, command);
        await data.Cli.AwaitAsync(node, "messages --key cat", "tents");

        var (shown, warnings) = await data.OldCli.RunWithWarningsAsync(node, "messages circle:hikers --key bob");
        Assert.Contains("tents", shown, StringComparison.Ordinal);
        Assert.Empty(warnings);
        var listed = await data.Cli.RunAsync(node, "messages --search tents --key ann");
        var delivery = listed["messages"]![0]!["delivery"]!;
        Assert.Equal("DELIVERY_STATE_SENT", (string?)delivery["state"]);
        Assert.Single(delivery["deliveredTo"]!.AsArray());
    }

    /// <summary>A device answers from its own folder, so only a new one shows what the node has kept.</summary>
    private static async Task AssertNodeHasCopiesAsync(ReleasedData data, NodeProcess node)
    {
        using var files = new NodeFiles();
        File.Copy(data.Files.PathOf("config/vivim/keys/ann"), files.PathOf("ann"));
        var device = new CliProcess(files);

        await device.RunAsync(node, "sync --key @ann");
        await device.AwaitAsync(node, "draft show trip --key @ann", "Friday");
        await device.AwaitAsync(node, "messages --key @ann", "lunch");
    }

    private async Task AssertGrantWorksAsync(NodeProcess node)
    {
        var transport = new HttpClientTransport(new()
        {
            Endpoint = new Uri(node.Http, "mcp"),
            AdditionalHeaders = new Dictionary<string, string> { ["Authorization"] = $"Bearer {grantToken}" },
        });
        await using var client = await McpClient.CreateAsync(transport);

        Assert.Contains(await client.ListToolsAsync(), tool => tool.Name == "create_post");
    }
}
