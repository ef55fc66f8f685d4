using Vivim.Faults.Network;
using Vivim.Tests.Actors.Remoting;
using Vivim.Tests.Gateway.Telemetry;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>
/// This test needs blocks, so it shares its network with no other test.
/// Validators whose signer rows are ahead of a fresh data folder would wait for the missing blocks for ever.
/// </summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterFormationTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task Nodes_with_certificates_of_one_authority_form_a_cluster_trace_transactions_across_it_and_let_no_other_in()
    {
        Need.Postgres();
        await using var receiver = await OtlpReceiver.StartAsync();
        using var pki = new Pki();
        using var first = new NodeFiles();
        using var second = new NodeFiles();
        using var stranger = new NodeFiles();
        var seed = FreePort.Next();
        await using var one = await NodeProcess.StartAsync(TracesAcrossNodes.Traced(
            prepared.Node(first, "node1", seed, more: Pki.Settings(pki.Issue("node1", TimeSpan.FromDays(1)), pki.Authority)), receiver));
        await using var two = await NodeProcess.StartAsync(TracesAcrossNodes.Traced(
            prepared.Node(second, "node2", FreePort.Next(), more: Pki.Settings(pki.Issue("node2", TimeSpan.FromDays(1)), pki.Authority)
                + $"\ncluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\""), receiver));
        Assert.InRange((await MetricsTests.ScrapeAsync(two))["vivim_certificate_remaining_seconds"], 1, TimeSpan.FromDays(1).TotalSeconds);

        using var foreign = new Pki();
        await using var outside = NodeProcess.Launch(prepared.Node(
            stranger,
            "node3",
            FreePort.Next(),
            more: Pki.Settings(foreign.Issue("node3", TimeSpan.FromDays(1)), foreign.Authority)
                + $"\ncluster.seed-nodes = \"127.0.0.1:{seed}\""));
        await Eventually.Async(async () =>
            (await prepared.Server.QueryAsync("SELECT is_up FROM node WHERE name = 'node3'", CancellationToken.None)) is ["f"]);
        // Long enough for several attempts to join: node2 needed a fraction of it.
        await Task.WhenAll(Task.Delay(TimeSpan.FromSeconds(8)), TracesAcrossNodes.LeadFromTheCallToTheCommitAsync(receiver, two, "node2"));
        Assert.Equal(["f"], await prepared.Server.QueryAsync("SELECT is_up FROM node WHERE name = 'node3'", CancellationToken.None));
        Assert.Equal(["t"], await prepared.Server.QueryAsync("SELECT is_up FROM node WHERE name = 'node2'", CancellationToken.None));
        await two.StopAsync();
    }
}
