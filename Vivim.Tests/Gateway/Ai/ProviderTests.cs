using System.Text.Json.Nodes;
using Vivim.Faults.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Ai;

[Collection(AiCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class ProviderTests(AiNode node)
{
    public static TheoryData<string> Providers => ["openai", "anthropic", "google", "mistral", "ollama", "local"];

    [Fact]
    public async Task The_providers_own_clients_accept_the_fake()
    {
        Need.NodeJs();
        var seen = (await Interop.RunAsync("ai.mjs", "clients", node.Fake.Root)).EnumerateObject().ToList();
        Assert.Equal(6, seen.Count);
        Assert.All(seen, one => Assert.Equal($"{FakeAnswer.Text}|{FakeAnswer.Text}|5", string.Join('|', one.Value.EnumerateArray())));
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task The_report_equals_the_bill_streamed_and_not_with_cached_tokens(string provider)
    {
        var key = await node.AddAsync(provider);
        var app = await node.CreateAsync([key]);
        foreach (var (words, stream) in new[] { (1, false), (2, true), (997, false), (1_234, true) })
        {
            var reply = await node.ChatAsync(app.Secret, stream: stream, content: string.Join(' ', Enumerable.Repeat("word", words)));
            Assert.True(reply is { Status: 200, Error: null } && reply.Body.Contains("three", StringComparison.Ordinal), reply.Body);
            Assert.Equal(node.AccountOf(key).BillMicros, (await node.TotalAsync(key)).CostMicros);
        }

        var total = await node.TotalAsync(key);
        Assert.Equal(total, await node.TotalAsync(app.Name));
        Assert.Equal((4, 0, provider is not ("ollama" or "mistral")), (total.Calls, total.ReservedMicros, total.CachedTokens > 0));
        Assert.Matches(
            "\"(max_tokens|max_completion_tokens|maxOutputTokens|num_predict)\":20", node.AccountOf(key).LastRequest!.ToJsonString());
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task Tools_schemas_and_images_reach_the_provider(string provider)
    {
        var key = await node.AddAsync(provider);
        var (_, secret) = await node.CreateAsync([key]);
        const string question = """
            {"role":"user","content":[{"type":"text","text":"look"},
              {"type":"image_url","image_url":{"url":"data:image/png;base64,UElYRUxT"}}]}
            """;
        const string tools = """
            "tools":[{"type":"function","function":{"name":"weather",
              "parameters":{"type":"object","properties":{"city":{"type":"string"}}}}}]
            """;
        Assert.Contains("Oslo", (await node.PostAsync(secret, $$"""{"stream":true,"messages":[{{question}}],{{tools}}}""")).Body,
            StringComparison.Ordinal);
        var first = await node.PostAsync(secret, $$"""{"messages":[{{question}}],{{tools}}}""");
        Assert.Contains("Oslo", first.Body, StringComparison.Ordinal);

        var call = JsonNode.Parse(first.Body)!["choices"]![0]!["message"]!;
        var result = $$"""{"role":"tool","tool_call_id":"{{call["tool_calls"]![0]!["id"]}}","content":"rainy"}""";
        const string format = """
            "response_format":{"type":"json_schema","json_schema":{"name":"a",
              "schema":{"type":"object","properties":{"verdict":{"type":"string"}}}}}
            """;
        var second = await node.PostAsync(secret, $$"""{"messages":[{{question}},{{call}},{{result}}],{{tools}},{{format}}}""");
        Assert.Contains(FakeAnswer.Text, second.Body, StringComparison.Ordinal);
        Assert.All((string[])["UElYRUxT", "rainy", "verdict"], sent =>
            Assert.Contains(sent, $"{node.AccountOf(key).LastRequest}", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public Task Every_fault_has_its_reason_and_a_call_with_output_is_never_repeated(string provider) => Task.WhenAll(new[]
    {
        (ProviderFault.Status400, "provider_refused_request", "Failed"),
        (ProviderFault.Status401, "provider_refused_key", "Failed"),
        (ProviderFault.Status429ForAMinute, "provider_rate_limited", "Failed"),
        (ProviderFault.Status429, null, "Done Failed"),
        (ProviderFault.Status500, null, "Done Failed"),
        (ProviderFault.Status529, null, "Done Failed"),
        (ProviderFault.LateUsage, null, "Done"),
        (ProviderFault.NegativeUsage, null, "InDoubt"),
        (ProviderFault.HugeUsage, null, "InDoubt"),
        (ProviderFault.Cut, "provider_broke_off", "InDoubt"),
        (ProviderFault.Malformed, "provider_broke_off", "InDoubt"),
        (ProviderFault.Endless, "provider_broke_off", "InDoubt"),
    }.Select(expected => ExpectAsync(provider, expected)));

    [Fact]
    public Task A_stall_or_a_missing_usage_leaves_the_call_in_doubt() =>
        Task.WhenAll(((string[])["openai", "anthropic", "google", "ollama"])
        .Select(provider => ExpectAsync(provider, (ProviderFault.Stall, "provider_broke_off", "InDoubt")))
        .Append(ExpectAsync("openai", (ProviderFault.NoUsage, null, "InDoubt"))));

    [Fact]
    public async Task After_a_429_the_answer_the_log_the_report_and_a_metric_give_the_same_reason()
    {
        var (first, second) = (await node.AddAsync("openai"), await node.AddAsync("anthropic"));
        var (_, secret) = await node.CreateAsync([first, second]);
        node.AccountOf(first).Faults.Enqueue(ProviderFault.Status429ForAMinute);
        var reason = $"{first}: PROVIDER_RATE_LIMITED";

        foreach (var reply in new[] { await node.ChatAsync(secret), await node.ChatAsync(secret, stream: true) })
            Assert.Equal((200, second, reason), (reply.Status, reply.Headers["vivim-key"], reply.Headers["vivim-fallback"]));

        Assert.Equal(1, node.AccountOf(first).Requests);
        Assert.Contains(reason, await node.RunAsync("keys", "report", second), StringComparison.Ordinal);
        Assert.Contains(reason, await node.RunAsync("ai", "providers"), StringComparison.Ordinal);
        await Eventually.Async(() => Task.FromResult(node.Process.Output.Any(line => line.Contains(reason, StringComparison.Ordinal))));
        await Eventually.Async(async () =>
            (await MetricsTests.ScrapeAsync(node.Process))["vivim_ai_fallbacks_total{reason=\"PROVIDER_RATE_LIMITED\"}"] >= 2);
    }

    [Fact]
    public async Task A_usage_above_the_reservation_locks_the_key_that_caused_it_until_an_operator_has_settled()
    {
        var key = await node.AddAsync("openai");
        var (app, other) = (await node.CreateAsync([key]), await node.CreateAsync([key]));
        node.AccountOf(key).Faults.Enqueue(ProviderFault.ExcessUsage);
        var id = (await node.ChatAsync(app.Secret)).Headers["vivim-call-id"];
        Assert.Equal(("api_key_locked", null), ((await node.ChatAsync(app.Secret)).Error, (await node.ChatAsync(other.Secret)).Error));

        await node.RunAsync("keys", "settle", id, "0.015usd");
        await node.RunAsync("keys", "unlock", app.Name);

        Assert.Equal((15_000, 100_000), ((await node.TotalAsync(app.Name)).CostMicros, (await node.TotalAsync(app.Name)).InputTokens));
        Assert.Null((await node.ChatAsync(app.Secret)).Error);
    }

    [Fact]
    public async Task Five_outages_in_a_row_open_the_breaker()
    {
        var key = await node.AddAsync("openai");
        var (_, secret) = await node.CreateAsync([key]);
        for (var i = 0; i < 20; i++) node.AccountOf(key).Faults.Enqueue(ProviderFault.Status500);
        for (var i = 0; i < 5; i++) Assert.Equal("provider_unavailable", (await node.ChatAsync(secret)).Error);
        Assert.Equal(5, node.AccountOf(key).Requests);
    }

    private async Task ExpectAsync(string provider, (ProviderFault Fault, string? Error, string Phases) expected)
    {
        var key = await node.AddAsync(provider);
        node.AccountOf(key).Faults.Enqueue(expected.Fault);
        var reply = await node.ChatAsync((await node.CreateAsync([key])).Secret, stream: true);
        var log = await node.LogAsync(key);
        Assert.Equal(expected, (expected.Fault, reply.Error, string.Join(' ', log.Select(call => call.Phase))));
        Assert.DoesNotContain(AiNode.SecretOf(key), reply.Body, StringComparison.Ordinal);
        Assert.InRange(node.AccountOf(key).BillMicros, 0,
            log.Sum(call => call.Phase == V1.AiCallPhase.InDoubt ? call.ReservedMicros : call.CostMicros));
    }
}
