using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Health;

namespace Vivim.Tests.Agents.Moderation;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ModerationClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task Every_node_hides_a_labeled_post_until_the_appeal_is_granted()
    {
        Need.Postgres();
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        const string Terms = "moderation.terms = \"free money\"";
        var joining = $"{Terms}, cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed, more: Terms));
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        using var key = SigningKey.Generate();
        var author = second.Client.As(key);
        await author.RegisterAsync();
        var post = await CommunityNode.PostAsync(author, "get free money here");
        await AwaitEverywhereAsync(isShown: true);

        var agent = await first.Client.OperateAgents(operatorKey).StartAgentAsync(new() { Name = "moderation" });
        await AwaitEverywhereAsync(isShown: false);

        await author.EditAsync(post, new Draft("sorry"));
        await author.AppealAsync(post, Did.Parse(agent.Did), "prohibited", "edited");
        await AwaitEverywhereAsync(isShown: true);

        Task AwaitEverywhereAsync(bool isShown) => Task.WhenAll(new[] { first, second }.Select(node =>
            Eventually.Async(async () => (await node.Client.Feeds(key).ExplainAsync(post)).IsShown == isShown)));
    }
}
