using Vivim.Devices;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents.Ai.ToolServers;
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

    [Fact]
    public async Task A_tool_and_the_cursors_of_messages_and_tags_reach_every_node_and_outlast_a_move()
    {
        Need.Postgres();
        await using var server = await FakeToolServer.StartAsync();
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        var agents = first.Client.OperateAgents(operatorKey);
        await agents.Define(
            "clerk",
            "model=rules",
            "level=autonomous",
            "tools=words__look_up",
            """instructions=words__look_up {"word":"heron"}""",
            "wakes-on=message,tag:birds");
        var did = Did.Parse((await agents.StartAgentAsync(new() { Name = "clerk" })).Did);
        var running = await Eventually.ValueAsync(
            () => agents.GetAgentAsync(new() { Name = "clerk" }), now => now.LastCycle is not null, now => $"{now}");
        var (host, other) = running.LastCycle.Node == "node1" ? (first, second) : (second, first);
        agents = other.Client.OperateAgents(operatorKey);

        await server.ApproveAt(other.Client.Ai(operatorKey), "words", ToolEffect.Compensable);
        await Eventually.Async(async () => (await agents.Decide("clerk", """words__look_up {"word":"probe"}"""))
            .TrueForAll(decision => decision.State != DecisionState.Refused));
        using var ada = await Account.OpenAsync(new() { Node = other.Grpc, Folder = firstFiles.PathOf("ada"), OnWarning = _ => { } });
        await WakeTwice(expected: 2);
        await host.StopAsync();
        await WakeTwice(expected: 4);

        Assert.Equal(4, server.Calls.Count(word => word == "heron"));
        await agents.AssertAuditPasses();

        async Task WakeTwice(int expected)
        {
            await ada.Messages.SendAsync(did, "Hello");
            await ada.Person.PostAsync(new($"{expected} #birds"));
            await Eventually.ValueAsync(
                () => agents.ListDecisionsAsync(new() { Agent = "clerk" }),
                all => all.Decisions.Count(one => one.State == DecisionState.Done && one.Task.Id.Contains('/')) == expected,
                all => $"{all}");
        }
    }
}
