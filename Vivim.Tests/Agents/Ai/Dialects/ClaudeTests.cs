using System.Text.Json.Nodes;
using Vivim.Tests.Agents.Ai.Calls;
using static Vivim.Tests.Agents.Ai.Calls.TestExchange;

namespace Vivim.Tests.Agents.Ai.Dialects;

public sealed class ClaudeTests
{
    private const string Haiku = "anthropic/claude-haiku-4-5";
    private const string Thinking = """{"type":"thinking","thinking":"hm","signature":"c2lnbmVk"}""";
    private const string ToolUse = """{"type":"tool_use","id":"toolu_1","name":"weather","input":{"city":"Oslo"}}""";

    private const string Answer = $$$"""
        {"type":"message","content":[{{{Thinking}}},{{{ToolUse}}}],"stop_reason":"tool_use","usage":{"input_tokens":9,"output_tokens":5}}
        """;

    [Fact]
    public void A_conversation_arrives_with_all_results_in_one_message_and_the_standard_tier()
    {
        var sent = Chat(Haiku, """
            "max_tokens":20,"temperature":0,"top_p":1.0,"stop":["END"],"user":"ann","parallel_tool_calls":false,"tool_choice":"required",
            "tools":[{"type":"function","function":{"name":"f","strict":true,"parameters":{"type":"object","additionalProperties":false}},
              "cache_control":{"type":"ephemeral"}}],
            "messages":[{"role":"system","content":"Be brief."},{"role":"user","content":"hi"},
              {"role":"assistant","content":"","tool_calls":[{"id":"a","function":{"name":"f","arguments":"{}"}},
                {"id":"b","function":{"name":"f","arguments":"{\"x\":1}"}}]},
              {"role":"tool","tool_call_id":"a","content":"one"},{"role":"tool","tool_call_id":"b","content":"two"}]
            """).Sent;
        AssertJson("""
            {"model":"claude-haiku-4-5","max_tokens":20,"service_tier":"standard_only","temperature":0,"stop_sequences":["END"],
             "metadata":{"user_id":"ann"},"tool_choice":{"type":"any","disable_parallel_tool_use":true},
             "tools":[{"name":"f","input_schema":{"type":"object","additionalProperties":false},"strict":true,
               "cache_control":{"type":"ephemeral"}}],
             "system":[{"type":"text","text":"Be brief."}],
             "messages":[{"role":"user","content":[{"type":"text","text":"hi"}]},
              {"role":"assistant","content":[{"type":"tool_use","id":"a","name":"f","input":{}},
                {"type":"tool_use","id":"b","name":"f","input":{"x":1}}]},
              {"role":"user","content":[{"type":"tool_result","tool_use_id":"a","content":[{"type":"text","text":"one"}]},
                {"type":"tool_result","tool_use_id":"b","content":[{"type":"text","text":"two"}]}]}]}
            """, sent);
    }

    [Theory]
    [InlineData("claude-haiku-4-5", """{"type":"enabled","budget_tokens":4000}""", null)]
    [InlineData("claude-opus-4-5-20251101", """{"type":"enabled","budget_tokens":4000}""", null)]
    [InlineData("claude-sonnet-4-20250514", """{"type":"enabled","budget_tokens":4000}""", null)]
    [InlineData("claude-opus-4-6", """{"type":"adaptive"}""", "high")]
    [InlineData("claude-sonnet-5", """{"type":"adaptive"}""", "high")]
    public void An_effort_becomes_what_the_model_takes(string model, string thinking, string? effort)
    {
        var sent = Chat($"anthropic/{model}", $""" {Hello},"reasoning_effort":"high","max_tokens":8000 """).Sent;
        AssertJson(thinking, sent["thinking"]);
        Assert.Equal(effort, (string?)sent["output_config"]?["effort"]);
    }

