using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Messaging;
using Vivim.Tests.WebPush;

namespace Vivim.Tests.Releases;

/// <summary>Invitations and posts to friends that span the upgrade of a node and of its people's programs.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedDeviceTests : IDisposable
{
    private readonly NodeFiles files = new();

    private NodeStart Start => new(files) { Settings = "genesis.block-interval = 250ms" };

    private CliProcess Cli => new(files);

    private CliProcess OldCli => new(files, Release.Latest.Cli);

    public void Dispose() => files.Dispose();

    [ReleaseFact]
    public async Task An_invitation_that_is_open_at_the_upgrade_brings_what_is_written_afterwards()
    {
        await using var released = await NodeProcess.StartAsync(Start with { Assembly = Release.Latest.Gateway });
        await RegisterAsync(released);
        await OldCli.RunAsync(released, "circle create hikers --key ann");
        await OldCli.RunAsync(released, "message circle:hikers secret --key ann");
        await OldCli.RunAsync(released, "circle invite hikers bob --key ann");
        await released.StopAsync();
        await using var node = await NodeProcess.StartAsync(Start);
        await Cli.RunAsync(node, "message circle:hikers tents --key ann");
        await OldCli.RunAsync(node, "messages --key bob");

        await Cli.RunAsync(node, "circle join hikers --key bob");
        await Cli.RunAsync(node, "messages --key ann");

        var shown = $"{await Cli.RunAsync(node, "messages circle:hikers --key bob")}";
        Assert.Contains("tents", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("cannot read", shown, StringComparison.Ordinal);
    }

    [ReleaseFact]
    public async Task A_released_node_and_device_take_a_post_whose_header_names_its_key()
    {
        await using var node = await NodeProcess.StartAsync(Start with { Assembly = Release.Latest.Gateway });
        await RegisterAsync(node);
        await OldCli.RunAsync(node, "friend request bob --key ann");
        await OldCli.RunAsync(node, "friend accept ann --key bob");

        await Cli.RunAsync(node, "post picnic --to friends --key ann");

        var (shown, warnings) = await OldCli.RunWithWarningsAsync(node, "search picnic --key bob");
        Assert.Contains("\"text\":\"picnic\"", shown, StringComparison.Ordinal);
        Assert.Empty(warnings);
    }

    [ReleaseFact]
    public async Task A_released_senders_message_is_pushed_and_its_program_exports_a_muted_chat()
    {
        await using var service = await FakePushService.StartAsync();
        await using var node = await NodeProcess.StartAsync(
            Start with { Settings = $"{Start.Settings}, web-push.services = \"{service.Origin}\"" });
        await RegisterAsync(node);
        using var folder = new TemporaryFolder();
        using var reader = await TestDevice.Register(node.Client, folder);
        var browser = new TestBrowser(service, reader.Key, (await node.Client.GetStatusAsync()).ChainId);
        await browser.Subscribe(node.Grpc);

        await OldCli.RunAsync(node, $"message {reader.Did} hello --key ann");
        await Cli.RunAsync(node, $"preferences push {reader.Did} off --key ann");
        await OldCli.RunAsync(node, $"account export {folder.PathOf("export")} --key ann");
        await Cli.RunAsync(node, $"preferences push {reader.Did} on --key ann");
        await Cli.RunAsync(node, $"account import {folder.PathOf("export")} --key ann");

        Assert.StartsWith("request ", await browser.Next(), StringComparison.Ordinal);
        Assert.Contains($"{reader.Did}", $"{await OldCli.RunAsync(node, "preferences list --key ann")}", StringComparison.Ordinal);
    }

    private async Task RegisterAsync(NodeProcess node)
    {
        string[] commands = ["key new ann", "id register --key ann", "key new bob", "id register --key bob"];
        foreach (var command in commands) await OldCli.RunAsync(node, command);
    }
}
