using System.Text.Json.Nodes;

namespace Vivim.Tests.Gateway.Ai;

[SystemTest(SystemPart.Ai)]
public sealed class ItemQuotaTests : IAsyncLifetime
{
    private readonly AiNode node = new() { Settings = "ai.max-item-bytes = 500" };

    public ValueTask InitializeAsync() => node.InitializeAsync();

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task A_full_key_is_refused_before_it_pays_keeps_its_items_and_stays_full_after_a_restart()
    {
        var provider = await node.AddAsync("anthropic");
        var ann = (await node.CreateAsync([provider])).Secret;
        var ben = (await node.CreateAsync([provider])).Secret;
        var first = await node.PostAsync(ann, """{"input":"hi"}""", "responses");
        var id = JsonNode.Parse(first.Body)!["output"]![0]!["id"];

        var refused = await node.PostAsync(ann, """{"input":"hi"}""", "responses");

        Assert.Equal(429, refused.Status);
        Assert.Matches("ai.max-item-bytes: set store to false", refused.Body);
        Assert.Equal(1, node.AccountOf(provider).Requests);
        Assert.Equal(200, (await node.PostAsync(ben, """{"input":"hi"}""", "responses")).Status);

        await node.RestartAsync(() => { });
        await Eventually.ValueAsync(
            () => node.Process.Client.Residents(node.OperatorKey).ListTotalsAsync(),
            now => now.Totals.Any(total => total is { Setting: "ai.total-item-bytes", Used: > 1_000 }),
            now => $"{now}");
        Assert.Equal(429, (await node.PostAsync(ann, """{"input":"hi"}""", "responses")).Status);
        var unstored = $$"""{"store":false,"input":[{"role":"user","content":"hi"},{"id":"{{id}}"},{"role":"user","content":"so?"}]}""";
        Assert.Equal(200, (await node.PostAsync(ann, unstored, "responses")).Status);
    }
}
