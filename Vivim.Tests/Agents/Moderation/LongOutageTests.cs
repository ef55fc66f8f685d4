using System.Net;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Moderation;

[SoakTest(SoakPart.Nodes)]
public sealed class LongOutageTests
{
    [Fact]
    public async Task A_long_outage_asks_a_person_and_after_a_restart_the_model_takes_back_what_nobody_has_decided()
    {
        using var folder = new TemporaryFolder();
        await using var world = await OutsideWorld.StartAsync();
        Hash256[] posts;
        await using (var node = await FailedReviewTests.StartAsync(folder, world))
        {
            world.Outage = HttpStatusCode.ServiceUnavailable;
            var author = await node.RegisterAsync();
            posts =
                [await CommunityNode.PostAsync(author, "good morning"), await CommunityNode.PostAsync(author, "good night")];
            var question = await node.AwaitDecisionAsync($"review_post/{posts[0]}", DecisionState.AwaitingApproval);
            await node.AwaitDecisionAsync($"review_post/{posts[1]}", DecisionState.AwaitingApproval);
            Assert.Equal("good morning", question.Texts[0].Text);
            await node.Agents.DenyDecisionAsync(new() { Id = question.Id });
            Assert.Empty((await node.Agents.GetAgentAsync(new() { Name = "moderation" })).Lessons);
        }

        world.Outage = null;
        world.Prompts.Clear();
        await using var restarted = await FailedReviewTests.StartAsync(folder, world);
        await restarted.AwaitDecisionAsync($"review_post/{posts[1]}", DecisionState.NoAction);
        Assert.Empty((await restarted.Agents.ListDecisionsAsync(new() { Open = true })).Decisions);
        Assert.DoesNotContain("good morning", $"{Assert.Single(world.Prompts)}", StringComparison.Ordinal);
        await restarted.Agents.AssertAuditPasses();
    }
}
