using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Dialects;
using Vivim.Faults.Providers;
using Vivim.Tests.Agents.Ai.Calls;

namespace Vivim.Tests.Gateway.Ai;

/// <summary>What the ledger and the breakers make of the answers that providers are known to give.</summary>
[Collection(AiCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class ProviderBehaviorTests(AiNode node)
{
    private const string Overloaded = """{"type":"error","error":{"type":"overloaded_error","message":"Overloaded"}}""";
    private const string Blocked =
        """{"promptFeedback":{"blockReason":"SAFETY"},"usageMetadata":{"promptTokenCount":10}}""";

    [Fact]
    public async Task Every_finish_reason_in_the_providers_libraries_has_a_meaning()
    {
        Need.NodeJs();
        var listed = await Interop.RunAsync("ai.mjs", "finishes");
        foreach (var (provider, known) in new[]
        {
            ("anthropic", ClaudeDecoder.Finishes), ("google", GeminiDecoder.Finishes), ("mistral", ChatDecoder.Finishes),
        })
        {
            var reasons = listed.GetProperty(provider).EnumerateArray().Select(reason => $"{reason}").ToList();
            Assert.True(reasons.Count >= 5, provider);
            Assert.Empty(reasons.Except(known.Keys));
        }
    }

    [Fact]
    public async Task A_translation_equals_what_Googles_and_Mistrals_libraries_send()
    {
        Need.NodeJs();
        var theirs = JsonNode.Parse((await Interop.RunAsync("ai.mjs", "requests")).GetRawText())!;
        const string request = """
            "max_tokens":20,"temperature":0.5,"seed":7,"stop":["END"],"reasoning_effort":"high","tool_choice":"required",
            "tools":[{"type":"function","function":{"name":"weather","description":"The weather","parameters":{"type":"object"}}}],
            "response_format":{"type":"json_schema","json_schema":{"name":"a","schema":{"type":"object"}}},
            "messages":[{"role":"system","content":"Be brief."},
              {"role":"user","content":[{"type":"text","text":"look"},{"type":"image_url","image_url":{"url":"data:image/png;base64,AAAA"}}]},
              {"role":"assistant","tool_calls":[{"id":"call12345","function":{"name":"weather","arguments":"{}"}}]},
              {"role":"tool","tool_call_id":"call12345","content":"rain"}]
            """;
        TestExchange.AssertJson(
            theirs["google"]!.ToJsonString(), TestExchange.Chat("google/gemini-2.5-flash", request).Sent);
        TestExchange.AssertJson(theirs["mistral"]!.ToJsonString(), TestExchange.Chat("mistral", request).Sent);
    }

    [Fact]
    public async Task The_default_tier_is_pinned_and_an_answer_from_a_dearer_one_locks_the_key()
    {
        var (key, secret) = await ScriptAsync("openai", new ScriptedAnswer("""
            {"service_tier":"priority","choices":[{"message":{"content":"hi"}}],"usage":{"prompt_tokens":8,"completion_tokens":5}}
            """));

        Assert.Equal(200, (await node.ChatAsync(secret)).Status);

        Assert.Equal("default", (string?)node.AccountOf(key).LastRequest!["service_tier"]);
        Assert.Equal("InDoubt SERVICE_TIER_UNPRICED", await DescribeLogAsync(key));
        Assert.Equal("api_key_locked", (await node.ChatAsync(secret)).Error);
    }

    [Theory]
    [InlineData("anthropic", """{"type":"message_start","message":{"usage":{"input_tokens":9,"output_tokens":1}}}""",
        Overloaded)]
    [InlineData("openai", """{"choices":[{"delta":{"role":"assistant","content":""}}]}""",
        """{"error":{"type":"server_error"}}""")]
    [InlineData("mistral", """{"choices":[{"delta":{"role":"assistant","content":""}}]}""",
        """{"object":"error","message":"no"}""")]
    [InlineData("google", "{}", """{"error":{"code":503,"status":"UNAVAILABLE"}}""")]
    public async Task An_error_event_before_any_output_costs_nothing_and_is_retried(
        string provider, string start, string error)
    {
        var (key, secret) = await ScriptAsync(provider, ScriptedAnswer.Events(start, error));

        var reply = await node.ChatAsync(secret, stream: true);

        Assert.Equal((null, $"{key}: PROVIDER_UNAVAILABLE"), (reply.Error, reply.Headers["vivim-fallback"]));
        Assert.Equal("Failed PROVIDER_UNAVAILABLE, Done ", await DescribeLogAsync(key));
    }

    [Fact]
    public async Task An_error_event_after_output_leaves_the_call_in_doubt_and_ends_a_response_with_a_typed_event()
    {
        var (key, secret) = await ScriptAsync("anthropic", ScriptedAnswer.Events(
            """{"type":"content_block_start","content_block":{"type":"text","text":"half"}}""", Overloaded));

        var reply = await node.PostAsync(secret, """{"input":"hi","stream":true}""", "responses");

        var last =
            JsonNode.Parse(reply.Body[reply.Body.LastIndexOf("data: ", StringComparison.Ordinal)..]["data: ".Length..])!;
        Assert.Equal("error 4 provider_broke_off", $"{last["type"]} {last["sequence_number"]} {last["code"]}");
        Assert.Contains("Overloaded", (string?)last["message"], StringComparison.Ordinal);
        Assert.Equal("InDoubt PROVIDER_BROKE_OFF", await DescribeLogAsync(key));
    }

    [Fact]
    public async Task A_blocked_prompt_and_a_malformed_call_settle_at_their_usage()
    {
        var (key, secret) = await ScriptAsync("google", ScriptedAnswer.Events(Blocked), new ScriptedAnswer("""
            {"candidates":[{"finishReason":"MALFORMED_FUNCTION_CALL"}],"usageMetadata":{"promptTokenCount":10}}
            """));

        Assert.Contains("content_filter", (await node.ChatAsync(secret, stream: true)).Body, StringComparison.Ordinal);
        var failed = await node.ChatAsync(secret);

        Assert.Equal((502, "model_failed"), (failed.Status, failed.Error));
        Assert.Contains("MALFORMED_FUNCTION_CALL", failed.Body, StringComparison.Ordinal);
        Assert.Equal((6, 0), ((await node.TotalAsync(key)).CostMicros, (await node.TotalAsync(key)).ReservedMicros));
    }

    [Theory]
    [InlineData(500, """{"error":{"message":"The prompt has crashed the model."}}""")]
    [InlineData(429, """{"error":{"details":[{"retryDelay":"30s"}]}}""")]
    [InlineData(200, """{"half":""")]
    public async Task One_callers_failures_open_no_breaker_for_another(int status, string body)
    {
        var (key, secret) = await ScriptAsync("google", [.. Enumerable.Repeat(new ScriptedAnswer(body, status), 6)]);
        for (var i = 0; i < 6; i++) Assert.NotNull((await node.ChatAsync(secret)).Error);
        node.AccountOf(key).Script.Clear();

        Assert.NotNull((await node.ChatAsync(secret)).Error);
        Assert.Null((await node.ChatAsync((await node.CreateAsync([key])).Secret)).Error);
    }

    [Fact]
    public async Task Overload_opens_the_models_breaker_for_everybody()
    {
        var (key, secret) = await ScriptAsync(
            "anthropic", [.. Enumerable.Repeat(new ScriptedAnswer(Overloaded, 529), 9)]);
        for (var i = 0; i < 3; i++) await node.ChatAsync(secret);

        Assert.Equal("provider_unavailable", (await node.ChatAsync((await node.CreateAsync([key])).Secret)).Error);
        Assert.Equal(5, node.AccountOf(key).Requests);
        node.AccountOf(key).Script.Clear();
        Assert.Null((await node.ChatAsync(secret, "claude-sonnet-4-5")).Error);
    }

    [Fact]
    public async Task No_credit_is_not_retried_and_keeps_the_providers_message()
    {
        var (key, secret) = await ScriptAsync(
            "openai", new ScriptedAnswer(
                """{"error":{"message":"No quota is left.","code":"insufficient_quota"}}""", 429));

        var reply = await node.ChatAsync(secret);

        Assert.Equal(
            (429, "provider_out_of_credit", "false"), (reply.Status, reply.Error, reply.Headers["x-should-retry"]));
        Assert.Contains("No quota is left.", reply.Body, StringComparison.Ordinal);
        Assert.Equal("Failed PROVIDER_OUT_OF_CREDIT", await DescribeLogAsync(key));
    }

    [Fact]
    public async Task A_route_that_has_no_place_for_a_field_is_passed_over_without_a_request()
    {
        var (claude, openAi) = (await node.AddAsync("anthropic"), await node.AddAsync("openai"));
        var (_, secret) = await node.CreateAsync([claude, openAi]);

        var seeded = await node.PostAsync(secret, $$"""{"seed":7,{{TestExchange.Hello}}}""");
        var tagged = await node.PostAsync(secret, $$"""{"metadata":{"a":"b"},{{TestExchange.Hello}}}""");

        Assert.Equal(
            (openAi, $"{claude}: INVALID_ARGUMENT"), (seeded.Headers["vivim-key"], seeded.Headers["vivim-fallback"]));
        Assert.Equal((claude, "metadata"), (tagged.Headers["vivim-key"], tagged.Headers["vivim-ignored"]));
        Assert.Equal(1, node.AccountOf(claude).Requests);
    }

    [Fact]
    public async Task A_stream_is_kept_alive_while_the_model_is_silent()
    {
        var (_, secret) = await ScriptAsync(
            "google", ScriptedAnswer.Events(Blocked) with { Silence = TimeSpan.FromSeconds(16) });

        var reply = await node.ChatAsync(secret, stream: true);

        Assert.StartsWith(": keep-alive\n\ndata: ", reply.Body, StringComparison.Ordinal);
        Assert.EndsWith("data: [DONE]\n\n", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_assistant_answers_Geminis_parallel_calls_under_their_names_and_with_their_signature()
    {
        var (key, _) = await ScriptAsync("google", new ScriptedAnswer("""
            {"usageMetadata":{"promptTokenCount":10},"candidates":[{"finishReason":"STOP","content":{"parts":[
              {"functionCall":{"name":"current_time"},"thoughtSignature":"c2ln"},{"functionCall":{"name":"chain_status"}}]}}]}
            """));

        await node.Ai.AskAsync(
            new() { Question = "When?", Model = $"google/{key}", Tools = { "current_time", "chain_status" } });

        var contents = node.AccountOf(key).LastRequest!["contents"]!.AsArray();
        Assert.Equal("c2ln", (string?)contents[^2]!["parts"]![0]!["thoughtSignature"]);
        Assert.Equal(["current_time", "chain_status"], contents[^1]!["parts"]!.AsArray().Select(part => $"{part!["functionResponse"]!["name"]}"));
    }

    [Theory]
    [InlineData("openai", """{"status":"failed","errors":{"data":[{"code":"token_limit_exceeded","message":"Too many."}]}}""",
        "")]
    [InlineData("openai", """{"status":"completed","error_file_id":"e"}""",
        """ "response":{"body":{"error":{"message":"Too many."}}} """)]
    [InlineData("anthropic", """{"processing_status":"ended"}""",
        """ "result":{"type":"errored","error":{"error":{"message":"Too many."}}} """)]
    public async Task A_failed_batch_gives_the_providers_reason(string provider, string batch, string result)
    {
        var model = provider == "openai" ? "gpt-4.1" : "claude-opus-4-5";
        var key = await node.AddAsync(provider, own => own.Permissions.Models.Add(model));
        var id = (await node.Ai.SubmitBatchAsync(new() { Model = model, Prompts = { "hello" } })).Id;
        node.AccountOf(key).Script.Enqueue(new(batch));
        node.AccountOf(key).Script.Enqueue(new($$"""{"custom_id":"{{id["batch-".Length..]}}",{{result}}}"""));

        Assert.Contains("Too many.", await node.RunAsync("ai", "batch", "show", id), StringComparison.Ordinal);
        Assert.Equal("Failed NOT_ANSWERED_IN_BATCH", await DescribeLogAsync(key));
        await node.Keys.RevokeApiKeyAsync(new() { Name = key, Reason = "the next batch needs another key" });
    }

    /// <summary>Adds a provider key that gives these answers first. It also serves a model of its own name.</summary>
    private async Task<(string Key, string Secret)> ScriptAsync(string provider, params ScriptedAnswer[] answers)
    {
        var key = await node.AddAsync(provider, own =>
        {
            if (provider != "google") return;
            own.Permissions.Models.AddRange(["gemini-2.5-flash", own.Name]);
            own.Permissions.AllowsUnpricedModels = true;
        });
        foreach (var answer in answers) node.AccountOf(key).Script.Enqueue(answer);
        return (key, (await node.CreateAsync([key])).Secret);
    }

    private async Task<string> DescribeLogAsync(string key) =>
        string.Join(", ", (await node.LogAsync(key)).Reverse().Select(call => $"{call.Phase} {call.Reason}"));
}
