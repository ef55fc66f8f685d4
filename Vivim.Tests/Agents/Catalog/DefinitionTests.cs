using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Catalog;

[Collection(OwnAgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class DefinitionTests(OwnAgentNode node) : IAsyncLifetime
{
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await node.Reset();

    [Fact]
    public async Task An_agent_is_named_at_its_start_and_a_change_reaches_its_actor_profile_and_budget()
    {
        node.World.Model = _ => null;
        var did = await node.Start("herald", "model=rules", "on-demand=true");
        var ada = await node.Community.RegisterAsync();
        await ada.FollowAsync(did);
        Assert.Matches(
            "will do nothing.*model is rules", Assert.Single((await node.Agents.GetAgentAsync(new() { Name = "herald" })).Warnings));
        await node.Agents.Decide("herald", """create_post {"text":"hear ye"}""");
        Assert.True((await node.AwaitPosts(did, 1))[0] is { AuthorName: "herald", AuthorIsAgent: true });

        var changed = await node.Agents.Define(
            "herald", "level=advisory", "display-name=Town crier", "model=auto", "budget=0.25");

        Assert.Empty(changed.Warnings);
        var next = await node.Agents.Decide("herald", """create_post {"text":"oyez"}""");
        Assert.Equal(AutonomyLevel.Advisory, next[0].Level);
        Assert.Equal("Town crier", (await node.AwaitPosts(did, 1))[0].AuthorName);
        var keys = node.Community.Client.OperateApiKeys(node.Community.Gateway.OperatorKey);
        var budget = (await keys.ListApiKeysAsync(new())).Keys.Single(key => key.Name == "for-agent-herald");
        Assert.Equal(250_000, budget.Allowances.Single(one => one.HasLimit).Limit);
    }

    [Fact]
    public async Task A_wrong_change_stores_nothing_and_a_removal_closes_waiting_acts_but_keeps_the_did()
    {
        await node.Agents.Define("temp", "level=advisory", "model=rules", """instructions=create_post {"text":"hi"}""");
        var did = await node.Community.StartAgentAsync("temp");
        var waiting = (await node.Agents.AwaitDecisions("temp", 1))[0];

        await node.Agents.Define("temp", "level=autonomous", "weight=0").AssertRefused("INVALID_ARGUMENT.*temp.weight");
        Assert.Equal(AutonomyLevel.Advisory, (await node.Agents.GetAgentAsync(new() { Name = "temp" })).Level);
        Assert.Null((await node.Agents.RemoveAgentAsync(new() { Name = "temp" })).Agent);

        await node.Agents.Await(waiting.Id, DecisionState.Denied);
        await node.Agents.Start("temp").AssertRefused("AGENT_UNKNOWN");
        var log = await node.Agents.ReadDecisionLogAsync(new() { Agent = "temp" });
        Assert.Equal(DecisionLogKind.AgentRemoved, log.Entries[0].Kind);
        Assert.Matches("level = \"advisory\"", log.Entries[^1].Detail);
        Assert.Equal($"{did}", (await node.Agents.Define("temp")).Did);
    }

    [Fact]
    public async Task The_labels_of_a_defined_agent_count_at_once()
    {
        var post = await CommunityNode.PostAsync(await node.Community.RegisterAsync(), "buy now");
        await node.Start("warden", "model=rules", "on-demand=true", "tools=label_post");

        await node.Agents.Decide("warden", $$"""label_post {"post":"{{post}}","value":"spam","reason":"an advert"}""");

        await Eventually.Async(async () => !await node.Community.IsShownAsync(post));
    }

    [Fact]
    public async Task Removing_the_changes_of_a_configured_agent_restores_its_settings()
    {
        Assert.Equal(AutonomyLevel.Manual, (await node.Agents.Define("moderation", "level=manual")).Level);

        Assert.Equal(
            AutonomyLevel.Autonomous, (await node.Agents.RemoveAgentAsync(new() { Name = "moderation" })).Agent.Level);
        await node.Agents.RemoveAgentAsync(new() { Name = "moderation" }).AssertRefused("only the node's settings");
    }
}
