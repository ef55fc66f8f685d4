using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Agents.Catalog;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Scenarios)]
public sealed class DefinitionClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task Any_node_defines_starts_and_changes_an_agent_which_answers_each_mention_once_across_a_move()
    {
        Need.Postgres();
        await using var world = await OutsideWorld.StartAsync();
        world.Model = request => request.Results.Count == 0 ? request.ReplyToEvent() : null;
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        using var adaKey = SigningKey.Generate();
        await first.Client.OperateApiKeys(operatorKey).CreateApiKeyAsync(world.ProviderKey);
        await first.Client.As(adaKey).RegisterAsync();

        await first.Client.OperateAgents(operatorKey)
            .Define("desk", "instructions=Answer.", "tools=create_post", "wakes-on=mention");
        var did = Did.Parse((await second.Client.OperateAgents(operatorKey).StartAgentAsync(new() { Name = "desk" })).Did);
        var running = await Eventually.ValueAsync(
            () => first.Client.OperateAgents(operatorKey).GetAgentAsync(new() { Name = "desk" }),
            now => now is { LastCycle: not null, Warnings.Count: 0 },
            now => $"{now}");
        var (host, other) = running.LastCycle.Node == "node1" ? (first, second) : (second, first);
        var agents = other.Client.OperateAgents(operatorKey);
        await agents.Define("desk", "level=autonomous");
        var before = await other.Client.As(adaKey).PostAsync(new("one"), [did]);
        await agents.AwaitDecisions("desk", 2);

        await host.StopAsync();
        var after = await other.Client.As(adaKey).PostAsync(new("two"), [did]);

        await agents.AwaitDecisions("desk", 4);
        var posts = (await other.Client.Feeds(adaKey).ListAsync(FeedKind.Profile, $"{did}")).Posts;
        Assert.Equal([after.TransactionId, before.TransactionId], posts.Select(post => post.ReplyTo));
        Assert.All(posts, post => Assert.Equal(("desk", true), (post.AuthorName, post.AuthorIsAgent)));
        await agents.AssertAuditPasses();
    }
}
