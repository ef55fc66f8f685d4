using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Member = Vivim.Client.Person;

namespace Vivim.Tests.Agents.Moderation;

/// <summary>Moderation without a provider.</summary>
[SystemTest(SystemPart.Node)]
public sealed class SuspicionTests : IDisposable
{
    private const string Phishing = "Ваш счёт заблокирован, подтвердите его здесь: http://verify.example/login";

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task A_wave_is_one_decision_that_outlasts_a_restart_and_one_override_lifts_it()
    {
        List<Hash256> posts = [];
        Decision wave;
        await using (var node = await StartAsync())
        {
            var spammers = await Task.WhenAll(node.RegisterAsync(), node.RegisterAsync());
            for (var i = 0; i < 4; i++) posts.Add(await PostAndAwaitReviewAsync(node, spammers[i % 2], $"{Phishing} {i}"));
            wave = Assert.Single((await node.Agents.ListDecisionsAsync(new() { Open = true })).Decisions);
            Assert.Equal(["post", "also 1 of 3", "also 2 of 3", "also 3 of 3"], wave.Texts.Select(text => text.Relation));
            Assert.DoesNotContain("verify", $"{await node.Agents.ReadDecisionLogAsync(new())}", StringComparison.Ordinal);
        }

        await using var restarted = await StartAsync();
        var third = await restarted.RegisterAsync();
        posts.Add(await PostAndAwaitReviewAsync(restarted, third, Phishing));
        var bystander = await PostAndAwaitReviewAsync(restarted, third, "Сегодня утром мы видели цаплю.");
        var queue = await restarted.Client.Moderation(restarted.Gateway.OperatorKey).ListQueueAsync(new());
        Assert.Equal(wave.Id, Assert.Single(queue.Items).Proposal.Id);
        await AwaitAsync(restarted, posts, areShown: true);

        await restarted.ApproveAsync(wave);
        posts.Add(await PostAndAwaitReviewAsync(restarted, third, $"{Phishing} !"));
        await AwaitAsync(restarted, posts, areShown: false);
        Assert.True(await restarted.IsShownAsync(bystander));

        await restarted.Agents.OverrideDecisionAsync(new() { Id = wave.Id, Reason = "the bank's own" });
        posts.Add(await PostAndAwaitReviewAsync(restarted, third, $"{Phishing} ?"));
        await AwaitAsync(restarted, posts, areShown: true);
        await restarted.Agents.AssertAuditPasses();
    }

    [Fact]
    public async Task The_classifiers_only_propose_and_learn_from_denials_and_misses_and_a_reported_person_can_appeal()
    {
        await using var node =
            await StartAsync(("agents.moderation.level", "fully-autonomous"), ("moderation.min-reporters", "1"));
        var people = await Task.WhenAll(node.RegisterAsync(), node.RegisterAsync());
        var advert = await ReviewAsync("Check out my new song, please subscribe");
        Assert.Equal(("classifier", DecisionState.AwaitingApproval), (advert.DecidedBy, advert.State));
        await node.Agents.DenyDecisionAsync(new() { Id = advert.Id, Reason = "musicians may" });
        Assert.Equal(DecisionState.NoAction, (await ReviewAsync("Please subscribe and check out my latest song")).State);
        Assert.Equal(DecisionState.AwaitingApproval, (await ReviewAsync("You are a worthless piece of shit")).State);
        Assert.All((await node.Agents.GetAgentAsync(new() { Name = "moderation" })).Lessons, lesson => Assert.Equal(0, lesson.Score));

        var missed = await ReviewAsync("Lovely garden gnomes are in stock at the mill");
        await node.Agents.RateDecisionAsync(new() { Id = missed.Id, Good = false, Note = "spam" });
        Assert.Matches($"resembles the spam of decision {missed.Id};", (await ReviewAsync("The mill has garden gnomes in stock")).Reason);

        await people[1].ReportPubliclyAsync(people[0].Did.Identifier, ReportReason.Abuse);
        var reported = await node.AwaitDecisionAsync("review_person/", DecisionState.AwaitingApproval);
        Assert.Contains(reported.Texts, text => text.Text.Contains("worthless", StringComparison.Ordinal));
        await node.ApproveAsync(reported);
        Hash256[] posts = [Hash256.FromHex(missed.Task.BoundArguments["post"])];
        await AwaitAsync(node, posts, areShown: false);
        await people[0].AppealAsync(people[0].Did.Identifier, await node.StartAgentAsync("moderation"), "abuse", "sorry");
        await node.ApproveAsync(await node.AwaitDecisionAsync("review_person_appeal", DecisionState.AwaitingApproval));
        await AwaitAsync(node, posts, areShown: true);

        async Task<Decision> ReviewAsync(string text) =>
            await AwaitReviewAsync(node, await CommunityNode.PostAsync(people[0], text));
    }

