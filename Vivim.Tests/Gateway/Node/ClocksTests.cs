using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;

namespace Vivim.Tests.Gateway.Node;

/// <summary>Clocks that were wrong and are set right, of real nodes.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class ClocksTests
{
    private const string Chain = "genesis { validators = 4, block-interval = 250ms, empty-block-interval = 250ms }";

    [Fact]
    public async Task Four_validators_whose_clocks_were_an_hour_ahead_go_on_and_say_how_far_the_chains_time_is_ahead()
    {
        using var files = new NodeFiles();
        await using (var ahead = await NodeProcess.StartAsync(files, $"{Chain}\n testing.clock-offset = 3600s"))
        {
            await Eventually.Async(async () => (await ahead.Client.GetStatusAsync()).Height >= 3);
            Assert.Equal(0, (await ahead.Client.GetStatusAsync()).TimeAheadMs / 1_000);
            await ahead.StopAsync();
        }

        await using var right = await NodeProcess.StartAsync(files, Chain);
        var person = await right.RegisterPersonAsync();

        var status = await right.Client.GetStatusAsync();
        Assert.InRange(status.TimeAheadMs, 3_000_000, 3_600_500);
        await Eventually.Async(() =>
            Task.FromResult(right.Output.Any(line =>
                line.Contains("s ahead of this node's clock: set the clock if it is wrong", StringComparison.Ordinal))));
        using var http = new HttpClient();
        var figure = (await http.GetStringAsync(new Uri(right.Http, "metrics"))).Split('\n')
            .Single(line => line.StartsWith("vivim_chain_time_ahead_seconds", StringComparison.Ordinal));
        Assert.InRange(double.Parse(figure.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture), 3_000, 3_600.5);
        using var output = new StringWriter();
        Assert.Equal(ExitCodes.Success, await new VivimCommand(new KeyStore("no-keys"), output, TextWriter.Null)
            .RunAsync(["status", "--json", "--node", right.Grpc.OriginalString]));
        Assert.InRange(JsonElement.Parse(output.ToString()).GetProperty("timeAheadMs").GetInt64(), 3_000_000, 3_600_500);
    }
}
