using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Reputation;

[SoakTest(SoakPart.Nodes)]
public sealed class PrunedStandingTests
{
    [Fact]
    public async Task Without_the_old_blocks_the_founder_and_the_replies_are_found_and_the_age_is_estimated()
    {
        using var folder = new TemporaryFolder();
        await using var node = await CommunityNode.StartAsync(
            folder, ("ledger.keep-blocks", "5"), ("genesis.empty-block-interval", "250ms"));
        var founder = await node.RegisterAsync();
        var ann = await node.RegisterAsync();
        await ann.FollowAsync(founder.Did);
        var reply = await founder.PostAsync(new Draft("welcome"), replyTo: await CommunityNode.PostAsync(ann, "hello"));
        await Eventually.Async(() => Task.FromResult(node.Chain.Blocks.TimeOf(reply.Height) == 0));

        var reputation = node.Client.OperateReputation(node.Gateway.OperatorKey);
        var standing = (await reputation.GetAsync(ann.Did)).Standing;

        Assert.Equal(TrustBasis.Founder, (await reputation.GetAsync(founder.Did)).Standing.Basis);
        Assert.Equal(reply.TransactionId, Assert.Single(standing.Replies).Post);
        Assert.True(standing.RegistrationIsEstimate);
        Assert.InRange(standing.RegisteredMs, node.Chain.Genesis.Time, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }
}
