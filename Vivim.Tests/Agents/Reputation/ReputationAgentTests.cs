using Vivim.Chain.Trust.Scores;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Reputation;

[SystemTest(SystemPart.Node)]
public sealed class ReputationAgentTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly SigningKey seedKey = SigningKey.Generate();

    public void Dispose()
    {
        seedKey.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_ring_is_labeled_after_approval_and_an_appeal_or_an_override_lifts_the_label()
    {
        await using var node = await StartAsync();
        var fakes = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.RegisterAsync()));
        await Task.WhenAll(from one in fakes from other in fakes where one != other select one.FollowAsync(other.Did));
        var posts = await Task.WhenAll(fakes[..2].Select(fake => CommunityNode.PostAsync(fake, "hello")));
        var agent = await node.StartAgentAsync("reputation");

        var proposal = await node.AwaitDecisionAsync("review_ring/", DecisionState.AwaitingApproval);
        var ring = Assert.Single((await node.Client.OperateReputation(node.Gateway.OperatorKey).ListRingsAsync()).Rings);
        Assert.Equal(fakes.Select(fake => $"{fake.Did}").Order(), ring.Members.Order());
        Assert.True(await node.IsShownAsync(posts[0]));
        await node.ApproveAsync(proposal);
        await Eventually.Async(async () => !await node.IsShownAsync(posts[0]));

        await fakes[0].AppealAsync(fakes[0].Did.Identifier, agent, "fake-account", "I am real");
        await node.ApproveAsync(await node.AwaitDecisionAsync("review_ring_appeal", DecisionState.AwaitingApproval));
        await Eventually.Async(() => node.IsShownAsync(posts[0]));
        Assert.False(await node.IsShownAsync(posts[1]));

        await node.Agents.OverrideDecisionAsync(new() { Id = proposal.Id, Reason = "a chess club" });
        await Eventually.Async(() => node.IsShownAsync(posts[1]));
    }

    [Fact]
    public async Task An_appeal_reaches_an_operator_although_the_graph_has_outgrown_the_budget()
    {
        await using var node = await StartAsync(("reputation.memory-bytes", $"{GraphBudget.Estimate(8, 56)}"));
        var fakes = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.RegisterAsync()));
        await Task.WhenAll(from one in fakes from other in fakes where one != other select one.FollowAsync(other.Did));
        var post = await CommunityNode.PostAsync(fakes[0], "hello");
        var agent = await node.StartAgentAsync("reputation");
        await node.ApproveAsync(await node.AwaitDecisionAsync("review_ring/", DecisionState.AwaitingApproval));
        await Eventually.Async(async () => !await node.IsShownAsync(post));
        await (await node.RegisterAsync()).FollowAsync(fakes[0].Did);

        await fakes[0].AppealAsync(fakes[0].Did.Identifier, agent, "fake-account", "I am real");

        var appeal = await node.AwaitDecisionAsync("review_ring_appeal", DecisionState.AwaitingApproval);
        Assert.Contains("reputation.memory-bytes", $"{appeal}", StringComparison.Ordinal);
        await node.ApproveAsync(appeal);
        await Eventually.Async(() => node.IsShownAsync(post));
    }

    private Task<CommunityNode> StartAsync(params (string Key, string Value)[] settings) => CommunityNode.StartAsync(
        folder,
        [
            ("reputation.seeds", $"{Vivim.Client.Person.DidOf(seedKey.PublicKey)}"),
            ("agents.reputation.interval", "100ms"),
            .. settings,
        ]);
}