    [Fact]
    public void What_Claude_would_charge_more_for_or_could_not_do_is_refused()
    {
        AssertRefused("cache_control.ttl 1h", () => Chat(Haiku, $$""" {{Hello}},"cache_control":{"type":"ephemeral","ttl":"1h"} """));
        AssertRefused("speed", () => Chat(Haiku, $""" {Hello},"speed":"fast" """));
        AssertRefused("reasoning_effort", () => Chat(Haiku, $""" {Hello},"reasoning_effort":"low","max_tokens":1000 """));
        AssertRefused("thinking block", () => Chat(Haiku, """
            "reasoning_effort":"low","messages":[{"role":"assistant","thinking_blocks":[{"type":"document"}]}]
            """));
    }

    [Fact]
    public void A_signed_block_returns_through_a_chat_completion_and_without_it_thinking_is_off()
    {
        var said = Chat(Haiku).Answer(Answer)["choices"]![0]!["message"]!.AsObject();
        AssertJson($"[{Thinking},{ToolUse}]", Replay().Sent["messages"]![1]!["content"]);
        Assert.Equal(("enabled", ""), ((string?)Replay().Sent["thinking"]?["type"], Replay().Ignored));

        said.Remove("thinking_blocks");

        Assert.Equal((null, "reasoning_content reasoning_effort"), (Replay().Sent["thinking"], Replay().Ignored));

        TestExchange Replay() => Chat(Haiku, $$"""
            "reasoning_effort":"low",
            "messages":[{"role":"user","content":"hi"},{{said.ToJsonString()}},{"role":"tool","tool_call_id":"toolu_1","content":"sunny"}]
            """);
    }

    [Fact]
    public void A_block_that_the_Agents_SDK_has_moved_into_a_text_is_sent_and_reserved()
    {
        var block = $$"""{"type":"thinking","thinking":"{{new string('a', 50_000)}}","signature":"c2ln"}""";
        var exchange = Chat(Haiku, $$"""
            "reasoning_effort":"low",
            "messages":[{"role":"assistant","content":[{"type":"text","text":"x","role":"assistant","thinking_blocks":[{{block}}]}]}]
            """);

        AssertJson(block, exchange.Sent["messages"]![0]!["content"]![0]);
        Assert.InRange(exchange.Prepared.Size.InputTokens, 50_000, 51_000);
    }

    [Fact]
    public void A_signed_block_returns_through_a_streamed_response()
    {
        var exchange = Response(Haiku, """ "input":"hi","stream":true """);
        var output = exchange.Answer(
            """{"type":"message_start","message":{"usage":{"input_tokens":9,"cache_read_input_tokens":90,"output_tokens":1}}}""",
            """{"type":"content_block_start","content_block":{"type":"thinking","thinking":"","signature":""}}""",
            """{"type":"content_block_delta","delta":{"type":"thinking_delta","thinking":"hm"}}""",
            """{"type":"content_block_delta","delta":{"type":"signature_delta","signature":"c2lnbmVk"}}""",
            """{"type":"content_block_stop"}""",
            """{"type":"content_block_start","content_block":{"type":"tool_use","id":"toolu_1","name":"weather","input":{}}}""",
            """{"type":"content_block_delta","delta":{"type":"input_json_delta","partial_json":"{\"city\":\"Oslo\"}"}}""",
            """{"type":"content_block_stop"}""",
            """{"type":"message_delta","delta":{"stop_reason":"tool_use"},"usage":{"output_tokens":5}}""")["response"]!["output"]!;

        var items = string.Join(',', output.AsArray().Select(item => item!.ToJsonString()));
        var sent = Response(Haiku, $$"""
            "reasoning":{"effort":"low"},
            "input":[{"role":"user","content":"hi"},{{items}},{"type":"function_call_output","call_id":"toolu_1","output":"sunny"}]
            """).Sent;

        AssertJson($"[{Thinking},{ToolUse}]", sent["messages"]![1]!["content"]);
        Assert.IsType<JsonObject>(sent["thinking"]);
        Assert.Equal(new() { InputTokens = 99, CachedTokens = 90, OutputTokens = 5 }, exchange.Progress.Usage);
    }
}
