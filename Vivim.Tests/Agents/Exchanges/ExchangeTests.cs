using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Exchanges;

[Collection(OwnAgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class ExchangeTests(OwnAgentNode node) : IAsyncLifetime
{
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await node.Reset();

    [Fact]
    public async Task Two_agents_that_poll_and_reply_fall_silent()
    {
        node.World.Model = request => request.ReplyToInbox();
        string[] settings = ["tools=read_notifications,create_post", "interval=100ms"];
        var ping = await node.Start("ping", settings);
        var pong = await node.Start("pong", settings);

        await node.Agents.Define(
            "ping", $$"""instructions=create_post {"text":"@{{pong}}"}""", "level=advisory", "model=rules");
        var opening = await node.AwaitDecision("ping", one => one.State == DecisionState.AwaitingApproval);
        await node.Agents.Define("ping", "instructions=Be helpful.", "level=autonomous", "model=auto");
        await node.Agents.Approve(opening);

        await node.AwaitDecision("ping", IsCutOff);
        Assert.Equal(4, (await node.AwaitPosts(ping, 4)).Count);
        Assert.Equal(4, (await node.AwaitPosts(pong, 4)).Count);
    }

    [Fact]
    public async Task An_agent_that_has_lost_its_turns_as_in_a_restore_does_not_reply_again()
    {
        await node.Start("forgetful", "model=rules", "on-demand=true");
        var post = await CommunityNode.PostAsync(await node.Community.RegisterAsync(), "anybody?");
        var call = $$"""create_post {"text":"here","reply_to":"{{post}}"}""";
        var first =
            await node.Agents.Await(Assert.Single(await node.Agents.Decide("forgetful", call)).Id, DecisionState.Done);
        await node.Community.Gateway.Node.Offers.Require<AgentRuntime>()
            .Store.Write(tables => tables.Turns.Delete(first.Digest));

        var second = Assert.Single(await node.Agents.Decide("forgetful", call));

        Assert.Matches("already replied", (await node.Agents.Await(second.Id, DecisionState.Failed)).Note);
    }

    [Fact]
    public async Task An_unmarked_bot_gets_the_last_word_even_by_mentions_while_others_are_answered()
    {
        node.World.Model = request => request.Results.Count > 0
            ? null
            : ModelRequest.Propose("create_post", new { text = $"@{request.Event["actor"]} {request.Event["post"]}" });
        var did = await node.Start("echo", "wakes-on=mention", "max-turns=2");
        var bot = await node.Community.RegisterAsync();

        for (var turn = 0; turn <= 2; turn++)
        {
            await node.AwaitPosts(did, turn);
            await bot.PostAsync(new($"turn {turn}"), [did]);
        }

        await node.AwaitDecision("echo", IsCutOff);
        var ada = await node.Community.RegisterAsync();
        await ada.PostAsync(new("hello"), [did]);
        Assert.Equal(
            [$"{bot.Did}", $"{bot.Did}", $"{ada.Did}"], (await node.AwaitPosts(did, 3)).SelectMany(post => post.Mentions));
    }

    [Fact]
    public async Task An_agent_wakes_on_a_friend_request_and_can_accept_it()
    {
        node.World.Model = request => request.Results.Count > 0
            ? null
            : ModelRequest.Propose("send_friend_request", new { did = $"{request.Event["actor"]}" });
        var did = await node.Start("greeter", "wakes-on=friend-request", "tools=send_friend_request", "level=autonomous");
        var ada = await node.Community.RegisterAsync();

        await ada.ChangeFriendshipAsync(did, FriendshipStep.Request);

        await Eventually.Async(async () => (await ada.GetFriendshipAsync(did)).State == FriendState.Friends);
    }

    [Fact]
    public async Task Many_answers_at_once_are_one_turn_and_rules_cannot_reply_twice()
    {
        await node.Start("clerk", "model=rules", "on-demand=true", "max-turns=1");
        var ada = await node.Community.RegisterAsync();
        Hash256[] questions = [await CommunityNode.PostAsync(ada, "one"), await CommunityNode.PostAsync(ada, "two")];
        var replies = questions.Append(questions[0])
            .Select((post, i) => $$"""create_post {"text":"{{i}}","reply_to":"{{post}}"}""");

        var decisions = await node.Agents.Decide("clerk", [.. replies]);

        await node.Agents.Await(decisions[0].Id, DecisionState.Done);
        await node.Agents.Await(decisions[1].Id, DecisionState.Done);
        Assert.Matches("already replied", (await node.Agents.Await(decisions[2].Id, DecisionState.Failed)).Note);
    }

    private static bool IsCutOff(Decision decision) => decision.Note.Contains("limit of turns", StringComparison.Ordinal);
}
