using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Providers;
using static Vivim.Tests.Agents.Ai.Calls.TestExchange;

namespace Vivim.Tests.Agents.Ai.Calls;

public sealed class PassThroughTests
{
    private const string Usage = """ "usage":{"prompt_tokens":10,"completion_tokens":5} """;

    [Theory]
    [InlineData("openai", """ "max_completion_tokens":20,"service_tier":"default" """)]
    [InlineData("local", """ "max_tokens":20,"service_tier":"auto" """)]
    public void A_chat_request_changes_only_in_model_limit_tier_and_usage(string provider, string changed)
    {
        const string kept = """
            "messages":[{"role":"developer","name":"ann","content":"é \u00e9"},
              {"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image\/png;base64,AA\u002B=","detail":"low"}}]},
              {"role":"assistant","content":null,"tool_calls":[{"id":"c","type":"function","function":{"name":"f","arguments":"{\"a"}}]}],
            "response_format":{"type":"json_schema","json_schema":{"name":"a","schema":{"properties":{"n":{"maximum":5.0}}}}},
            "verbosity":"low","reasoning_effort":"xhigh","logit_bias":{},"modalities":["text"],"user":"u","store":true,
            "metadata":{"a":"b"},"prompt_cache_key":"k","chat_template_kwargs":{"x":1},"seed":9007199254740993,"stream":true
            """;

        var sent = Chat(provider, $$""" "model":"auto","max_tokens":20,"service_tier":"auto",{{kept}} """);

        AssertJson($$"""{"model":"m","stream_options":{"include_usage":true},{{changed}},{{kept}}}""", sent.Sent);
        Assert.Contains("""data:image\/png;base64,AA\u002B=""", sent.SentText, StringComparison.Ordinal);
        Assert.Equal("", sent.Ignored);
    }

    [Fact]
    public void A_response_request_changes_only_in_model_limit_and_tier()
    {
        const string kept = """
            "input":[{"role":"user","content":"hi"},{"type":"reasoning","id":"rs_1","summary":[],"encrypted_content":"x"}],
            "include":["reasoning.encrypted_content"],"store":false,"tools":[],"text":{"verbosity":"low"}
            """;
        var sent = Response("openai/gpt-5", kept).Sent;
        AssertJson($$"""{"model":"gpt-5","max_output_tokens":18432,"service_tier":"default",{{kept}}}""", sent);
    }

    [Theory]
    [InlineData("""  "service_tier":"priority" """, "service_tier priority")]
    [InlineData("""  "web_search_options":{} """, "web_search_options")]
    [InlineData("""  "modalities":["text","audio"] """, "modalities")]
    [InlineData("""  "prediction":{"type":"content","content":"a"} """, "prediction")]
    [InlineData("""  "n_predict":-1 """, "n_predict")]
    [InlineData("""  "background":true """, "background")]
    [InlineData("""  "conversation":"conv_1" """, "conversation")]
    [InlineData("""  "prompt":{"id":"p"} """, "prompt")]
    [InlineData("""  "reasoning":{"mode":"pro"} """, "reasoning.mode")]
    [InlineData("""  "tools":[{"type":"web_search"}] """, "tools[0].type web_search")]
    [InlineData("""  "tools":[{"type":"namespace","tools":[{"type":"mcp"}]}] """, "tools[0].tools[0].type mcp")]
    public void What_could_add_unbounded_cost_is_refused_by_name(string field, string named)
    {
        AssertRefused(named, () => Chat("openai", $"{Hello},{field}"));
        AssertRefused(named, () => Response("openai", $""" "input":"hi",{field} """));
    }

    [Theory]
    [InlineData("""{"role":"user","content":[{"type":"input_file","file_id":"f"}]}""", "input[0].content[0].type input_file")]
    [InlineData("""{"role":"user","content":[{"type":"input_image","file_id":"f"}]}""", "input[0].content[0].file_id")]
    [InlineData("""{"role":"user","content":[{"type":"input_image","image_url":"file:///etc/passwd"}]}""",
        "image_url must begin")]
    [InlineData("""{"type":"function_call_output","call_id":"c","output":[{"type":"input_file"}]}""",
        "input[0].output[0].type")]
    [InlineData("""{"type":"additional_tools","tools":[]}""", "input[0].type additional_tools")]
    [InlineData("""{"role":"user","content":7}""", "input[0].content must be")]
    [InlineData("""{"role":"user","role":"system"}""", "not valid JSON")]
    public void An_item_that_cannot_be_measured_is_refused_by_its_path(string item, string named) =>
        AssertRefused(named, () => Response("openai", $""" "input":[{item}] """));

    [Fact]
    public void The_worst_case_covers_every_choice_and_every_field()
    {
        var plain = Chat("openai", $""" {Hello},"max_tokens":20 """).Prepared.Size;
        var large = Chat("openai", $$""" {{Hello}},"max_tokens":20,"n":3,"documents":["{{new string('a', 5_000)}}"] """)
            .Prepared.Size;

        Assert.Equal((20, 60), (plain.OutputTokens, large.OutputTokens));
        Assert.InRange(large.InputTokens - plain.InputTokens, 5_000, 5_100);
    }

