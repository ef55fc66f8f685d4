using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Devices;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Events;

[Collection(OwnAgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class WakingTests(OwnAgentNode node) : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();

    private AgentStore Store => node.Community.Gateway.Node.Offers.Require<AgentRuntime>().Store;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await node.Reset();
        folder.Dispose();
    }

    [Fact]
    public async Task An_agent_answers_a_message_and_neither_the_log_nor_anothers_prompt_gets_the_texts()
    {
        node.World.Model = request => request.Results.Count > 0 ? null : Answer(request, $"You wrote: {ReadTexts(request)[0]}");
        var did = await node.Start("receptionist", "wakes-on=message", "tools=send_message", "level=advisory");
        using var ada = await OpenAccount("ada");
        using var bob = await OpenAccount("bob");

        await ada.Messages.SendAsync(did, "pelican");
        var proposal = await node.AwaitDecision("receptionist", one => one.State == DecisionState.AwaitingApproval);
        Assert.Contains("You wrote: pelican", proposal.Call.Arguments, StringComparison.Ordinal);
        await node.Agents.Approve(proposal);
        await AwaitText(ada, "You wrote: pelican");

        await node.Agents.Define("receptionist", "level=autonomous");
        await ada.Messages.SendAsync(did, "cormorant");
        await AwaitText(ada, "You wrote: cormorant");
        await bob.Messages.SendAsync(did, "sparrow");
        await AwaitText(bob, "You wrote: sparrow");

        var firstSteps = node.ListRequests("receptionist").FindAll(request => request.Results.Count == 0);
        Assert.Equal(3, firstSteps.Count);
        Assert.Equal(["cormorant", "pelican", "You wrote: pelican"], ReadTexts(firstSteps[1]));
        Assert.DoesNotMatch("pelican|cormorant", $"{firstSteps[2].Facts}");
        var log = $"{await node.Agents.ReadDecisionLogAsync(new() { Agent = "receptionist", Limit = 100 })}";
        Assert.Contains("send_message", log, StringComparison.Ordinal);
        Assert.DoesNotMatch("pelican|cormorant|sparrow", log);
    }

    [Fact]
    public async Task Two_agents_that_answer_each_others_messages_fall_silent()
    {
        string[] settings = ["wakes-on=message", "tools=send_message", "max-steps=1", "max-turns=2"];
        var tick = await node.Start("tick", settings);
        await node.Start("tock", settings);
        node.World.Model = request => $"{request.Facts["input"]}" == "Begin."
            ? ModelRequest.Propose("send_message", new { to = $"{tick}", text = "Hello" })
            : Answer(request, "And you?");

        await node.Agents.Decide("tock", "Begin.");

        await Eventually.Async(async () => await CountSent() >= 4 && await IsReadToEnd("tick") && await IsReadToEnd("tock"));
        Assert.Equal(4, await CountSent());

        async Task<int> CountSent() => (await node.Agents.ListDecisionsAsync(new() { Limit = 100 })).Decisions
            .Count(one => one is { Agent: "tick" or "tock", State: DecisionState.Done, Call.Tool: "send_message" });
    }

    [Fact]
    public async Task A_post_with_two_of_its_tags_wakes_an_agent_once_and_an_agents_post_does_not()
    {
        node.World.Model = request => request.Results.Count > 0
            ? null
            : ModelRequest.Propose("create_post", new { text = "Seen. #Herons", reply_to = $"{request.Event["post"]}" });
        var ada = await node.Community.RegisterAsync();
        var did = await node.Start("birder", "wakes-on=tag:herons,tag:#storks");

        await CommunityNode.PostAsync(ada, "Only #gulls here");
        var first = await CommunityNode.PostAsync(ada, "#HERONS and #storks");
        await node.AwaitPosts(did, 1);
        var second = await CommunityNode.PostAsync(ada, "More #herons");

        Assert.Equal([$"{first}", $"{second}"], (await node.AwaitPosts(did, 2)).Select(post => post.ReplyTo));
        Assert.Equal(2, node.ListRequests("birder").Count(request => request.Results.Count == 0));
    }

    [Fact]
    public async Task Missed_runs_of_a_schedule_become_one_and_none_begins_while_another_awaits_approval()
    {
        const string Hourly = "every 1h";
        var lastMs = DateTimeOffset.UtcNow.AddHours(-5.5).ToUnixTimeMilliseconds();
        await Store.Write(tables => tables.Cursors.Advance("chime", Hourly, lastMs));
        await node.Start("chime", "model=rules", "instructions=current_time", "tools=current_time", $"wakes-on={Hourly}");
        await node.Start("nag", "model=rules", "level=manual", "wakes-on=every 1s");

        await AwaitCursor("chime", Hourly, lastMs + (5 * TimeSpan.MillisecondsPerHour));
        var asked = await node.AwaitDecision("nag", one => one.State == DecisionState.AwaitingApproval);
        await AwaitCursor("nag", "every 1s", asked.CreatedMs + 1_000);

        Assert.Single(await node.Agents.AwaitDecisions("chime", 1));
        Assert.Single(await node.Agents.AwaitDecisions("nag", 1));
        await node.Agents.DenyDecisionAsync(new() { Id = asked.Id });
        await node.Agents.AwaitDecisions("nag", 2);

        Task AwaitCursor(string agent, string source, long least) =>
            Eventually.Async(async () => await Store.Read(tables => tables.Cursors.Find(agent, source), default) >= least);
    }

    private static string Answer(ModelRequest request, string text) =>
        ModelRequest.Propose("send_message", new { to = $"{request.Event["actor"]}", text });

    private static List<string> ReadTexts(ModelRequest request) =>
        [.. request.Facts["untrustedContent"]!.AsArray().Select(one => $"{one!["text"]}")];

    private static Task AwaitText(Account account, string text) => Eventually.Async(async () =>
    {
        await account.Messages.SyncAsync();
        return account.Messages.List().Any(message => message.Text == text);
    });

    private Task<Account> OpenAccount(string name) => Account.OpenAsync(
        new() { Node = node.Community.Gateway.Grpc, Folder = folder.PathOf(name), OnWarning = _ => { } });

    private async Task<bool> IsReadToEnd(string agent)
    {
        var did = Did.Parse((await node.Agents.GetAgentAsync(new() { Name = agent })).Did);
        var messaging = node.Community.Gateway.Node.Offers.Require<Vivim.Social.Messaging.Calls.NodeMessaging>();
        var log = (await messaging.GetMailbox(new(did, "test"), new(), default)).Items.Single();
        return await Store.Read(
            tables => tables.Decisions.ListOpen(agent).Count == 0 && tables.Cursors.Find(agent, log.Circle) == (long)log.Head, default);
    }
}
