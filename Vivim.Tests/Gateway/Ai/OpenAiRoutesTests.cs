using System.Net.Http.Json;
using Microsoft.SemanticKernel;
using Microsoft.SemanticKernel.Connectors.OpenAI;
using Vivim.Faults.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Ai;

[Collection(AiCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class OpenAiRoutesTests(AiNode node)
{
    [Fact]
    public async Task The_official_npm_client_chats_streams_calls_tools_and_sees_errors()
    {
        Need.NodeJs();
        var (key, stalling) = (await node.AddAsync("openai"), await node.AddAsync("local"));
        node.AccountOf(stalling).Faults.Enqueue(ProviderFault.Stall);
        var (_, secret) = await node.CreateAsync(
            [key, stalling], app => app.Allowances.Add(new V1.Allowance { Meter = V1.ApiKeyMeter.MicrosPerDay, Limit = 1_000_000 }));

        var seen = await Interop.RunAsync("ai.mjs", "openai", $"{node.Process.Http}v1", secret);

        string[] expected =
        [
            "chat = one two three, 12 tokens",
            "headers = openai 5",
            "stream = one two three, 12 tokens",
            "tools = Oslo: one two three",
            "streamed tools = Oslo: one two three",
            "response = one two three",
            "streamed response = one two three",
            "response with tools = weather {\"city\":\"Oslo\"}: one two three",
            "embeddings = 0.5 0.25",
            "models = gpt-4o gpt-4o-mini",
            "model = gpt-4o-mini-2024-07-18 of openai, local/stalling of local",
            "no such model = NotFoundError 404 model_unknown",
            "photo = one two three",
            "too large = APIError 413 message_too_large",
            "wrong key = AuthenticationError 401 api_key_invalid",
            "wrong model = NotFoundError 404 model_unknown",
            "over budget = RateLimitError 429 budget_exceeded",
            "cancelled = after \"one\"",
        ];
        Assert.Equal(expected, seen.EnumerateObject().Select(call => $"{call.Name} = {call.Value}"));
        await Eventually.Async(async () => (await node.LogAsync(stalling)).Single().Phase == V1.AiCallPhase.InDoubt);
    }

    [Fact]
    public async Task Real_clients_get_embeddings_from_the_embedded_model_with_their_defaults()
    {
        Need.NodeJs();
        var (_, secret) = await node.CreateAsync([]);

        var seen = await Interop.RunAsync("ai.mjs", "embeddings", $"{node.Process.Http}v1", secret);

        string[] expected =
        [
            "openai = 384 numbers, 0.0654 0.0423, 10 tokens",
            "float = 0.0654",
            "tokens = 0.0654",
            "langchain = Peanuts give me a rash.",
            "dimensions = 400 dimensions must be 384 for this model, or absent",
            "too long = 400 an input has 9000 tokens; the limit is 8192",
        ];
        Assert.Equal(expected, seen.EnumerateObject().Select(call => $"{call.Name} = {call.Value}"));
    }

    [Theory]
    [InlineData("openai", "gpt-5")]
    [InlineData("anthropic", "claude-haiku-4-5")]
    [InlineData("google", "gemini-2.5-flash")]
    [InlineData("mistral", "mistral-small-2506")]
    [InlineData("ollama", "llama")]
    [InlineData("local", "stalling")]
    public async Task Three_frameworks_hold_two_turns_with_tools_with_their_defaults(string provider, string model)
    {
        Need.NodeJs();
        var key = await node.AddAsync(provider);
        var (_, secret) = await node.CreateAsync([key]);

        var seen = (await Interop.RunAsync("ai-frameworks.mjs", $"{node.Process.Http}v1", secret, model)).EnumerateObject().ToList();

        const string expected = $"Oslo / {FakeAnswer.Text} / Oslo / {FakeAnswer.Text}";
        Assert.All(seen, one => Assert.True($"{one.Value}" == expected, $"{one.Name}: {one.Value}"));
        Assert.Equal(12, seen.Count);
        Assert.Equal(Enumerable.Repeat(V1.AiCallPhase.Done, 48), (await node.LogAsync(key)).Select(call => call.Phase));
    }

    [Fact]
    public async Task Semantic_Kernels_connector_chats_streams_calls_tools_and_sees_errors()
    {
        var (_, secret) = await node.CreateAsync([await node.AddAsync("anthropic")]);
        List<string> cities = [];
        var kernel = KernelOf(secret);
        kernel.Plugins.AddFromFunctions("town", [KernelFunctionFactory.CreateFromMethod((string city) => cities.Add(city), "weather")]);
        var withTools = new KernelArguments(new OpenAIPromptExecutionSettings { FunctionChoiceBehavior = FunctionChoiceBehavior.Auto() });

        Assert.Equal(FakeAnswer.Text, $"{await kernel.InvokePromptAsync("hello")}");
        Assert.Equal(FakeAnswer.Text, $"{await kernel.InvokePromptAsync("hello", withTools)}");
        Assert.Equal(FakeAnswer.Text, string.Concat(await kernel.InvokePromptStreamingAsync("hello", withTools).ToListAsync()));
        Assert.Equal(["Oslo", "Oslo"], cities);
        Assert.Contains("401", (await Assert.ThrowsAnyAsync<Exception>(() => KernelOf("stolen").InvokePromptAsync("hello"))).Message,
            StringComparison.Ordinal);

        Kernel KernelOf(string key) =>
            Kernel.CreateBuilder().AddOpenAIChatCompletion("claude-haiku-4-5", new Uri(node.Process.Http, "v1"), key).Build();
    }

    [Fact]
    public async Task A_client_that_stops_reading_loses_its_connection_and_its_call_is_settled()
    {
        var key = await node.AddAsync("openai");
        var (_, secret) = await node.CreateAsync([key]);
        node.AccountOf(key).Faults.Enqueue(ProviderFault.Talkative);
        const string body = """{"stream":true,"max_tokens":200000,"messages":[{"role":"user","content":"hello"}]}""";
        using var socket = await Limits.TestCallers.SocketAsync(node.Process.Http, null);

        await socket.SendAsync(System.Text.Encoding.ASCII.GetBytes(
            $"POST /v1/chat/completions HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {secret}\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}"));

        await Eventually.Async(async () => await node.LogAsync(key) is [{ Phase: V1.AiCallPhase.InDoubt, Reason: "CALL_CANCELLED" }]);
    }

    [Fact]
    public async Task A_chunked_request_is_read_whole()
    {
        var key = await node.AddAsync("openai");
        var (_, secret) = await node.CreateAsync([key]);
        var content = string.Join(' ', Enumerable.Repeat("word", 50_000));
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", secret) } };

        using var response = await http.PostAsJsonAsync(
            new Uri(
                node.Process.Http, "v1/chat/completions"), new { messages = new[] { new { role = "user", content } } });

        Assert.True(response.IsSuccessStatusCode && response.RequestMessage!.Headers.TransferEncodingChunked == true);
        Assert.Equal(content, (string?)node.AccountOf(key).LastRequest!["messages"]![0]!["content"]);
    }

    [Fact]
    public async Task Bad_input_gets_a_reason_and_never_reaches_the_provider()
    {
        var key = await node.AddAsync("anthropic");
        var (_, secret) = await node.CreateAsync([key]);
        const string hello = """ "messages":[{"role":"user","content":"hello"}] """;
        string[] bodies =
        [
            "", "[]", "{}", """{"messages":[]}""", """{"messages":[1]}""", """{"messages":[{"role":"user","content":"\ud800"}]}""",
            $$"""{"model":"gpt\u001b[2J",{{hello}}}""", $$"""{"model":"openai/../x",{{hello}}}""", $$"""{"n":9,{{hello}}}""",
            $$"""{"max_tokens":-1,{{hello}}}""", $$"""{"max_tokens":9e99,{{hello}}}""", $$"""{"tools":[{"type":"web_search"}],{{hello}}}""",
            $$"""{"stream":"yes",{{hello}}}""", $$"""{"tool_choice":{"name":"nosuch"},{{hello}}}""",
            $$"""{"tools":[{"name":"f","parameters":["\ud800"]}],{{hello}}}""",
            """{"messages":[{"type":"function_call","call_id":"a","name":"f","arguments":"{\"a\":\"\\ud800\"}"}]}""",
            $$"""{"metadata":{{new string('[', 50_000)}}""",
        ];
        foreach (var body in bodies) Assert.Equal((body, "invalid_argument"), (body, (await node.PostAsync(secret, body)).Error));
        Assert.Equal("message_too_large", (await node.ChatAsync(secret, content: new string('a', 33 << 20))).Error);
        Assert.Equal("model_unknown", (await node.ChatAsync(secret, "nosuch")).Error);
        var (_, other) = await node.CreateAsync([key]);
        foreach (var stolen in (string[])["", "vk-", secret[..^48] + other[^48..], $"vk-{key}-{other[^48..]}", AiNode.SecretOf(key)])
            Assert.Equal("api_key_invalid", (await node.ChatAsync(stolen)).Error);
        Assert.Equal(0, node.AccountOf(key).Requests);
    }
}