    [Theory]
    [InlineData("openai/gpt-4o-mini", "", 2_048)]
    [InlineData("openai/gpt-5", "", 18_432)]
    [InlineData("anthropic/claude-haiku-4-5", """ ,"reasoning_effort":"low" """, 18_432)]
    [InlineData("anthropic/claude-haiku-4-5", """ ,"thinking":{"type":"enabled","budget_tokens":32000} """, 34_048)]
    public void A_call_without_a_limit_has_room_to_reason(string target, string more, long limit) =>
        Assert.Equal(limit, Chat(target, Hello + more).Prepared.Size.OutputTokens);

    [Fact]
    public void A_whole_answer_returns_byte_for_byte()
    {
        const string answer = $$$"""
            {"id":"x", "choices":[{"message":{"reasoning_content":"hm","tool_calls":[{"function":{"arguments":"{\"a"}}]}}],{{{Usage}}}}
            """;
        var exchange = Chat("local");

        Assert.Empty(exchange.Read(answer));
        Assert.Equal([answer], exchange.End());
        Assert.Equal(5, exchange.Progress.Usage!.OutputTokens);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_stream_holds_back_its_start_until_there_is_output_and_its_end_until_the_cost_is_known(bool wantsUsage)
    {
        const string role = """{"choices":[{"delta":{"role":"assistant","content":"","refusal":null}}]}""";
        const string text = """{"choices":[{"delta":{"content":"hi"}}],"obfuscation":"x"}""";
        const string finish = """{"choices":[{"delta":{},"finish_reason":"stop"}]}""";
        const string usage = $$"""{"choices":[],{{Usage}}}""";
        var exchange = Chat("openai", $$""" {{Hello}},"stream":true,"stream_options":{"include_usage":{{(wantsUsage ? "true" : "false")}}} """);

        Assert.Empty(exchange.Read(role));
        Assert.False(exchange.Progress.HasOutput);
        Assert.Equal([role, text], exchange.Read(text, finish, usage, "[DONE]"));

        string[] last = wantsUsage ? [finish, usage] : [finish];
        Assert.Equal(
            [.. last.Select(chunk => chunk[..^1] + ""","vivim":{"cost_micros":1}}"""), "[DONE]"], exchange.End());
        Assert.Equal(10, exchange.Progress.Usage!.InputTokens);
    }

    [Fact]
    public void A_responses_last_event_gains_only_the_cost()
    {
        const string response = """{"output":[{"text":"\ud83d \\ud83d"}],"a":1,"a":2""";
        var exchange = Response("openai", """ "input":"hi","stream":true """);

        Assert.Empty(exchange.Read($$"""{"type":"response.completed","response":{{response}}},"sequence_number":1}"""));

        Assert.Equal(
            [$$$"""{"type":"response.completed","response":{{{response}}},"vivim":{"cost_micros":1}},"sequence_number":1}"""], exchange.End());
    }

    [Fact]
    public void A_failed_response_is_an_error_that_keeps_its_usage()
    {
        var exchange = Response("openai", """ "input":"hi","stream":true """);
        Assert.Empty(exchange.Read("""{"type":"response.created","response":{"error":null}}"""));

        var failed = Assert.Throws<ProviderErrorException>(() => exchange.Read("""
            {"type":"response.failed","response":{"error":{"code":"server_error","message":"oops"},"usage":{"input_tokens":8}}}
            """));

        Assert.Equal(("oops", 8), (failed.Error.Message, exchange.Progress.Usage!.InputTokens));
    }

    [Fact]
    public void Embeddings_take_2048_inputs_and_tokens_and_each_providers_name_for_the_dimensions()
    {
        var texts = string.Join(',', Enumerable.Repeat("\"a\"", 2_048));
        Assert.Equal(2_048, Embed("openai", $""" "input":[{texts}] """).Sent["input"]!.AsArray().Count);
        AssertRefused("1 to 2048", () => Embed("openai", $""" "input":[{texts},"a"] """));
        Assert.Equal(19, Embed("openai", """ "input":[[15339,1917],[1]] """).Prepared.Size.InputTokens);
        Assert.Equal(10, Embed("local", """ "input":[15339,1917] """).Prepared.Size.InputTokens);
        AssertRefused("input as tokens", () => Embed("mistral", """ "input":[[1]] """));
        AssertJson("""{"model":"m","input":"a","output_dimension":256}""", Embed("mistral", """ "input":"a","dimensions":256 """).Sent);

        var exchange = Embed("openai", """ "input":"a" """);
        const string answer = """{"data":[{"embedding":[0.5]}],"usage":{"prompt_tokens":3,"total_tokens":3}}""";
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(answer), exchange.Answer(answer)));
        Assert.Equal((3, 0), (exchange.Progress.Usage!.InputTokens, exchange.Progress.Usage.OutputTokens));
    }
}
