using Vivim.Client;
using Vivim.Faults.Providers;
using Vivim.Protocol.Chats;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;
using static Vivim.Tests.Gateway.Ai.AiNode;

namespace Vivim.Tests.Agents.Assistants;

/// <summary>Assistants by gRPC, against a fake provider.</summary>
[Collection(ChatCollection.Name)]
[SystemTest(SystemPart.Chat)]
public sealed class AssistantTests(ChatNode node)
{
    private const long Dollar = 1_000_000;

    [Theory]
    [InlineData("post hello to my friends", "create_post", """{"content":"hello","visibility":"friends"}""")]
    [InlineData("post hi to friends only", "create_post", """{"content":"hi to friends only","visibility":"friends"}""")]
    [InlineData("Post \"off to Rome\" to everybody", "create_post", """{"content":"off to Rome","visibility":"public"}""")]
    [InlineData("post hi to circle Club.", "create_post", """{"content":"hi","visibility":"circle","circle":"Club"}""")]
    [InlineData("create a public circle called Chess", "create_circle", """{"name":"Chess","visibility":"public"}""")]
    [InlineData("make a poll: Tea? yes or no", "show_poll", """{"question":"Tea?","options":["yes","no"]}""")]
    public async Task Without_a_budget_the_embedded_model_answers_and_knows_a_few_phrases(
        string words, string tool, string arguments)
    {
        var provider = await node.UseProvider();

        var answer = Assert.Single(await node.Ask(await node.Register(), words));

        Assert.Equal((tool, arguments), (answer.ToolCalls.Single().Name, answer.ToolCalls[0].Arguments));
        Assert.Equal(new ChatCharge { Model = "embedded" }, answer.Charge);
        Assert.Equal(0, provider.Requests);
    }

    [Fact]
    public async Task The_embedded_model_answers_in_words_and_makes_no_call_that_fails()
    {
        var alice = await node.Register();
        var expected = new Dictionary<string, string>
        {
            ["hello"] = "Hello!",
            ["search"] = "a few phrases",
            ["who is following me?"] = "No followers yet.",
            ["show my posts"] = "no public posts",
            ["follow Nemo"] = "nobody called Nemo",
            ["make a poll: Tea? yes"] = "2 to 10",
            [$"create a circle called {new string('x', 65)}"] = "shorten the name to 64",
        };

        foreach (var (words, part) in expected)
        {
            var answers = await node.Ask(alice, words);

            Assert.Contains(part, answers[^1].Text, StringComparison.Ordinal);
            Assert.All(answers.SelectMany(one => one.ToolCalls), call => Assert.Equal(ChatToolState.Done, call.State));
        }
    }

    [Theory]
    [InlineData("openai")]
    [InlineData("anthropic")]
    [InlineData("google")]
    [InlineData("mistral")]
    [InlineData("ollama")]
    [InlineData("local")]
    public async Task Each_provider_gets_the_options_and_its_refused_call_back_and_the_person_pays_its_bill(string name)
    {
        var provider = await node.UseProvider(name);
        var alice = await node.Register(Dollar);

        // The fake calls the first tool with arguments that do not fit, and then answers.
        var answers = await node.Ask(alice, "hello");

        Assert.Equal(ChatToolState.Failed, answers[0].ToolCalls.Single().State);
        Assert.Equal((ChatAnswerState.Done, FakeAnswer.Text), (answers[1].State, answers[1].Text));
        var request = provider.LastRequest!.ToJsonString();
        Assert.Contains("\"temperature\":0.25", request, StringComparison.Ordinal);
        Assert.Contains(":777", request, StringComparison.Ordinal);
        Assert.Equal(provider.BillMicros, answers.Sum(answer => answer.Charge.Micros));
        Assert.Equal(provider.BillMicros, (await node.Client.Chat(alice.Key).GetConfigAsync()).Allowance.SpentMicros);
    }

    [Fact]
    public async Task An_answer_that_may_exceed_the_budget_reaches_no_provider()
    {
        var provider = await node.UseProvider();

        var answer = Assert.Single(await node.Ask(await node.Register(budgetMicros: 10), "hello"));

        Assert.StartsWith("BUDGET_EXCEEDED", answer.Failure, StringComparison.Ordinal);
        Assert.Equal(0, provider.Requests);
    }

    [Fact]
    public async Task An_endless_answer_is_cut()
    {
        var provider = await node.UseProvider();
        var chunk = $$$"""{"choices":[{"delta":{"content":"{{{new string('ä', 1_000)}}}"}}]}""";
        provider.Script.Enqueue(ScriptedAnswer.Events([.. Enumerable.Repeat(chunk, 100)]));

        var answer = Assert.Single(await node.Ask(await node.Register(Dollar), "talk"));

        Assert.Equal((ChatAnswerState.Cut, 30 << 10), (answer.State, answer.Text.Length));
        Assert.True(answer.Charge.IsUpperBound);
    }

