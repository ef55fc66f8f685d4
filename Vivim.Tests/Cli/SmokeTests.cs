using Vivim.Tests.Gateway;

namespace Vivim.Tests.Cli;

/// <summary>The quick tier's one test with the real programs.</summary>
public sealed class SmokeTests
{
    private const string Load = "load graph --generate people=100,edges=1000,seed=1";

    [Fact]
    public async Task A_node_keeps_a_graph_over_a_kill_then_takes_a_post_and_verifies()
    {
        using var files = new NodeFiles();
        var cli = new CliProcess(files);
        await using (var killed = await NodeProcess.StartAsync(files))
        {
            var loaded = await cli.RunAsync(killed, Load);
            Assert.Equal(1_000, (int?)loaded["committed"]);
            Assert.Equal(0, (int?)loaded["lost"]);
            await killed.KillAsync();
        }

        await using var node = await NodeProcess.StartAsync(files);

        // A repeated load sends only what the chain lacks.
        var reloaded = await cli.RunAsync(node, Load);
        Assert.Equal(0, (int?)reloaded["submitted"]);
        Assert.Equal(1_000, (int?)reloaded["committed"]);

        await cli.RunAsync(node, "key new ann");
        await cli.RunAsync(node, "id register --key ann");
        var posted = await cli.RunAsync(node, "post hello --key ann");
        var thread = await cli.RunAsync(node, $"thread {posted["transactionId"]} --key ann");
        Assert.Equal("hello", (string?)thread["posts"]?[0]?["text"]);

        var verified = await cli.RunAsync(node, "chain verify --genesis @data/genesis");
        Assert.True((bool?)verified["matches"]);
        await node.StopAsync();
    }
}
