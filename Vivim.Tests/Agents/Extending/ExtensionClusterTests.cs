using Vivim.Faults.Network;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Agents.Extending;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Scenarios)]
public sealed class ExtensionClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private const string Digest = "trending-digest";

    /// <summary>The first node never has the extension, although it leads the cluster and places its shards.</summary>
    [Fact]
    public async Task A_rollout_runs_the_worker_and_the_agent_only_on_nodes_that_have_the_extension()
    {
        Need.Postgres();
        using NodeFiles firstFiles = new(), secondFiles = new(), thirdFiles = new();
        TestExtension.InstallTemplate(firstFiles.PathOf("extensions"));
        var seed = FreePort.Next();
        var extended = $"""
            cluster.seed-nodes = "127.0.0.1:{seed}", cluster.home-of = ""
            extensions.folder = "{firstFiles.PathOf("extensions")}", agents.{Digest}.interval = 1s
            """;
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(prepared.Node(secondFiles, "node2", FreePort.Next(), more: extended));
        var keyFile = Path.Combine(prepared.Network, "keys", "operator.key");
        using var operatorKey = SigningKey.ReadFrom(keyFile);
        using var annKey = SigningKey.Generate();
        var ann = first.Client.As(annKey);
        await ann.RegisterAsync();

        var morning = await ann.PostAsync(new("Morning") { Tags = ["coffee"] });
        await ExtensionRestoreTests.AwaitTags(second, """["coffee"]""");
        await AwaitWorkerOn("node2");
        await second.Client.OperateAgents(operatorKey).StartAgentAsync(new() { Name = Digest });
        var proposal = await AwaitDecision(DecisionState.AwaitingApproval);

        var thirdStart = prepared.Node(thirdFiles, "node3", FreePort.Next(), more: extended);
        await using var third = await NodeProcess.StartAsync(thirdStart);
        await second.StopAsync();
        await third.Client.OperateAgents(operatorKey).ApproveDecisionAsync(new() { Id = proposal.Id, Digest = proposal.Digest });
        await ann.PostAsync(new("Afternoon") { Tags = ["tea"] });

        await AwaitDecision(DecisionState.Done);
        await AwaitWorkerOn("node3");
        await ExtensionRestoreTests.AwaitTags(third, """["coffee","tea"]""");

        var stopped = await first.Client.OperateAgents(operatorKey).StopAgentAsync(new() { Name = Digest });
        Assert.False(stopped.Running);
        await ann.DeleteAsync(Hash256.FromHex(morning.TransactionId));
        await new CommandLine(thirdFiles.PathOf("keys")).DoAsync(third, "backup", "create", "--on", "node3", "--key", keyFile);
        await third.StopAsync();
        await Eventually.ValueAsync(
            () => first.Client.OperateWorkers(operatorKey).ListAsync(),
            listed => listed.Workers.All(worker => worker.WorkerId != "trending-0"),
            listed => $"{listed}");

        // As after the loss of the database, if the first node has refilled it from its own backup.
        await prepared.Server.QueryAsync("DROP TABLE trending_tags, extension_trending_cursor, extension_trending_awaited", default);
        await using var again = await NodeProcess.StartAsync(thirdStart);
        await ExtensionRestoreTests.AwaitTags(again, """["coffee","tea"]""");

        Task AwaitWorkerOn(string node) => Eventually.ValueAsync(
            () => first.Client.OperateWorkers(operatorKey).ListAsync(),
            listed => listed.Workers.Any(one => one is { WorkerId: "trending-0", State: WorkerState.Running } && one.Node == node),
            listed => $"{listed}");

        async Task<Decision> AwaitDecision(DecisionState state)
        {
            var listed = await Eventually.ValueAsync(
                () => first.Client.OperateAgents(operatorKey).ListDecisionsAsync(new()),
                all => all.Decisions.Any(one => one.Agent == Digest && one.State == state),
                all => $"{all}");
            return listed.Decisions.Single(one => one.Agent == Digest);
        }
    }
}
