using System.Text.Json.Nodes;
using static Vivim.Tests.Agents.Ai.Calls.TestExchange;

namespace Vivim.Tests.Agents.Ai.Dialects;

/// <summary>What holds for every provider that needs a translation.</summary>
public sealed class TranslationTests
{
    public static TheoryData<string> Translated => ["anthropic", "google", "mistral", "ollama"];

    [Theory]
    [MemberData(nameof(Translated))]
    public void Each_field_arrives_or_is_refused_by_name(string provider)
    {
        (string Name, string Value)[] fields =
        [
            ("temperature", "0.123"), ("top_p", "0.456"), ("seed", "4711"), ("presence_penalty", "0.789"), ("stop", "\"HALT\""),
            ("frequency_penalty", "0.321"), ("top_k", "4712"), ("logit_bias", """{"4713":1}"""), ("verbosity", "\"low\""),
            ("logprobs", "true"), ("n", "2"), ("made_up", "4714"), ("tool_choice", "\"required\""),
            ("tool_choice", "\"none\""), ("reasoning_effort", "\"high\""), ("response_format", """{"type":"json_object"}"""),
        ];
        var plain = Chat(provider, $""" {Hello},{Weather},"max_tokens":4000 """).SentText;
        foreach (var (name, value) in fields)
        {
            var request = $""" {Hello},{Weather},"max_tokens":4000,"{name}":{value} """;
            if (Record.Exception(() => Chat(provider, request)) is not null)
                AssertRefused(name, () => Chat(provider, request));
            else Assert.True(plain != Chat(provider, request).SentText, $"{name} is dropped");
        }
    }

    [Theory]
    [MemberData(nameof(Translated))]
    public void Values_that_ask_for_nothing_pass(string provider)
    {
        const string defaults = """
            "n":1,"logit_bias":{},"logprobs":false,"modalities":["text"],"service_tier":"auto","frequency_penalty":0,
            "store":false,"tools":[],"tool_choice":"auto","parallel_tool_calls":true,"seed":null
            """;
        Assert.Equal("", Chat(provider, $"{Hello},{defaults}").Ignored);
        Assert.Equal("", Response(provider, """ "input":"hi","include":[],"tools":[],"text":{"format":{"type":"text"}} """).Ignored);
    }

    [Theory]
    [InlineData("anthropic", "echo metadata name strict system_position")]
    [InlineData("google", "cache_control echo metadata name system_position user")]
    [InlineData("mistral", "cache_control echo name user")]
    [InlineData("ollama", "cache_control echo metadata name strict user")]
    public void A_hint_that_a_provider_has_no_place_for_is_named(string provider, string ignored)
    {
        const string request = """
            "messages":[{"role":"user","name":"ann","content":[{"type":"text","text":"hi","cache_control":{"type":"ephemeral"}}]},
              {"role":"system","content":"Be brief."}],"echo":false,
            "tools":[{"function":{"name":"f","strict":true,"parameters":{"properties":{"n":{"maximum":5}}}}}],"user":"u","metadata":{"a":"b"}
            """;
        Assert.Equal(ignored, Chat(provider, request).Ignored);
    }

