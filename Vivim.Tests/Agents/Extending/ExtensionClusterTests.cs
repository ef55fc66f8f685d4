using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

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
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        using var annKey = SigningKey.Generate();
        var ann = first.Client.As(annKey);
        await ann.RegisterAsync();

        await ann.PostAsync(new("Morning") { Tags = ["coffee"] });
        await ExtensionRestoreTests.AwaitTags(second, """["coffee"]""");
        await AwaitWorkerOn("node2");
        await second.Client.OperateAgents(operatorKey).StartAgentAsync(new() { Name = Digest });
        var proposal = await AwaitDecision(DecisionState.AwaitingApproval);

        await using var third = await NodeProcess.StartAsync(prepared.Node(thirdFiles, "node3", FreePort.Next(), more: extended));
        await second.StopAsync();
        await first.Client.OperateAgents(operatorKey).ApproveDecisionAsync(new() { Id = proposal.Id, Digest = proposal.Digest });
        await ann.PostAsync(new("Afternoon") { Tags = ["tea"] });

        await AwaitDecision(DecisionState.Done);
        await AwaitWorkerOn("node3");
        await ExtensionRestoreTests.AwaitTags(third, """["coffee","tea"]""");

        await third.StopAsync();
        await Eventually.ValueAsync(
            () => first.Client.OperateWorkers(operatorKey).ListAsync(),
            listed => listed.Workers.All(worker => worker.WorkerId != "trending-0"),
            listed => $"{listed}");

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
