using Vivim.Protocol.V1;
using Vivim.Testing;
using Xunit;

public sealed class DigestTests
{
    [Fact]
    public async Task The_agent_posts_the_top_tags_once_an_operator_approves()
    {
        await using var node = await TestNode.StartAsync(new TagsExtension());
        var ann = await node.RegisterAsync();
        await ann.PostAsync(new("Good morning") { Tags = ["coffee"] });
        await TestNode.WaitForAsync(() => node.Http.GetStringAsync("/extensions/trending/tags"), tags => tags == """["coffee"]""");

        await node.Agents.StartAgentAsync(new() { Name = "trending-digest" });
        var proposal = await node.WaitForDecisionAsync("trending-digest", DecisionState.AwaitingApproval);
        await node.Agents.ApproveDecisionAsync(new() { Id = proposal.Id, Digest = proposal.Digest });

        var done = await node.WaitForDecisionAsync("trending-digest", DecisionState.Done);
        Assert.Contains("People talk about: coffee", done.Call.Arguments, StringComparison.Ordinal);
    }
}
