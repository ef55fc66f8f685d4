using System.Net;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Mcp;

namespace Vivim.Tests.Agents.Moderation;

[SystemTest(SystemPart.Ai)]
public sealed class FailedReviewTests
{
    [Fact]
    public async Task A_review_stays_open_in_an_outage_and_its_retry_sees_the_parent_and_the_picture_and_logs_neither()
    {
        using var folder = new TemporaryFolder();
        await using var world = await OutsideWorld.StartAsync();
        await using var node = await StartAsync(folder, world);
        var author = await node.RegisterAsync();
        var parent = await CommunityNode.PostAsync(author, "Who has seen Ann?");
        await node.AwaitDecisionAsync($"review_post/{parent}", DecisionState.NoAction);
        world.Outage = HttpStatusCode.ServiceUnavailable;
        using var picture = new MemoryStream(ConformanceContent.Png);
        var draft = new Draft("She lives at 4 Mill Lane") { Attachments = [await author.AttachAsync(picture, "a house")] };
        var post = (await author.PostAsync(draft, replyTo: parent)).TransactionId;

        var open = await node.AwaitDecisionAsync($"review_post/{post}", DecisionState.Scheduled);
        Assert.Equal(1u, open.FailedReviews);
        Assert.Equal(
            ModelFailureKind.Outage, (await node.Agents.GetAgentAsync(new() { Name = "moderation" })).ModelFailure.Kind);
        world.Script.Enqueue(Label(post, "it says: lives at 4 Mill Lane"));
        world.Outage = null;

        await Eventually.Async(async () => !await node.IsShownAsync(Hash256.FromHex(post)));
        Assert.Matches(
            "(?s)4 Mill Lane.*a house.*replies to.*Who has seen Ann.*data:image/png", $"{world.Prompts.Last()["messages"]}");
        Assert.DoesNotMatch("Mill|Ann", $"{await node.Agents.ReadDecisionLogAsync(new())}");
        Assert.Null((await node.Agents.GetAgentAsync(new() { Name = "moderation" })).ModelFailure);
        await node.Agents.AssertAuditPasses();
    }

    /// <summary>Starts a node whose moderation asks a scripted model, once for each try.</summary>
    internal static async Task<CommunityNode> StartAsync(TemporaryFolder folder, OutsideWorld world)
    {
        var isNew = !Directory.Exists(folder.PathOf("data"));
        var node = await CommunityNode.StartAsync(
            folder, ("agents.moderation.interval", "100ms"), ("ai.rounds", "1"), ("moderation.suspected", "off"));
        if (isNew) await node.Client.OperateApiKeys(node.Gateway.OperatorKey).CreateApiKeyAsync(world.ProviderKey);
        await node.StartAgentAsync("moderation");
        return node;
    }

    private static string Label(string post, string reason) =>
        $$"""label_post {"post":"{{post}}","value":"abuse","reason":"x","decision_reason":"{{reason}}","decision_confidence":1}""";
}
