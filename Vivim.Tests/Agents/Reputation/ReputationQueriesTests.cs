using Vivim.Agents.Accounts;
using Vivim.Agents.Extending;
using Vivim.Agents.Reputation;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Agents.Reputation;

[SystemTest(SystemPart.Node)]
public sealed class ReputationQueriesTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly SigningKey seedKey = SigningKey.Generate();

    public void Dispose()
    {
        seedKey.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_score_cites_real_events_recomputes_from_them_and_falls_after_an_unfollow()
    {
        await using var node = await StartAsync();
        var seed = await node.RegisterAsync(seedKey);
        var ann = await node.RegisterAsync();
        var bob = await node.RegisterAsync();
        using var validator = SigningKey.ReadFrom(folder.PathOf("data/keys/validator.key"));
        await node.Client.AsValidator(validator).AppointVoterAsync(seed.Did);
        await Task.WhenAll(seed.FollowAsync(ann.Did), seed.FollowAsync(bob.Did), bob.FollowAsync(ann.Did));
        var reputation = node.Client.OperateReputation(node.Gateway.OperatorKey);

        var score = await reputation.GetAsync(ann.Did, maxSources: 10);

        Assert.Equal([4_999, 2_499], score.Sources.Select(source => source.Share));
        Assert.Equal((score.Score + 3) / 4, score.Sources.Sum(source => source.Score / 8 / source.Following));
        foreach (var source in score.Sources)
        {
            var cited = await node.Client.EventsAsync(EventCursor.Parse(source.Cursor)).FirstAsync();
            Assert.Equal($"{source.Follower} FOLLOWED {ann.Did}", $"{cited.Actor} {cited.Type} {cited.Subject}");
        }

        Assert.Equal(score.Root, (await node.Client.GetScoreAsync(bob.Did)).Root);
        Assert.Equal(2_499, (await reputation.GetAsync(ann.KeyDid, maxSources: 1)).OtherShares);
        await seed.UnfollowAsync(bob.Did);
        await Eventually.Async(async () => (await reputation.GetAsync(bob.Did)).Score == 0);
        await RefusesAsync("DID_UNKNOWN", () => reputation.GetAsync(Did.OfKey(node.CreateKey().PublicKey)));
        await RefusesAsync("INVALID_ARGUMENT", () => reputation.GetAsync(ann.Did, maxSources: 1_001));
        await RefusesAsync("NOT_AN_OPERATOR", () => node.Client.OperateReputation(seedKey).ListRingsAsync());

        static async Task RefusesAsync(string reason, Func<Task> call) =>
            Assert.Equal(reason, (await Assert.ThrowsAsync<VivimException>(call)).Reason);
    }

    [Fact]
    public async Task A_late_approval_labels_nobody_once_the_ring_has_won_real_followers()
    {
        await using var node = await StartAsync();
        var seed = await node.RegisterAsync(seedKey);
        var club = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.RegisterAsync()));
        await Task.WhenAll(from one in club from other in club where one != other select one.FollowAsync(other.Did));
        var key = node.CreateKey();
        var queries = node.Gateway.Node.Offers.Require<ReputationQueries>();
        var plan = Vivim.Gateway.Wing.BuiltInExtensions.Single(extension => extension.Name == "reputation");
        var view = ExtensionNode.Of(plan, node.Gateway.Node.Context);
        var agent = new SteppedAgent(plan.Agents[0].Create(view), context => plan.Tools[0].Create(view, context), key);
        var labeler = new AgentLabeler(
            node.Chain, new AgentContext("reader", _ => Task.FromResult(key)), TimeProvider.System);

        var call = await agent.AwaitCallAsync("review_ring");
        var undo = await agent.RunTwiceAsync(call);
        await club[0].AppealAsync(club[0].Did.Identifier, agent.Did, "fake-account", "I am real");
        await agent.RunTwiceAsync(await agent.AwaitCallAsync("review_ring_appeal"));
        Assert.Equal(7, await CountLabelsAsync());

        await Task.WhenAll(club.Select(member => seed.FollowAsync(member.Did)));
        await agent.RunTwiceAsync(undo);
        await agent.RunTwiceAsync(call);
        Assert.Equal(0, await CountLabelsAsync());

        async Task<int> CountLabelsAsync() =>
            (await labeler.FindAll(club.Select(member => member.Did.Identifier), ["fake-account"], default)).Count;
    }

    private Task<CommunityNode> StartAsync() => CommunityNode.StartAsync(
        folder, ("reputation.seeds", $"{Vivim.Client.Person.DidOf(seedKey.PublicKey)}"));
}
