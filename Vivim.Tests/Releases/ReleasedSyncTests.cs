using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>Checkpoints beside a released operator and device, and after a restore.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedSyncTests : IDisposable
{
    private readonly NodeFiles files = new();

    private NodeStart Start => new(files)
    {
        Settings = $"genesis.block-interval = 250ms, workers.backup.directory = \"{files.PathOf("backups")}\"",
    };

    private CliProcess Cli => new(files);

    private CliProcess OldCli => new(files, Release.Latest.Cli);

    public void Dispose() => files.Dispose();

    [ReleaseFact]
    public async Task A_released_device_is_waited_for_then_locked_out_and_loses_nothing_by_its_upgrade()
    {
        await using var released = await NodeProcess.StartAsync(Start with { Assembly = Release.Latest.Gateway });
        await RegisterAsync(released, OldCli);
        await RunAsync(released, OldCli, "draft set gone text --key phone", "sync --key phone");
        await RunAsync(released, Cli, "sync --key ann", "draft remove gone --key ann", "sync --key ann");
        var refusal = await Cli.FailAsync(released, "sync compact --key ann");
        Assert.Contains("ask the operator to upgrade", refusal, StringComparison.Ordinal);
        await released.StopAsync();

        await using var node = await NodeProcess.StartAsync(Start);
        Assert.Contains("the device phone", await Cli.FailAsync(node, "sync compact --key ann"), StringComparison.Ordinal);
        Assert.Equal(2, (int)(await Cli.RunAsync(node, "sync compact --force --key ann"))["dropped"]!);
        await OldCli.RunAsync(node, "draft set unsent text --key phone");
        Assert.Contains("upgrade it", await OldCli.FailAsync(node, "sync --key phone"), StringComparison.Ordinal);

        await RunAsync(node, Cli, "sync --key phone", "sync --key ann");

        Assert.Equal(["unsent"], await ListDraftsAsync(node, "phone"));
        Assert.Equal(["unsent"], await ListDraftsAsync(node, "ann"));
    }

    [ReleaseFact]
    public async Task A_released_device_joins_compacted_logs_and_holds_up_the_next_checkpoint()
    {
        await using var node = await NodeProcess.StartAsync(Start);
        await RegisterAsync(node, Cli);
        await RunAsync(node, Cli, "draft set gone text --key ann", "draft set kept text --key ann", "sync --key ann");
        await RunAsync(node, Cli, "draft remove gone --key ann", "sync compact --key ann");

        await RunAsync(node, OldCli, "draft set older text --key phone", "sync --key phone");
        await RunAsync(node, Cli, "draft remove kept --key ann", "draft set newer text --key ann", "sync --key ann");

        Assert.True((bool)(await OldCli.RunAsync(node, "sync --key phone"))["isEqual"]!);
        Assert.Equal(["newer", "older"], await ListDraftsAsync(node, "phone", OldCli));
        Assert.Equal(["newer", "older"], await ListDraftsAsync(node, "ann"));
        Assert.Contains("the device phone", await Cli.FailAsync(node, "sync compact --key ann"), StringComparison.Ordinal);

        await RunAsync(node, Cli, "sync --key phone", "sync compact --key ann");
        Assert.True((bool)(await Cli.RunAsync(node, "sync --key phone"))["isEqual"]!);
        Assert.Equal(["newer", "older"], await ListDraftsAsync(node, "phone"));
    }

    [ReleaseFact]
    public async Task A_node_from_a_released_backup_gets_the_checkpoint_back_and_revives_nothing()
    {
        await using var released = await NodeProcess.StartAsync(Start with { Assembly = Release.Latest.Gateway });
        await RegisterAsync(released, Cli);
        await RunAsync(released, Cli, "draft set gone text --key ann", "sync --key ann", "sync --key phone");
        await OldCli.RunAsync(released, "backup create");
        await released.StopAsync();
        await using var node = await NodeProcess.StartAsync(Start);
        await RunAsync(node, Cli, "draft remove gone --key ann", "draft set kept text --key ann", "sync compact --key ann");
        await node.StopAsync();
        var backup = Assert.Single(Directory.GetDirectories(files.PathOf("backups")));
        await Cli.RunAsync(null, $"backup restore {backup} --to @restored --genesis @data/genesis");
        await using var restored = await NodeProcess.StartAsync(Start with { Data = files.PathOf("restored") });

        await RunAsync(restored, Cli, "draft set away text --key phone", "sync --key phone", "sync --key ann");

        var synced = await Cli.RunAsync(restored, "sync --key phone");
        Assert.True((bool)synced["isEqual"]!);
        Assert.Equal(["away", "kept"], await ListDraftsAsync(restored, "phone"));
        Assert.Equal($"{synced["digest"]}", $"{(await Cli.RunAsync(restored, "sync status --key ann"))["digest"]}");
    }

    private static async Task RunAsync(NodeProcess node, CliProcess cli, params string[] commands)
    {
        foreach (var command in commands) await cli.RunAsync(node, command);
    }

    private static async Task RegisterAsync(NodeProcess node, CliProcess cli)
    {
        await RunAsync(node, cli, "key new ann", "id register --key ann");
        var request = (await cli.RunAsync(node, "device add phone --for ann"))["request"];
        await cli.RunAsync(node, $"device approve phone {request} --allow message --key ann");
    }

    private async Task<IEnumerable<string>> ListDraftsAsync(NodeProcess node, string key, CliProcess? cli = null)
    {
        var listed = await (cli ?? Cli).RunAsync(node, $"draft list --key {key}");
        return listed["drafts"]!.AsArray().Select(draft => $"{draft!["name"]}");
    }
}