    [Theory]
    [MemberData(nameof(Translated))]
    public void A_schema_and_an_escaped_image_arrive_unchanged(string provider)
    {
        const string schema =
            """{"type":"object","properties":{"stars":{"type":"integer","maximum":5},"note":{}},"required":["stars"]}""";
        var sent = Chat(provider, $$$"""
            "messages":[{"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image\/png;base64,AA\u002B\/"}}]}],
            "response_format":{"type":"json_schema","json_schema":{"name":"a","schema":{{{schema}}} }}
            """);

        Assert.Contains(schema, sent.SentText, StringComparison.Ordinal);
        Assert.Contains("AA\\u002B/\"", sent.Sent.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("anthropic")]
    [InlineData("google")]
    [InlineData("ollama")]
    public void An_images_detail_is_refused_where_it_has_no_effect(string provider) =>
        AssertRefused("messages[0].content[0].image_url.detail low", () => Chat(provider, """
            "messages":[{"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image/png;base64,AA","detail":"low"}}]}]
            """));

    [Theory]
    [MemberData(nameof(Translated))]
    public void A_models_broken_arguments_can_be_replayed(string provider)
    {
        var sent = Chat(provider, """
            "messages":[{"role":"assistant","tool_calls":[{"id":"a","function":{"name":"f","arguments":"{\"city\":\"Os"}},
              {"id":"b","function":{"name":"f","arguments":""}}]},{"role":"tool","tool_call_id":"a","content":"bad JSON"}]
            """);
        Assert.Contains("""{\"city\":\"Os""", sent.SentText, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("google", """{"candidates":[{"content":{"parts":[{"text":"\ud83d"}]}}],"usageMetadata":{"promptTokenCount":9}}""")]
    [InlineData("anthropic", """{"type":"message","content":[{"text":"\ud83d"}],"usage":{"input_tokens":9,"output_tokens":1}}""")]
    [InlineData("mistral", """{"choices":[{"message":{"content":"\ud83d"}}],"usage":{"prompt_tokens":9}}""")]
    public void An_answer_without_a_finish_reason_and_with_half_a_character_has_its_text_and_usage(
        string provider, string answer)
    {
        var exchange = Chat(provider);
        Assert.Equal("\ufffd", (string?)exchange.Answer(answer)["choices"]![0]!["message"]!["content"]);
        Assert.Equal(9, exchange.Progress.Usage!.InputTokens);
    }

    [Theory]
    [InlineData("local")]
    [InlineData("mistral")]
    public void A_count_is_final_once_the_stream_has_ended_in_order(string provider)
    {
        var exchange = Chat(provider, $""" {Hello},"stream":true """);
        exchange.Read("""{"choices":[{"delta":{"content":"hi"}}]}""", """{"choices":[],"usage":{"prompt_tokens":9}}""");
        Assert.Null(exchange.Progress.Usage);
        exchange.Read("[DONE]");
        Assert.Equal(9, exchange.Progress.Usage!.InputTokens);
    }

    [Fact]
    public void A_stream_names_its_role_once()
    {
        var exchange = Chat("ollama", $""" {Hello},"stream":true """);
        var frames = exchange.Read("""{"message":{"content":"a"}}""", """{"message":{"content":"b"},"done":true}""")
            .Concat(exchange.End());
        Assert.Single(frames, frame => frame.Contains("assistant", StringComparison.Ordinal));
    }

    [Fact]
    public void A_local_server_gets_its_own_options_through_a_response()
    {
        var sent = Response("local", """ "input":"hi","cache_prompt":false,"chat_template_kwargs":{"a":1} """).Sent;
        Assert.Equal((false, 1), ((bool?)sent["cache_prompt"], (int?)sent["chat_template_kwargs"]!["a"]));
        AssertRefused("n above 1", () => Response("local", """ "input":"hi","n":3 """));
    }

    [Fact]
    public void Mistral_gets_its_own_field_names_and_ids_of_nine_letters_or_digits()
    {
        var sent = Chat("mistral", """
            "seed":7,"stream":true,"stream_options":{"include_usage":true},"messages":[{"role":"developer","content":"Be brief."},
              {"role":"assistant","refusal":null,"tool_calls":[{"id":"call_fromAnotherProvider","function":{"name":"f","arguments":"{}"}}]},
              {"role":"tool","tool_call_id":"call_fromAnotherProvider","content":"sunny"}]
            """).Sent;

        var id = (string)sent["messages"]![2]!["tool_call_id"]!;
        Assert.Matches("^[A-Za-z0-9]{9}$", id);
        AssertJson($$$"""
            {"model":"m","max_tokens":2048,"stream":true,"random_seed":7,"service_tier":"standard_only",
             "messages":[{"role":"system","content":"Be brief."},
              {"role":"assistant","content":"","tool_calls":[{"id":"{{{id}}}","type":"function","function":{"name":"f","arguments":"{}"}}]},
              {"role":"tool","tool_call_id":"{{{id}}}","content":"sunny"}]}
            """, sent);
    }

    [Fact]
    public void Mistrals_thinking_chunks_become_reasoning_beside_the_text()
    {
        var answer = Chat("mistral").Answer("""
            {"choices":[{"finish_reason":"model_length","message":{"content":[
              {"type":"thinking","thinking":[{"type":"text","text":"hm"}]},{"type":"text","text":"hi"}]}}]}
            """);
        AssertJson("""
            {"index":0,"message":{"role":"assistant","content":"hi","reasoning_content":"hm"},
             "finish_reason":"length","native_finish_reason":"model_length"}
            """, answer["choices"]![0]);
    }

    [Fact]
    public void Ollama_gets_a_result_under_its_tools_name_and_its_own_options()
    {
        var sent = Chat("ollama", """
            "think":false,"options":{"num_ctx":32768},"stop":"END","max_tokens":20,"messages":[
              {"role":"assistant","tool_calls":[{"id":"c1","function":{"name":"weather","arguments":"{\"city\":\"Oslo\"}"}}]},
              {"role":"tool","tool_call_id":"c1","content":"sunny"}]
            """).Sent;
        AssertJson("""
            {"model":"m","stream":false,"think":false,"options":{"num_ctx":32768,"num_predict":20,"stop":["END"]},"messages":[
              {"role":"assistant","content":"","tool_calls":[{"id":"c1","function":{"name":"weather","arguments":{"city":"Oslo"}}}]},
              {"role":"tool","content":"sunny","tool_call_id":"c1","tool_name":"weather"}]}
            """, sent);
        AssertRefused("options.num_predict", () => Chat("ollama", $$""" {{Hello}},"options":{"num_predict":-1} """));
    }

    [Fact]
    public void Ollamas_answer_from_its_cache_has_a_usage_without_a_prompt_count()
    {
        var exchange = Chat("ollama");
        exchange.Read("""{"message":{"content":"hi"},"done":true,"done_reason":"stop","eval_count":5}""");
        Assert.Equal((0, 5), (exchange.Progress.Usage!.InputTokens, exchange.Progress.Usage.OutputTokens));
    }

    [Fact]
    public void Fragments_of_parallel_calls_become_whole_items_of_a_response()
    {
        var exchange = Response("local", """ "input":"hi","stream":true """);

        var events = exchange.Read(
            """{"choices":[{"delta":{"reasoning_content":"hm"}}]}""",
            """{"choices":[{"delta":{"content":"Wait."}}]}""",
            """{"choices":[{"delta":{"tool_calls":[{"index":0,"id":"a","function":{"name":"f","arguments":"{\"x\""}}]}}]}""",
            """{"choices":[{"delta":{"tool_calls":[{"index":1,"id":"b","function":{"name":"g","arguments":""}}]}}]}""",
            """{"choices":[{"delta":{"tool_calls":[{"index":0,"function":{"arguments":":1}"}}]},"finish_reason":"tool_calls"}]}""");

        var all = events.Concat(exchange.End()).Select(frame => JsonNode.Parse(frame)!).ToList();
        Assert.Equal(Enumerable.Range(0, all.Count), all.Select(one => (int)one["sequence_number"]!));
        Assert.Equal(("response.created", "response.completed"), ((string?)all[0]["type"], (string?)all[^1]["type"]));
        Assert.Equal(
            ["reasoning  ", "message  ", "function_call a {\"x\":1}", "function_call b {}"],
            all[^1]["response"]!["output"]!.AsArray().Select(
                item => $"{item!["type"]} {item["call_id"]} {item["arguments"]}"));
    }
}
