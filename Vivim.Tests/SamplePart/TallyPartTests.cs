using Microsoft.AspNetCore.Builder;
using Vivim.Actors.Settings;
using Vivim.Client;
using Vivim.Gateway;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.SamplePart;

/// <summary>A wing is a folder, and one line in a list.</summary>
[SystemTest(SystemPart.Node)]
public sealed class TallyPartTests
{
    private static readonly Wing Line = new(new TallyPart(), app => app.MapGrpcService<TallyService>());

    [Fact]
    public async Task A_part_that_is_added_to_a_node_with_a_chain_has_its_setting_journal_worker_figure_and_service()
    {
        using var folder = new TemporaryFolder();
        using var key = SigningKey.Generate();
        await using (var without = await InnerGateway.StartAsync(folder.PathOf("data"), []))
        {
            using var client = VivimClient.Connect(without.Grpc);
            await client.As(key).RegisterAsync();
        }

        await using (var first = await InnerGateway.StartAsync(folder.PathOf("data"), [Line])) Assert.Equal(1, await RaiseAsync(first));
        await using var again = await InnerGateway.StartAsync(folder.PathOf("data"), [Line], ("tally.step", "10"));

        Assert.Equal(11, await RaiseAsync(again));
        Assert.Contains("vivim_tally_raised_total", await again.Http.GetStringAsync("metrics"), StringComparison.Ordinal);
        var workers = new Vivim.Protocol.V1.Workers.WorkersClient(again.Channel);
        await Eventually.Async(async () => (await workers.ListAsync(new(), again.By(again.OperatorKey))).Workers
            .Any(worker => worker.Type == TallyPart.Name && worker.HealthMessage.StartsWith("beside height", StringComparison.Ordinal)));

        async Task<long> RaiseAsync(InnerGateway at) => (await new V1.Tally.TallyClient(at.Channel).RaiseAsync(new(), at.By(at.OperatorKey))).Total;
    }

    [Fact]
    public void A_wrong_setting_of_a_part_is_refused_before_anything_starts() => Assert.Contains(
        "vivim.tally.step",
        Assert.Throws<SettingsException>(() => TestSettings.Of([Line.Part], [("tally.step", "0")])).Message,
        StringComparison.Ordinal);
}
