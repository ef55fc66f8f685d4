using static Vivim.Tests.Agents.Ai.Calls.TestExchange;

namespace Vivim.Tests.Agents.Ai.Dialects;

/// <summary>Tools in namespaces, as Codex sends them, for providers that have none.</summary>
public sealed class NamespaceTests
{
    [Theory]
    [InlineData("mcp__vivim", "^mcp__vivim__read$")]
    [InlineData("my.server", "^myserver__read_[0-9a-f]{12}$")]
    [InlineData("a123456789b123456789c123456789d123456789e123456789f123456789", @"^\w{64}$")]
    public void A_call_returns_in_its_namespace_and_keeps_its_name_in_the_next_request(string space, string pattern)
    {
        var exchange = Response("local", $""" "input":"hi",{Offer(space)} """);
        var name = $"{exchange.Sent["tools"]![1]!["function"]!["name"]}";

        var call = exchange.Answer($$"""
            {"choices":[{"finish_reason":"tool_calls","message":{"tool_calls":[
              {"function":{"name":"{{name}}","arguments":"{}"},"id":"c"}]} }]}
            """)["output"]![0]!;
        var next = Response("local", $""" "input":[{call}],{Offer(space)} """);

        Assert.Matches(pattern, name);
        Assert.Equal([space, "read"], [$"{call["namespace"]}", $"{call["name"]}"]);
        Assert.Equal(name, $"{next.Sent["messages"]![0]!["tool_calls"]![0]!["function"]!["name"]}");
    }

    [Theory]
    [InlineData("local")]
    [MemberData(nameof(TranslationTests.Translated), MemberType = typeof(TranslationTests))]
    public void Each_provider_gets_the_tools_but_not_the_clients_metadata(string provider)
    {
        var exchange = Response(provider, $$""" "input":"hi","client_metadata":{"turn_id":"1"},{{Offer("feed")}} """);

        Assert.Matches("feed__read.*About posts", exchange.SentText);
        Assert.Equal("client_metadata", exchange.Ignored);
    }

    [Fact]
    public void An_offered_web_search_is_left_out_and_a_demanded_one_is_refused()
    {
        const string request = """ "input":"hi","tools":[{"type":"web_search","external_web_access":false}] """;

        Assert.Null(Response("local", request).Sent["tools"]);
        Assert.Equal("web_search", Response("local", request).Ignored);
        AssertRefused("web_search", () => Response("local", $$""" {{request}},"tool_choice":{"type":"web_search"} """));
    }

    [Fact]
    public void Two_tools_never_share_a_name() => AssertRefused(
        "both be named feed__read", () => Response("local", $""" "input":"hi",{Offer("feed", plain: "feed__read")} """));

    private static string Offer(string space, string plain = "read") => $$"""
        "tools":[{"type":"function","name":"{{plain}}"},
          {"type":"namespace","name":"{{space}}","description":"About posts","tools":[{"type":"function","name":"read"}]}]
        """;
}
