using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>Circles that programs of the latest release have broken, or in which they take part.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedCircleTests : IDisposable
{
    private readonly NodeFiles files = new();

    private NodeStart Start => new(files) { Settings = "genesis.block-interval = 250ms" };

    private NodeStart OldStart => Start with { Assembly = Release.Latest.Gateway };

    private CliProcess Cli => new(files);

    private CliProcess OldCli => new(files, Release.Latest.Cli);

    public void Dispose() => files.Dispose();

    [ReleaseFact]
    public async Task A_circle_that_a_disk_snapshot_has_broken_heals_after_the_upgrade()
    {
        await using var first = await NodeProcess.StartAsync(OldStart);
        await CreateCircleAsync(first);
        await RunAsync(OldCli, first, "key new dan", "id register --key dan");
        await first.StopAsync();
        using var snapshot = files.Copy("data");
        await using var second = await NodeProcess.StartAsync(OldStart);
        await RunAsync(OldCli, second, "circle remove hikers cat --key ann", "circle invite hikers dan --key ann");
        await RunAsync(OldCli, second, "circle join hikers --key dan", "messages --key ann");
        await second.StopAsync();
        Restore(snapshot);
        await using var broken = await NodeProcess.StartAsync(OldStart);
        await RunAsync(OldCli, broken, "message circle:hikers meanwhile --key bob", "messages --key ann");
        await broken.StopAsync();

        await using var node = await NodeProcess.StartAsync(Start);
        await RunAsync(Cli, node, "messages --key ann", "messages --key dan", "message circle:hikers tents --key dan");
        await RunAsync(OldCli, node, "message circle:hikers maps --key bob");

        Assert.Equal(["tents", "maps"], (await ReadAsync(Cli, node, "ann")).TakeLast(2));
        Assert.Equal(["tents", "maps"], await ReadAsync(Cli, node, "dan"));
        Assert.Equal(["boots", "meanwhile", "tents", "maps"], await ReadAsync(OldCli, node, "bob"));
        Assert.Equal(["boots", "meanwhile"], await ReadAsync(OldCli, node, "cat"));
    }

    [ReleaseFact]
    public async Task A_removal_holds_although_the_chain_has_lost_a_member_who_joined_before_it()
    {
        await using var first = await NodeProcess.StartAsync(Start);
        await CreateCircleAsync(first);
        await first.StopAsync();
        using var snapshot = files.Copy("data");
        await using var second = await NodeProcess.StartAsync(Start);
        await RunAsync(Cli, second, "key new dan", "id register --key dan", "circle invite hikers dan --key ann");
        await RunAsync(Cli, second, "circle join hikers --key dan", "circle remove hikers cat --key ann");
        await second.StopAsync();
        Restore(snapshot);

        await using var node = await NodeProcess.StartAsync(Start);
        await RunAsync(Cli, node, "message circle:hikers tents --key ann");
        await RunAsync(OldCli, node, "message circle:hikers maps --key bob");

        Assert.Equal(["boots", "tents", "maps"], await ReadAsync(Cli, node, "ann"));
        Assert.Equal(["boots", "tents", "maps"], await ReadAsync(OldCli, node, "bob"));
        Assert.Equal(["boots"], await ReadAsync(OldCli, node, "cat"));
    }

    [ReleaseFact]
    public async Task A_released_device_is_invited_to_a_successor_and_shows_one_history_after_its_upgrade()
    {
        await using var node = await NodeProcess.StartAsync(Start);
        await CreateCircleAsync(node);
        await RunAsync(Cli, node, "circle rename hikers walkers --key ann", "circle move walkers --key ann");

        await RunAsync(OldCli, node, "circle join walkers --key bob", "message circle:walkers maps --key bob");
        await RunAsync(Cli, node, "message circle:walkers tents --key ann");

        Assert.Equal(["maps", "tents"], await ReadAsync(OldCli, node, "bob", "walkers"));
        Assert.Equal(["boots", "maps", "tents"], await ReadAsync(Cli, node, "ann", "walkers"));
        Assert.Equal(["boots", "maps", "tents"], await ReadAsync(Cli, node, "bob", "walkers"));
    }

    private static async Task RunAsync(CliProcess cli, NodeProcess node, params string[] commands)
    {
        foreach (var command in commands) await cli.RunAsync(node, command);
    }

    private static async Task<string[]> ReadAsync(CliProcess cli, NodeProcess node, string key, string circle = "hikers")
    {
        var shown = await cli.RunAsync(node, $"messages circle:{circle} --key {key}");
        var texts = shown["messages"]!.AsArray().Where(message => (string?)message!["type"] == "MESSAGE_TYPE_TEXT");
        return [.. texts.Select(message => (string)message!["content"]!["text"]!)];
    }

    private async Task CreateCircleAsync(NodeProcess node)
    {
        await RunAsync(OldCli, node, "key new ann", "id register --key ann", "circle create hikers --key ann");
        foreach (var name in new[] { "bob", "cat" })
        {
            await RunAsync(OldCli, node, $"key new {name}", $"id register --key {name}");
            await RunAsync(OldCli, node, $"circle invite hikers {name} --key ann", $"circle join hikers --key {name}");
        }

        await RunAsync(OldCli, node, "message circle:hikers boots --key ann");
    }

    private void Restore(NodeFiles snapshot)
    {
        Directory.Delete(files.Data, recursive: true);
        Directory.Move(snapshot.Data, files.Data);
    }
}
