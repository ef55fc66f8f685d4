using System.Net;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Tests.Mcp;

namespace Vivim.Tests.Agents.Moderation;

public sealed class FailedReviewTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder folder = new();
    private OutsideWorld world = null!;

    public async Task InitializeAsync() => world = await OutsideWorld.StartAsync();

    public async Task DisposeAsync() => await world.DisposeAsync();

    public void Dispose() => folder.Dispose();

    [Fact]
    [SystemTest(SystemPart.Ai)]
    public async Task A_review_stays_open_in_an_outage_and_its_retry_sees_the_parent_and_the_picture_and_logs_neither()
    {
        await using var node = await StartAsync();
        var author = await node.RegisterAsync();
        var parent = await CommunityNode.PostAsync(author, "Who has seen Ann?");
        await node.AwaitDecisionAsync($"review_post/{parent}", DecisionState.NoAction);
        world.Outage = HttpStatusCode.ServiceUnavailable;
        using var picture = new MemoryStream(ConformanceContent.Png);
        var draft = new Draft("She lives at 4 Mill Lane") { Attachments = [await author.AttachAsync(picture, "a house")] };
        var post = (await author.PostAsync(draft, replyTo: parent)).TransactionId;

        var open = await node.AwaitDecisionAsync($"review_post/{post}", DecisionState.Scheduled);
        Assert.Equal(1u, open.FailedReviews);
        Assert.Equal(ModelFailureKind.Outage, (await node.Agents.GetAgentAsync(new() { Name = "moderation" })).ModelFailure.Kind);
        world.Script.Enqueue(Label(post, "it says: lives at 4 Mill Lane"));
        world.Outage = null;

        await Eventually.Async(async () => !await node.IsShownAsync(Hash256.FromHex(post)));
        Assert.Matches("(?s)4 Mill Lane.*a house.*replies to.*Who has seen Ann.*data:image/png", $"{world.Prompts.Last()["messages"]}");
        Assert.DoesNotMatch("Mill|Ann", $"{await node.Agents.ReadDecisionLogAsync(new())}");
        Assert.Null((await node.Agents.GetAgentAsync(new() { Name = "moderation" })).ModelFailure);
        await node.Agents.AssertAuditPasses();
    }

    [Fact]
    [SoakTest(SoakPart.Nodes)]
    public async Task A_long_outage_asks_a_person_and_after_a_restart_the_model_takes_back_what_nobody_has_decided()
    {
        Hash256[] posts;
        await using (var node = await StartAsync())
        {
            world.Outage = HttpStatusCode.ServiceUnavailable;
            var author = await node.RegisterAsync();
            posts = [await CommunityNode.PostAsync(author, "good morning"), await CommunityNode.PostAsync(author, "good night")];
            var question = await node.AwaitDecisionAsync($"review_post/{posts[0]}", DecisionState.AwaitingApproval);
            await node.AwaitDecisionAsync($"review_post/{posts[1]}", DecisionState.AwaitingApproval);
            Assert.Equal("good morning", question.Texts[0].Text);
            await node.Agents.DenyDecisionAsync(new() { Id = question.Id });
            Assert.Empty((await node.Agents.GetAgentAsync(new() { Name = "moderation" })).Lessons);
        }

        world.Outage = null;
        world.Prompts.Clear();
        await using var restarted = await StartAsync();
        await restarted.AwaitDecisionAsync($"review_post/{posts[1]}", DecisionState.NoAction);
        Assert.Empty((await restarted.Agents.ListDecisionsAsync(new() { Open = true })).Decisions);
        Assert.DoesNotContain("good morning", $"{Assert.Single(world.Prompts)}", StringComparison.Ordinal);
        await restarted.Agents.AssertAuditPasses();
    }

    private static string Label(string post, string reason) =>
        $$"""label_post {"post":"{{post}}","value":"abuse","reason":"x","decision_reason":"{{reason}}","decision_confidence":1}""";

    private async Task<CommunityNode> StartAsync()
    {
        var isNew = !Directory.Exists(folder.PathOf("data"));
        var node = await CommunityNode.StartAsync(
            folder, ("agents.moderation.interval", "100ms"), ("ai.rounds", "1"), ("moderation.suspected", "off"));
        if (isNew) await node.Client.OperateApiKeys(node.Gateway.OperatorKey).CreateApiKeyAsync(world.ProviderKey);
        await node.StartAgentAsync("moderation");
        return node;
    }
}
