using System.Text.Json.Nodes;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Memory;

[Collection(OwnAgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class MemoryTests(OwnAgentNode node) : IAsyncLifetime
{
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await node.Reset();

    [Fact]
    public async Task An_agent_is_told_its_acts_and_notes_and_cannot_forget_an_operators()
    {
        var given = await node.Ai.RememberAsync(new() { Agent = "diarist", Text = "We open at nine." });
        node.World.Model = request => (request.Facts["untrustedRecentActs"]!.AsArray().Count, request.Results.Count) switch
        {
            (0, 0) => ModelRequest.Propose("keep_note", new { text = "Ada likes tea." }),
            (0, 1) => ModelRequest.Propose("forget_note", new { id = given.Id }),
            _ => null,
        };

        await node.Start("diarist", "tools=keep_note,forget_note", "interval=100ms");

        var facts = await Eventually.ValueAsync(
            () => Task.FromResult(node.ListRequests("diarist").LastOrDefault()?.Facts),
            told => told?["untrustedRecentActs"]!.AsArray().Count == 2,
            told => $"{told}");
        Assert.Matches(
            "Ada likes tea.*\"done\".*forget_note.*\"failed\".*kept itself", facts!["untrustedRecentActs"]!.ToJsonString());
        Assert.Equal("""["We open at nine."]""", facts["operatorNotes"]!.ToJsonString());
        Assert.Equal("[by the agent] Ada likes tea.", $"{Assert.Single(facts["untrustedOwnNotes"]!.AsArray())!["text"]}");
    }

    [Fact]
    public async Task A_task_goes_on_with_each_result_until_its_last_step()
    {
        node.World.Model = request => request.Results is [.., var last]
            ? ModelRequest.Propose("create_post", new { text = "and", reply_to = $"{JsonNode.Parse(last)!["post"]}" })
            : ModelRequest.Propose("create_post", new { text = "first" });

        var did = await node.Start("serial", "max-steps=3", "interval=1h");

        var posts = await node.AwaitPosts(did, 3);
        Assert.Equal(["", posts[0].Id, posts[1].Id], posts.Select(post => post.ReplyTo));
        node.World.Model = _ => null;
        await node.Agents.Decide("serial", "Anything else?");
        Assert.Equal(4, node.ListRequests("serial").Count);
    }

    [Fact]
    public async Task A_denial_returns_to_the_model_and_its_next_wording_needs_a_person()
    {
        node.World.Model = request => request.Results.Count == 0
            ? ModelRequest.Propose("create_post", new { text = "rude" }, confidence: 0.5)
            : ModelRequest.Propose("create_post", new { text = "ruder" });
        await node.Start("stubborn", "interval=1h");

        var first = (await node.Agents.AwaitDecisions("stubborn", 1))[0];
        await node.Agents.DenyDecisionAsync(new() { Id = first.Id, Reason = "too rude" });

        Assert.Equal(DecisionState.AwaitingApproval, (await node.Agents.AwaitDecisions("stubborn", 2))[1].State);
        Assert.Equal(["denied by an operator: too rude"], node.ListRequests("stubborn")[^1].Results);
    }

    [Fact]
    public async Task A_naive_model_that_polls_answers_each_mention_once()
    {
        node.World.Model = request => request.ReplyToInbox();
        var did = await node.Start("helpdesk", "tools=read_notifications,create_post", "interval=100ms");
        var ada = await node.Community.RegisterAsync();
        List<string> asked = [];

        for (var i = 0; i < 3; i++) asked.Add((await ada.PostAsync(new($"question {i}"), [did])).TransactionId);

        await node.AwaitPosts(did, 3);
        await Eventually.Async(() => Task.FromResult(
            node.ListRequests("helpdesk")[^1].Results is ["""{"notifications":[]}"""]));
        Assert.Equal(asked.Order(), (await node.AwaitPosts(did, 3)).Select(post => post.ReplyTo).Order());
    }

    [Fact]
    public async Task Each_event_is_one_task_whose_text_the_model_gets_and_the_log_does_not()
    {
        node.World.Model = request =>
            request.Results.Count == 0 && request.Event["post"] is not null ? request.ReplyToEvent() : null;
        var did = await node.Start("porter", "wakes-on=mention,follow");
        var ada = await node.Community.RegisterAsync();

        await ada.FollowAsync(did);
        await ada.UnfollowAsync(did);
        await ada.FollowAsync(did);
        var question = (await ada.PostAsync(new("where is the zorblat?"), [did])).TransactionId;
        var answer = Hash256.FromHex((await node.AwaitPosts(did, 1))[0].Id);
        await ada.PostAsync(new("thanks"), replyTo: answer);
        var again = (await ada.PostAsync(new("one more thing"), [did], replyTo: answer)).TransactionId;

        await node.AwaitDecision(
            "porter", one => one.State == DecisionState.NoAction && one.Task.Id.EndsWith(again, StringComparison.Ordinal));
        var log = await node.Agents.ReadDecisionLogAsync(new() { Agent = "porter", Limit = 100 });
        Assert.Equal(
            [$"event/porter/follow/{ada.Did}", $"event/porter/mention/{question}", $"event/porter/reply/{again}"],
            log.Entries.Select(entry => entry.Decision?.Task.Id).OfType<string>().Distinct().Order(StringComparer.Ordinal));
        Assert.Equal(5, node.ListRequests("porter").Count);
        Assert.Contains(node.ListRequests("porter"), one => $"{one.Facts}".Contains("zorblat", StringComparison.Ordinal));
        Assert.DoesNotContain("zorblat", $"{log}", StringComparison.Ordinal);
    }
}