    [Fact]
    public async Task Editing_the_post_that_began_a_wave_turns_its_approval_against_nobody_else()
    {
        const string Notice = "The town council meets on Thursday to discuss the new bridge";
        const string Advert = "Hey guys, please check out my channel and subscribe, I subscribe back";
        await using var node = await StartAsync();
        var people = await Task.WhenAll(node.RegisterAsync(), node.RegisterAsync());
        var first = await CommunityNode.PostAsync(people[0], Advert);
        await node.ApproveAsync(await AwaitReviewAsync(node, first));
        await people[0].EditAsync(first, new Draft(Notice));
        await node.AwaitDecisionAsync($"review_post/{first}/1", DecisionState.NoAction);

        var notice = await AwaitReviewAsync(node, await CommunityNode.PostAsync(people[1], Notice));
        var similar = await AwaitReviewAsync(node, await CommunityNode.PostAsync(people[1], Advert.Replace("guys", "all")));
        var same = await CommunityNode.PostAsync(people[0], Advert.Replace("Hey", "Hey hey"));

        Assert.Equal("the post breaks no rule", notice.Reason);
        Assert.Equal(DecisionState.AwaitingApproval, similar.State);
        Assert.Matches("wave", (await AwaitReviewAsync(node, same)).Reason);
    }

    [Fact]
    public async Task A_count_only_proposes_at_any_level_and_a_person_judges_the_appeal()
    {
        await using var node =
            await StartAsync(("agents.moderation.level", "fully-autonomous"), ("moderation.suspected", "off"));
        var author = await node.RegisterAsync();
        var songs = await CommunityNode.PostAsync(
            author, string.Join('\n', Enumerable.Range(0, 9).Select(number => $"Hymn https://songs.example/{number}")));

        var proposal = await AwaitReviewAsync(node, songs);

        Assert.Equal(DecisionState.AwaitingApproval, proposal.State);
        Assert.Contains("9 links", proposal.Reason, StringComparison.Ordinal);
        Assert.True(await node.IsShownAsync(songs));
        await node.ApproveAsync(proposal);
        await author.AppealAsync(songs, await node.StartAgentAsync("moderation"), "spam", "these are Sunday's hymns");
        await node.AwaitDecisionAsync("review_appeal", DecisionState.AwaitingApproval);
    }

    [Fact]
    public async Task Two_new_accounts_of_one_invitation_link_make_a_wave()
    {
        await using var node = await StartAsync(("residents.policy", "invitation"), ("moderation.suspected", "off"));
        var link = await node.Client.Residents(node.Gateway.OperatorKey).InviteAsync(uses: 2, TimeSpan.FromHours(1));
        var spammers = await Task.WhenAll(JoinAsync(), JoinAsync());

        for (var i = 0; i < 6; i++) await PostAndAwaitReviewAsync(node, spammers[i % 2], $"{Phishing} {i}");

        var acts = await node.Agents.ListDecisionsAsync(new() { Agent = "moderation", SkipNoAction = true });
        var wave = Assert.Single(acts.Decisions);
        Assert.Equal(DecisionState.AwaitingApproval, wave.State);
        Assert.StartsWith("3 near-copies within an hour, by 2 accounts", wave.Reason, StringComparison.Ordinal);
        Assert.Equal("also 1 of 5", wave.Texts[1].Relation);
        Assert.Equal(5, (await node.Agents.ListDecisionsAsync(new() { Agent = "moderation", Closed = true })).Decisions.Count);

        async Task<Member> JoinAsync()
        {
            var key = node.CreateKey();
            var person = await node.RegisterAsync(key);
            await node.Client.Residents(key).MoveInAsync(link.Code);
            return person;
        }
    }

    private static Task AwaitAsync(CommunityNode node, IReadOnlyList<Hash256> posts, bool areShown) =>
        Eventually.Async(
            async () => (await Task.WhenAll(posts.Select(node.IsShownAsync))).All(isShown => isShown == areShown));

    private static async Task<Hash256> PostAndAwaitReviewAsync(CommunityNode node, Member author, string text)
    {
        var post = await CommunityNode.PostAsync(author, text);
        await AwaitReviewAsync(node, post);
        return post;
    }

    private static async Task<Decision> AwaitReviewAsync(CommunityNode node, Hash256 post) => (await Eventually.ValueAsync(
        async () => (await node.Agents.ListDecisionsAsync(new()))
            .Decisions.FirstOrDefault(one => one.Task.Id == $"review_post/{post}/0"),
        found => found is not null,
        _ => $"{post} has no review"))!;

    private async Task<CommunityNode> StartAsync(params (string Key, string Value)[] settings)
    {
        var node = await CommunityNode.StartAsync(
            folder, [("agents.moderation.interval", "100ms"), ("moderation.min-copies", "3"), .. settings]);
        await node.StartAgentAsync("moderation");
        return node;
    }
}
