using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Cli.Commands;

[SoakTest(SoakPart.Crashes)]
public sealed class ChainStallTests
{
    /// <summary>Under rules-version 4, a block stays uncertified for a whole interval, so a kill finds it so.</summary>
    private const string Slow = "testing.missing-rules-versions = 1, genesis { block-interval = 5s, empty-block-interval = 5s }";

    [Fact]
    public async Task Reads_go_on_without_the_last_block_and_a_write_says_why_it_waits()
    {
        using var files = new NodeFiles();
        var vivim = new CommandLine(files.PathOf("keys"));
        await using (var live = await NodeProcess.StartAsync(files, Slow))
        {
            await vivim.RegisterAsync(live);
            await vivim.DoAsync(live, "profile", "set", "Alma");
            await vivim.DoAsync(live, "post", "proven");
            await vivim.DoAsync(live, "messages");
            await vivim.DoAsync(live, "post", "in the last block");
            await live.KillAsync();
        }

        // As after a restore without the keys.
        File.Delete(Path.Combine(files.Data, "keys", "validator.key"));
        foreach (var file in Directory.GetFiles(files.Data, "signer.db*")) File.Delete(file);
        await using var node = await NodeProcess.StartAsync(files);
        using var error = new StringWriter();
        using var stop = new CancellationTokenSource();
        var writing = new VivimCommand(new KeyStore(files.PathOf("keys")), TextWriter.Null, TextWriter.Synchronized(error))
            .RunAsync(["post", "waits", "--node", node.Grpc.OriginalString], stop.Token);

        var reads = await Task.WhenAll(
            vivim.RunAsync(node, "profile", "show", "default"),
            vivim.RunAsync(node, "proof", "follow", "default", "default"),
            vivim.RunAsync(node, "id", "history", "default", "--prove"),
            vivim.RunAsync(node, "account", "export", files.PathOf("export"), "--json")).WaitAsync(TimeSpan.FromMinutes(2));

        Assert.All(reads, read => Assert.True(read.ExitCode == 0, read.Error));
        Assert.All(reads, read => Assert.Matches("without the last block.*the chain stands", read.Error));
        Assert.Contains("Alma", reads[0].Output, StringComparison.Ordinal);
        Assert.Contains("\"posts\":1", reads[3].Output, StringComparison.Ordinal);
        await Eventually.Async(() => Task.FromResult($"{error}".Contains("the chain stands", StringComparison.Ordinal)));
        Assert.False(writing.IsCompleted);
        await stop.CancelAsync();
        await writing;
        Assert.Matches("may yet take effect.*the chain stands", $"{error}");

        var next = await vivim.RunAsync(node, "post", "waits", "--json");
        Assert.Matches("NONCE_CONFLICT.*an earlier action of yours still waits", next.Error);
    }
}
