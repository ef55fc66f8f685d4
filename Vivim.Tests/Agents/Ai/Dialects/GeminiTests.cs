using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using static Vivim.Tests.Agents.Ai.Calls.TestExchange;

namespace Vivim.Tests.Agents.Ai.Dialects;

public sealed class GeminiTests
{
    private const string Calls = """
        {"candidates":[{"finishReason":"STOP","content":{"parts":[
          {"functionCall":{"name":"time","args":{}},"thoughtSignature":"c2ln"},{"functionCall":{"name":"place","args":{"x":1}}}]}}]}
        """;

    private const string Replayed = """
        [{"role":"model","parts":[
           {"functionCall":{"name":"time","args":{}},"thoughtSignature":"c2ln"},{"functionCall":{"name":"place","args":{"x":1}}}]},
         {"role":"user","parts":[{"functionResponse":{"name":"time","response":{"output":"noon"}}},
           {"functionResponse":{"name":"place","response":{"output":"Oslo"}}}]}]
        """;

    [Fact]
    public void Parallel_calls_get_distinct_ids_and_their_results_return_in_one_turn_in_the_calls_order()
    {
        var choice = Chat("google").Answer(Calls)["choices"]![0]!;
        var ids = choice["message"]!["tool_calls"]!.AsArray().Select(call => (string)call!["id"]!).ToList();

        var sent = Chat("google", $$"""
            "messages":[{{choice["message"]!.ToJsonString()}},
              {"role":"tool","tool_call_id":"{{ids[1]}}","content":"Oslo"},{"role":"tool","tool_call_id":"{{ids[0]}}","content":"noon"}]
            """).Sent;

        Assert.Equal(
            (2, "tool_calls"), (ids.Where(id => id.Length > 0).Distinct().Count(), (string?)choice["finish_reason"]));
        AssertJson(Replayed, sent["contents"]);
    }

    [Fact]
    public void Without_parallel_calls_only_the_first_is_passed_on()
    {
        var answer = Chat("google", $""" {Hello},{Weather},"parallel_tool_calls":false """).Answer(Calls);
        Assert.Equal("time", (string?)Assert.Single(answer["choices"]![0]!["message"]!["tool_calls"]!.AsArray())!["function"]!["name"]);
    }

    [Fact]
    public void A_signature_returns_through_a_response()
    {
        var output = Response("google", """ "input":"hi" """).Answer(Calls)["output"]!.AsArray();
        var results = output.Skip(1).Zip(["noon", "Oslo"], (call, text) =>
            new JsonObject { ["type"] = "function_call_output", ["call_id"] = (string?)call!["call_id"], ["output"] = text });

        var input = string.Join(',', output.Concat(results).Select(item => item!.ToJsonString()));

        AssertJson(Replayed, Response("google", $""" "input":[{input}] """).Sent["contents"]);
    }

    [Fact]
    public void A_result_without_its_call_is_refused() => AssertRefused("messages[1] answers no tool call", () => Chat("google", """
        "messages":[{"role":"user","content":"hi"},{"role":"tool","tool_call_id":"x","content":"noon"}]
        """));

    [Theory]
    [InlineData("gemini-2.5-flash", "low", """{"thinkingBudget":1024}""")]
    [InlineData("gemini-2.5-flash", "none", """{"thinkingBudget":0}""")]
    [InlineData("gemini-3-flash", "low", """{"thinkingLevel":"LOW"}""")]
    public void An_effort_becomes_what_the_model_takes(string model, string effort, string thinking) => AssertJson(
        thinking, Chat($"google/{model}", $""" {Hello},"reasoning_effort":"{effort}" """).Sent["generationConfig"]!["thinkingConfig"]);

    [Theory]
    [InlineData("false")]
    [InlineData("true")]
    public void A_blocked_prompt_is_a_filtered_answer_with_a_usage(string stream)
    {
        const string blocked =
            """{"promptFeedback":{"blockReason":"PROHIBITED_CONTENT"},"usageMetadata":{"promptTokenCount":10}}""";
        var chat = Chat("google", $""" {Hello},"stream":{stream} """);
        var response = Response("google", $""" "input":"hi","stream":{stream} """).Answer(blocked);

        Assert.Equal("content_filter", (string?)chat.Answer(blocked)["choices"]![0]!["finish_reason"]);
        Assert.Equal("content_filter", (string?)(response["response"] ?? response)["incomplete_details"]!["reason"]);
        Assert.Equal(10, chat.Progress.Usage!.InputTokens);
    }

    [Fact]
    public void A_malformed_call_is_a_failure_and_no_empty_answer()
    {
        var exchange = Chat("google");
        exchange.Read(
            """{"candidates":[{"finishReason":"MALFORMED_FUNCTION_CALL"}],"usageMetadata":{"promptTokenCount":10}}""");
        Assert.Equal(Finish.Failure, exchange.Progress.Finish);
    }
}
