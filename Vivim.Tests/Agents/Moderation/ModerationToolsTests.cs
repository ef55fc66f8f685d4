using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Agents.Moderation;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Tests.Agents.Moderation;

[SoakTest(SoakPart.Nodes)]
public sealed class ModerationToolsTests
{
    [Fact]
    public async Task Each_proposed_call_can_be_repeated_and_undone_and_a_stale_grant_does_nothing()
    {
        using var folder = new TemporaryFolder();
        await using var node = await CommunityNode.StartAsync(folder);
        var offers = node.Gateway.Node.Offers;
        var settings = new ModerationSettings(new() { Terms = [new("scam")] }, MinReporters: 1);
        var moderation = node.CreateModeration(settings);
        var agent = new SteppedAgent(moderation, moderation.CreateTools, node.CreateKey());
        var lookups = 0;
        var watch = new LabelerWatch(["late"], FindDid, offers.Require<IFollowedLabelers>());
        await using var loops = new TestLoops(TimeProvider.System);
        loops.Start(Vivim.Extensions.Loop.Every(TimeSpan.FromMilliseconds(100), "watch", watch.FollowStarted));
        var author = await node.RegisterAsync();
        var post = await CommunityNode.PostAsync(author, "a scam");

        await agent.RunTwiceAsync(await agent.AwaitCallAsync("review_post"));
        await Eventually.Async(async () => !await node.IsShownAsync(post));
        await author.AppealAsync(post, agent.Did, "prohibited", "lift it");
        Assert.Null(await agent.AwaitCallAsync("review_appeal"));

        await author.EditAsync(post, new Draft("sorry"));
        var stale = await agent.AwaitCallAsync("lift_outdated_label");
        await author.EditAsync(post, new Draft("very sorry"));
        await Assert.ThrowsAsync<NothingDoneException>(() => agent.RunTwiceAsync(stale));
        await agent.RunTwiceAsync(await agent.AwaitCallAsync("lift_outdated_label"));
        Assert.True(await node.IsShownAsync(post));

        await author.ReportPubliclyAsync(post, ReportReason.Abuse);
        var undo = await agent.RunTwiceAsync(await agent.AwaitCallAsync("review_report"));
        Assert.False(await node.IsShownAsync(post));
        await author.AppealAsync(post, agent.Did, "abuse", "no rule backs it");
        Assert.Equal("unlabel_post", (await agent.AwaitCallAsync("review_appeal"))?.Tool);
        await agent.RunTwiceAsync(undo);
        Assert.True(await node.IsShownAsync(post));

        Task<Did?> FindDid(string name, CancellationToken cancellation) => Task.FromResult<Did?>(++lookups switch
        {
            1 => null,
            2 => throw new IOException("the database is down"),
            _ => agent.Did,
        });
    }
}
