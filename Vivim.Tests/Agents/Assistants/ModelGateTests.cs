using Vivim.Client;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Ai;
using Vivim.Tests.Gateway.Mcp;

namespace Vivim.Tests.Agents.Assistants;

/// <summary>Every way to a model, under the audit and the emergency stop.</summary>
[SystemTest(SystemPart.Ai)]
public sealed class ModelGateTests : IAsyncLifetime
{
    private const string Model = "gpt-4o-mini";
    private const string Secret = "the zorblat is by the mill";

    private readonly AiNode node = new()
    {
        Settings = "genesis.block-interval = 250ms, chat { daily-budget = 1, tools.enabled = false }\n"
            + "agents.thinker { instructions = Think, tools = current_time, interval = 1s }",
    };

    private AgentOperator Agents => node.Process.Client.OperateAgents(node.OperatorKey);

    public ValueTask InitializeAsync() => node.InitializeAsync();

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task Each_entry_point_is_audited_and_none_reaches_the_provider_after_a_stop_or_its_restart()
    {
        var key = await node.AddAsync("openai");
        var provider = node.AccountOf(key);
        var program = (await node.CreateAsync([key])).Secret;
        var person = await McpUser.Register(node.Process.Client);
        var entryPoints = ListEntryPoints(person, await person.Grant());
        await Agents.Start("sampler", "thinker");
        await Agents.AwaitDecisions("thinker", 1);
        foreach (var call in entryPoints) Assert.Equal("", await ReadFailure(call));

        await Agents.StopAllAgentsAsync(new());
        Assert.Equal(200, (await node.ChatAsync(program, Model)).Status);
        await AssertAudited();
        var requests = provider.Requests;
        await AssertRefused(entryPoints);

        Assert.Matches("programs are refused", await node.RunAsync("agents", "stop", "--all", "--include-programs"));
        await node.RestartAsync(AssertNoFileHasTheSecret);
        await AssertRefused(entryPoints);
        (string Route, string Body)[] routes =
        [
            ("chat/completions", """{"messages":[{"role":"user","content":"hi"}]}"""),
            ("responses", """{"input":"hi"}"""),
            ("embeddings", """{"model":"text-embedding-3-small","input":"hi"}"""),
        ];
        foreach (var (route, body) in routes) Assert.Matches("emergency stop", $"{await node.PostAsync(program, body, route)}");
        Assert.Equal(requests, provider.Requests);

        await Agents.ResumeAgentsAsync(new());
        Assert.Equal("", await ReadFailure(entryPoints[0]));
        Assert.Equal(200, (await node.ChatAsync(program, Model)).Status);
        await Agents.AssertAuditPasses();
    }

    private static async Task AssertRefused(List<Func<Task>> entryPoints)
    {
        foreach (var call in entryPoints) Assert.Matches("^AGENTS_STOPPED", await ReadFailure(call));
    }

    private static async Task<string> ReadFailure(Func<Task> call) => await Record.ExceptionAsync(call) switch
    {
        null => "",
        VivimException refusal => $"{refusal.Reason}: {refusal.Message}",
        var other => other.Message,
    };

    private List<Func<Task>> ListEntryPoints(McpUser person, McpSession client)
    {
        return
        [
            AskInThread,
            () => Consult(ConsultTask.Summary),
            () => Consult(ConsultTask.Answer),
            Translate,
            () => node.Ai.AskAsync(new() { Question = "hello" }),
            Batch,
            Sample,
        ];

        async Task AskInThread()
        {
            var chat = node.Process.Client.Chat(person.Key);
            var thread = await chat.SendAsync(new() { Thread = $"{Guid.NewGuid():n}", Text = "hello" });
            var answer = (await chat.WatchThreadAsync(thread.Id, after: 0).LastAsync()).Message;
            if (answer.State != ChatAnswerState.Done) Assert.Fail($"{answer.Failure} ({answer.State})");
        }

        async Task Consult(ConsultTask task) => await node.Process.Client.Chat(person.Key)
            .ConsultAsync(new() { Task = task, Prompt = "Where?", Language = "de", Lines = { new ConsultLine { Text = Secret } } })
            .LastAsync();

        async Task Translate()
        {
            // The fake's answer is no translation, but the call is made and paid for.
            var failure = await ReadFailure(() => Consult(ConsultTask.Translation));
            if (!failure.StartsWith("MODEL_FAILED", StringComparison.Ordinal)) Assert.Fail(failure);
        }

        async Task Batch()
        {
            var batch = await node.Ai.SubmitBatchAsync(new() { Model = Model, Prompts = { "hello" } });
            await Eventually.Async(async () => (await node.Ai.GetBatchAsync(new() { Id = batch.Id })).HasEnded);
        }

        async Task Sample()
        {
            var session = client with { Url = new Uri(node.Process.Http, "mcp") };
            var result = (await session.Send("tools/call", new { name = "summarize" })).Result;
            if ((bool?)result["isError"] == true) Assert.Fail($"{result["content"]![0]!["text"]}");
        }
    }

    private async Task AssertAudited()
    {
        List<DecisionLogEntry> log = [];
        while (log is not [.., { Sequence: 1 }])
        {
            log.AddRange((await Agents.ReadDecisionLogAsync(new() { Before = log.LastOrDefault()?.Sequence ?? 0 })).Entries);
        }

        var costs = log.FindAll(entry => entry.CostMicros > 0);
        Assert.Equal(
            ["agent", "ask", "batch", "chat", "consultation", "sampling", "summary", "translation"],
            costs.Select(entry => entry.Purpose).Distinct().Order());
        Assert.All(costs, entry => Assert.NotEmpty(entry.By + entry.Agent));

        var audit = await Agents.AuditAgentsAsync(new());
        var total = (await node.TotalAsync("")).CostMicros;
        Assert.True(audit.Passed, $"{audit}");
        Assert.StartsWith($"keys report: ${total / 1_000_000m:0.00####};", audit.Checks[^1].Summary, StringComparison.Ordinal);
    }

    private void AssertNoFileHasTheSecret() => Assert.DoesNotContain(
        Directory.GetFiles(node.Files.Data, "*", SearchOption.AllDirectories).Where(file => new FileInfo(file).Length > 0),
        file => File.ReadAllBytes(file).AsSpan().IndexOf("zorblat"u8) >= 0);
}
