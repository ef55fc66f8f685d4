using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Member = Vivim.Client.Person;

namespace Vivim.Tests.Agents.Reputation;

[SystemTest(SystemPart.Node)]
public sealed class StandingTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task On_a_default_chain_the_founder_vouches_and_a_farm_that_answers_itself_is_found()
    {
        await using var node = await CommunityNode.StartAsync(folder);
        var reputation = node.Client.OperateReputation(node.Gateway.OperatorKey);
        var founderKey = node.CreateKey();
        var founder = await node.RegisterAsync(founderKey);
        var welcome = await CommunityNode.PostAsync(founder, "welcome");
        var ann = await node.RegisterAsync();
        var farm = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.RegisterAsync()));
        var offer = await CommunityNode.PostAsync(farm[0], "cheap pills");
        await Task.WhenAll(farm[1..].Select(fake => ReplyAsync(fake, offer)));
        await Task.WhenAll(from one in farm from other in farm where one != other select one.FollowAsync(other.Did));
        Assert.Equal(0u, (await reputation.ListRingsAsync()).Seeds);

        var thanks = await ReplyAsync(ann, welcome);
        var answer = await ReplyAsync(founder, thanks);
        await Task.WhenAll(ReplyAsync(founder, thanks), ReplyAsync(founder, offer), founder.FollowAsync(ann.Did));
        await node.Client.Feeds(founderKey).PreferAsync(PreferenceKind.Mute, $"{farm[0].Did}", "on");

        await AwaitStandingAsync(node, farm[0].Did, found => found is { Points: 0, IsNew: true, IsTrusted: false });
        await AwaitStandingAsync(node, ann.Did, found => found is { Points: 20, IsNew: false, IsTrusted: false });
        var cited = (await reputation.GetAsync(ann.KeyDid)).Standing;
        Assert.Equal(
            new() { Post = $"{answer}", Author = $"{founder.Did}", Follows = true, Points = 20 }, Assert.Single(
                cited.Replies));
        Assert.Equal(node.Chain.Blocks.TimeOf(cited.RegistrationHeight), cited.RegisteredMs);
        var found = await reputation.ListRingsAsync();
        Assert.Equal(new() { Did = $"{founder.Did}", Basis = TrustBasis.Founder }, Assert.Single(found.SeedAccounts));
        Assert.Equal(farm.Select(fake => $"{fake.Did}").Order(), Assert.Single(found.Rings).Members.Order());
    }

    [Fact]
    public async Task An_invitation_counts_once_endorsed_and_only_a_followed_labelers_hiding_label_until_it_is_lifted()
    {
        await using var node = await CommunityNode.StartAsync(folder, ("residents.policy", "invitation"));
        var founderKey = node.CreateKey();
        var founder = await node.RegisterAsync(founderKey);
        var annKey = node.CreateKey();
        var people = await Task.WhenAll(node.RegisterAsync(annKey), node.RegisterAsync(), node.RegisterAsync());
        var (ann, labeler, stranger) = (people[0], people[1], people[2]);
        node.Gateway.Node.Offers.Require<IFollowedLabelers>().Follow(labeler.Did);
        var invitation = await node.Client.Residents(node.Gateway.OperatorKey).InviteAsync(uses: 2, TimeSpan.FromHours(1));
        await node.Client.Residents(founderKey).MoveInAsync(invitation.Code);
        await node.Client.Residents(annKey).MoveInAsync(invitation.Code);
        var post = await ReplyAsync(ann, await CommunityNode.PostAsync(founder, "welcome"));
        await AwaitStandingAsync(node, founder.Did, found => found.Basis == TrustBasis.Founder);
        await AwaitStandingAsync(node, ann.Did, found => found is { IsNew: true, IsTrusted: false, Points: 0 });

        await Task.WhenAll(ReplyAsync(founder, post), founder.FollowAsync(ann.Did));
        await Task.WhenAll(labeler.LabelAsync(post, "spoiler", "the end"), stranger.LabelAsync(post, "spam", "no"));
        await AwaitStandingAsync(
            node, ann.Did, found => found is { Basis: TrustBasis.Invited, IsTrusted: true, Points: 50 });

        var offer = await CommunityNode.PostAsync(ann, "cheap pills");
        await labeler.LabelAsync(offer, "spam", "an advertisement");
        var cited = (await node.Client.OperateReputation(node.Gateway.OperatorKey).GetAsync(ann.Did)).Standing;
        Assert.Equal((25, false), (cited.Points, cited.IsTrusted));
        Assert.Equal(
            new() { Post = $"{offer}", Labeler = $"{labeler.Did}", Value = "spam", Reason = "an advertisement" },
            Assert.Single(cited.Labels));

        await labeler.UnlabelAsync(offer, "spam");
        await AwaitStandingAsync(node, ann.Did, found => found is { UpheldLabels: 0, IsTrusted: true });

        // A reply to a labeled post endorses nobody, so the invitation's points go too.
        await labeler.LabelAsync(post, "spam", "an advertisement");
        await AwaitStandingAsync(node, ann.Did, found => found is { Basis: TrustBasis.Unspecified, Points: -25 });
    }

    [Fact]
    public async Task The_clusters_own_agent_is_not_trusted_even_as_the_oldest_account()
    {
        await using var node = await CommunityNode.StartAsync(folder);
        await node.StartAgentAsync("sampler");
        var agentKey = await node.Gateway.Node.Offers.Require<AgentRuntime>().Keys.Open("sampler", default);
        var agent = await node.RegisterAsync(agentKey);
        var ann = await node.RegisterAsync();
        await Task.WhenAll(agent.FollowAsync(ann.Did), ann.FollowAsync(agent.Did));
        await ReplyAsync(ann, await ReplyAsync(agent, await CommunityNode.PostAsync(ann, "hello")));

        var standing = await AwaitStandingAsync(node, agent.Did, found => found.Points == 20);

        Assert.Equal(TrustBasis.Unspecified, standing.Basis);
        Assert.Empty((await AwaitStandingAsync(node, ann.Did, found => found.Basis == TrustBasis.Founder)).Replies);
    }

    private static async Task<Hash256> ReplyAsync(Member author, Hash256 parent) =>
        Hash256.FromHex((await author.PostAsync(new Draft("indeed"), replyTo: parent)).TransactionId);

    private static Task<Standing> AwaitStandingAsync(CommunityNode node, Did person, Func<Standing, bool> accept) =>
        Eventually.ValueAsync(
            () => node.Gateway.Node.Offers.Require<ReputationQueries>().FindStanding(person, default),
            accept,
            found => $"{found}");
}