    [Theory]
    [InlineData(ChatAnswerState.Stopped)]
    [InlineData(ChatAnswerState.Interrupted)]
    public async Task An_answer_that_is_stopped_or_loses_its_node_keeps_its_text_and_is_charged_once(ChatAnswerState end)
    {
        var provider = await node.UseProvider();
        var alice = await node.Register(Dollar);
        provider.Faults.Enqueue(ProviderFault.None);
        provider.Faults.Enqueue(ProviderFault.Stall);
        var thread = await node.Begin(alice, "hello");
        var chat = node.Client.Chat(alice.Key);
        await chat.WatchThreadAsync(thread, after: 0)
            .FirstAsync(update => (update.Message?.Text ?? update.AppendedText).Contains("one", StringComparison.Ordinal));
        Assert.Equal("CHAT_BUSY", await ReasonAsync(chat.SendAsync(new() { Thread = thread, Text = "more" })));

        if (end == ChatAnswerState.Stopped) await chat.StopAsync(thread);
        else await node.Ai.RestartAsync(() => { });

        var answers = await node.AwaitAnswers(alice, thread);
        Assert.Equal(end, answers[^1].State);
        Assert.StartsWith("one", answers[^1].Text, StringComparison.Ordinal);
        Assert.True(answers[^1].Charge.IsUpperBound);
        Assert.Equal(2, provider.Requests);
        var spent = (await node.Client.Chat(alice.Key).GetConfigAsync()).Allowance.SpentMicros;
        Assert.Equal(answers.Sum(answer => answer.Charge.Micros), spent);
    }

    [Fact]
    public async Task An_approval_holds_once_for_the_signed_arguments_and_the_model_learns_of_the_change()
    {
        var provider = await node.UseProvider();
        var alice = await node.Register(Dollar);
        var eve = await node.Register();
        provider.Script.Enqueue(ChatNode.Script("", ("create_post", """{"content":"hello","visibility":"public"}""")));
        var thread = await node.Begin(alice, "post");
        await node.AwaitAnswers(alice, thread);
        var chat = node.Client.Chat(alice.Key);
        var chainId = (await node.Client.GetStatusAsync()).ChainId;
        var address = new ToolCallAddress(thread, 2, 0, "create_post");
        const string Edited = """{"content":"bye","visibility":"friends"}""";
        var approval = ToolApprovals.Sign(address, Edited, alice.Key, chainId);

        Assert.Equal("SIGNER_NOT_AUTHORIZED", await ReasonAsync(Approve(new(approval) { Arguments = Edited + " " })));
        Assert.Equal(
            "SIGNER_NOT_AUTHORIZED", await ReasonAsync(Approve(ToolApprovals.Sign(address, Edited, eve.Key, chainId))));
        Assert.Equal("INVALID_ARGUMENT", await ReasonAsync(Approve(ToolApprovals.Sign(address, "{}", alice.Key, chainId))));
        await node.Ai.RunAsync("agents", "stop", "--all");
        var stopped = await Record.ExceptionAsync(() => Approve(approval));
        await node.Ai.RunAsync("agents", "resume");
        Assert.Equal("AGENTS_STOPPED", Assert.IsType<VivimException>(stopped).Reason);
        await Approve(approval);
        Assert.Equal("TOOL_CALL_CLOSED", await ReasonAsync(Approve(approval)));
        await chat.CloseToolAsync(new() { Thread = thread, Message = 2, State = ChatToolState.Done, Result = "Sent." });

        Assert.Equal(approval, (await node.AwaitAnswers(alice, thread))[0].ToolCalls[0].Approval);
        var told = $"{provider.LastRequest!["messages"]!.AsArray()[^1]!["content"]}";
        Assert.Equal($"Sent.\nThe user had changed the arguments to: {Edited}", told);

        Task Approve(ChatApproval given) => chat.ApproveToolAsync(new() { Thread = thread, Message = 2, Approval = given });
    }

    [Fact]
    public async Task Unknown_components_and_foreign_props_are_refused_and_the_thread_goes_on()
    {
        var provider = await node.UseProvider();
        provider.Script.Enqueue(ChatNode.Script(
            "",
            ("show_chart", """{"title":"t","bars":[{"label":"a","value":1}]}"""),
            ("show_chart", """{"title":"t","bars":[{"label":"a","value":1}],"dangerouslySetInnerHTML":{}}"""),
            ("<script>", "{}"),
            ("show_table", "{"),
            ("show_table", """{"title":"\ud800","columns":["a"],"rows":[]}""")));

        var answers = await node.Ask(await node.Register(Dollar), "draw");

        var states = answers[0].ToolCalls.Select(call => call.State);
        Assert.Equal([ChatToolState.Done, .. Enumerable.Repeat(ChatToolState.Failed, 4)], states);
        Assert.Equal(FakeAnswer.Text, answers[1].Text);
    }

    [Fact]
    public async Task Only_the_person_reads_a_thread_and_only_an_operator_sets_a_budget()
    {
        var alice = await node.Register();
        var eve = await node.Register();
        using var agent = await alice.AddDevice(Device.AgentMessagesPurpose);
        var thread = await node.Begin(alice, "say secret");
        var budget = new SetChatBudgetRequest { Person = $"{eve.Did}", DailyBudgetMicros = Dollar };

        Assert.Equal("CHAT_THREAD_UNKNOWN", await ReasonAsync(node.Client.Chat(eve.Key).ReadThreadAsync(thread)));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await ReasonAsync(node.Client.Chat(agent.Key).ReadThreadAsync(thread)));
        await Assert.ThrowsAsync<VivimException>(() => node.Client.Chat(eve.Key).SetBudgetAsync(budget));
        Assert.Equal(0, (await node.Client.Chat(eve.Key).GetConfigAsync()).Allowance.DailyBudgetMicros);
        await node.Client.Chat(alice.Key).DeleteThreadAsync(thread);
        Assert.Empty((await node.Client.Chat(alice.Key).ListThreadsAsync()).Threads);
    }
}
