using System.Diagnostics;
using System.Net;
using System.Text;
using Google.Protobuf;
using OpenTelemetry.Trace;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents;
using Vivim.Tests.Gateway.Telemetry.Otlp;

namespace Vivim.Tests.Gateway.Telemetry;

/// <summary>The work of an agent on a real node, as a receiver of OTLP sees it.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class AgentTraceTests : IAsyncLifetime
{
    /// <summary>Every text that a person, an operator or the model writes has this word.</summary>
    private const string Mark = "quokka";

    private readonly NodeFiles files = new();
    private readonly SigningKey ada = SigningKey.Generate();
    private OtlpReceiver receiver = null!;
    private OutsideWorld world = null!;
    private NodeStart start = null!;
    private NodeProcess node = null!;
    private SigningKey key = null!;

    private AgentOperator Agents => node.Client.OperateAgents(key);

    public async ValueTask InitializeAsync()
    {
        receiver = await OtlpReceiver.StartAsync();
        world = await OutsideWorld.StartAsync();
        start = TracesAcrossNodes.Traced(new NodeStart(files) { Settings = "genesis.block-interval = 250ms" }, receiver);
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        await world.DisposeAsync();
        await receiver.DisposeAsync();
        key.Dispose();
        ada.Dispose();
        files.Dispose();
    }

    [Fact]
    public async Task One_trace_leads_from_a_mention_over_a_restart_to_the_commit_of_the_reply_and_holds_no_text()
    {
        world.Model = request => request.Results.Count switch
        {
            0 => $$"""read_thread {"post":"{{request.Event["post"]}}"}""",
            1 => $$"""read_thread {"post":"{{Mark}}"}""",
            2 => ModelRequest.Propose("create_post", new { text = $"a {Mark} back", reply_to = $"{request.Event["post"]}" }),
            _ => null,
        };
        var desk = await StartAgent("tools=read_thread,create_post", "wakes-on=mention");

        var mention = await Mention(desk);
        var reply = (await Agents.AwaitDecisions("desk", 1))[0];
        await AwaitTrace(mention[..32], "invoke_agent desk");
        await node.KillAsync();
        await node.DisposeAsync();
        node = await NodeProcess.StartAsync(start);
        await Agents.Approve(reply);
        await AwaitTrace(mention[..32], "block commit");
        var trace = await AwaitTrace(mention[..32], "invoke_agent desk", count: 2);

        var model = $"{world.Prompts.First()["model"]}";
        Assert.Equal(
            $"""
            event wait
              invoke_agent desk
                chat {model}
                execute_tool read_thread
                chat {model}
                execute_tool read_thread: INVALID_ARGUMENT
                chat {model}
            decision run
              execute_tool create_post
                pool admit
                  block include
                    block commit
            invoke_agent desk
              chat {model}
            """,
            Outline(trace));
        Assert.Equal(mention, Read(First("event wait"), "vivim.transaction"));
        Assert.Equal("invoke_agent desk", Read(First("invoke_agent"), "gen_ai.operation.name", "gen_ai.agent.name"));
        Assert.Equal(Span.Types.SpanKind.Client, First("chat").Kind);
        Assert.Equal(
            $"chat openai {model}",
            Read(First("chat"), "gen_ai.operation.name", "gen_ai.provider.name", "gen_ai.request.model"));
        Assert.Equal("100 10", Read(First("chat"), "gen_ai.usage.input_tokens", "gen_ai.usage.output_tokens"));
        Assert.Equal("execute_tool read_thread", Read(First("execute_tool"), "gen_ai.operation.name", "gen_ai.tool.name"));
        Assert.Equal($"{reply.Id}", Read(First("decision run"), "vivim.decision"));
        var done = await Agents.Await(reply.Id, DecisionState.Done);
        Assert.Contains(Read(First("block commit"), "vivim.transaction"), done.Result, StringComparison.Ordinal);
        AssertNoText();

        Span First(string name) => trace.First(span => span.Name.StartsWith(name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_failure_is_named_without_its_message()
    {
        world.Outage = HttpStatusCode.Unauthorized;
        var mention = await Mention(await StartAgent("wakes-on=mention"));

        var trace = await AwaitTrace(mention[..32], "invoke_agent desk");

        Assert.Matches(
            "^event wait\n  invoke_agent desk: OUTAGE\n    chat [^ ]+: PROVIDER_REFUSED_KEY(\n|$)", Outline(trace));
        AssertNoText();
    }

    [Fact]
    public async Task Each_step_of_a_repeating_task_has_a_trace_of_its_own()
    {
        world.Model = _ => ModelRequest.Propose("create_post", new { text = $"{Mark} {Guid.NewGuid():n}" });
        await StartAgent("tools=create_post", "level=autonomous", "interval=1s", "max-steps=1");

        var runs = await Eventually.ValueAsync(
            () => Task.FromResult(receiver.Spans.Where(span => span.Name == "execute_tool create_post").ToList()),
            spans => spans.Count >= 3,
            spans => $"{spans.Count} runs");

        foreach (var run in runs.Take(3))
        {
            var trace = await AwaitTrace(Hex(run.TraceId), "decision run");
            Assert.Equal(
                ["invoke_agent desk", "decision run"],
                trace.Where(span => span.ParentSpanId.IsEmpty).Select(span => span.Name));
        }

        AssertNoText();
    }

    [Fact]
    public async Task A_task_is_traced_whole_or_not_at_all()
    {
        start = start with { Settings = $"{start.Settings}\ntelemetry.trace-one-in = 2" };
        world.Model = request => request.Results.Count == 0 ? "current_time {}" : null;
        var desk = await StartAgent("tools=current_time", "wakes-on=mention");

        // Spans leave in order, so the last trace shows that none of the others is still to come.
        List<string> traces = [];
        while (traces.Count(id => !IsSampled(id)) < 2 || !IsSampled(traces[^1]))
        {
            traces.Add((await Mention(desk))[..32]);
            await Agents.AwaitDecisions("desk", traces.Count);
        }

        await AwaitTrace(traces[^1], "invoke_agent desk");
        var operations = receiver.Spans.Where(span => span.Attributes.Any(one => one.Key == "gen_ai.operation.name"));
        Assert.Equal(
            traces.Where(IsSampled).Select(id => KeyValuePair.Create(id, 4)),
            operations.CountBy(span => Hex(span.TraceId)));

        static bool IsSampled(string id) => new TraceIdRatioBasedSampler(0.5)
            .ShouldSample(new(default, ActivityTraceId.CreateFromString(id), "", ActivityKind.Internal))
            .Decision == SamplingDecision.RecordAndSample;
    }

    private static string Hex(ByteString bytes) => Convert.ToHexStringLower(bytes.Span);

    /// <summary>Returns the values of some attributes, separated by spaces.</summary>
    private static string Read(Span span, params string[] keys) => string.Join(' ', keys
        .Select(name => Assert.Single(span.Attributes, attribute => attribute.Key == name).Value)
        .Select(value => value.HasIntValue ? $"{value.IntValue}" : value.StringValue));

    /// <summary>Writes each span on a line below its parent, with its error if it has one.</summary>
    private static string Outline(List<Span> trace)
    {
        return string.Join('\n', List(ByteString.Empty, ""));

        IEnumerable<string> List(ByteString parent, string indent) => trace
            .Where(span => span.ParentSpanId == parent)
            .SelectMany(span => List(span.SpanId, $"{indent}  ").Prepend($"{indent}{Describe(span)}"));

        static string Describe(Span span) =>
            span.Status?.Code == SpanStatus.Types.Code.Error ? $"{span.Name}: {Read(span, "error.type")}" : span.Name;
    }

    private async Task<Did> StartAgent(params string[] settings)
    {
        node = await NodeProcess.StartAsync(start);
        key = SigningKey.ReadFrom(Path.Combine(files.Data, "keys", "operator.key"));
        await node.Client.OperateApiKeys(key).CreateApiKeyAsync(world.ProviderKey);
        await node.Client.As(ada).RegisterAsync();
        await Agents.Define("desk", [$"instructions=Talk of the {Mark}.", .. settings]);
        return Did.Parse((await Agents.StartAgentAsync(new() { Name = "desk" })).Did);
    }

    /// <returns>The post's id.</returns>
    private async Task<string> Mention(Did agent) =>
        (await node.Client.As(ada).PostAsync(new($"a {Mark} for you"), [agent])).TransactionId;

    /// <summary>Waits until a trace has a number of spans with a name, and returns all of its spans in their order.</summary>
    private Task<List<Span>> AwaitTrace(string id, string name, int count = 1) => Eventually.ValueAsync(
        () => Task.FromResult(
            receiver.Spans.Where(span => Hex(span.TraceId) == id).OrderBy(span => span.EndTimeUnixNano).ToList()),
        trace => trace.Count(span => span.Name == name) >= count,
        trace => $"the trace has only: {string.Join(", ", trace.Select(span => span.Name))}");

    /// <summary>Searches the exported bytes, which include the fields that the receiver does not know.</summary>
    private void AssertNoText()
    {
        Assert.Contains(world.Prompts, prompt => $"{prompt}".Contains(Mark, StringComparison.Ordinal));
        Assert.All(receiver.Spans, span => Assert.Empty(span.Status?.Message ?? ""));
        Assert.All(receiver.Resources, resource =>
            Assert.DoesNotContain(Mark, Encoding.Latin1.GetString(resource.ToByteArray()), StringComparison.Ordinal));
    }
}
