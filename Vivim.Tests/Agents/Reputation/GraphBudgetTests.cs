using Vivim.Chain.Trust.Scores;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Reputation;

[SystemTest(SystemPart.Node)]
public sealed class GraphBudgetTests
{
    [Fact]
    public async Task A_graph_above_the_budget_has_neither_scores_nor_rings_and_the_node_says_why()
    {
        using var folder = new TemporaryFolder();
        var budget = GraphBudget.Estimate(accounts: 3, follows: 2);
        await using var node = await CommunityNode.StartAsync(folder, ("reputation.memory-bytes", $"{budget}"));
        var reputation = node.Client.OperateReputation(node.Gateway.OperatorKey);
        var people = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => node.RegisterAsync()));
        await Task.WhenAll(people[1..].Select(person => person.FollowAsync(people[0].Did)));
        Assert.Equal(2U, (await reputation.GetAsync(people[0].Did)).Followers);

        var height = (await people[0].FollowAsync(people[1].Did)).Height;
        await Eventually.Async(() => Task.FromResult(node.Chain.State.Height >= height));

        await AssertRefused(() => reputation.ListRingsAsync());
        await Eventually.Async(async () =>
        {
            // A reader asks for the round that finds the graph too large.
            await Record.ExceptionAsync(() => node.Client.GetScoreAsync(people[0].Did));
            var workers = (await node.Client.OperateWorkers(node.Gateway.OperatorKey).ListAsync()).Workers;
            return workers.Single(worker => worker.Type == RepuCalcWorker.TypeName).Health == WorkerHealth.Degraded;
        });
        await AssertRefused(() => node.Client.GetScoreAsync(people[0].Did));
    }

    private static async Task AssertRefused(Func<Task> call)
    {
        var refused = await Assert.ThrowsAsync<VivimException>(call);
        Assert.Equal(ErrorReason.OutOfMemory.Name, refused.Reason);
        Assert.Contains("reputation.memory-bytes", refused.Message, StringComparison.Ordinal);
    }
}
