using System.Text;
using System.Text.Json.Nodes;
using Vivim.Faults.Providers;

namespace Vivim.Tests.Gateway.Ai;

[Collection(AiCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class StoredItemTests(AiNode node)
{
    [Theory]
    [InlineData("openai", "item_reference")]
    [InlineData("anthropic", FakeAnswer.Text)]
    public async Task A_key_can_refer_to_its_own_items_and_to_no_others(string provider, string sent)
    {
        var key = await node.AddAsync(provider);
        var (ann, ben) = ((await node.CreateAsync([key])).Secret, (await node.CreateAsync([key])).Secret);
        var id = (string)(await RespondAsync(ann, """ "input":"hi" """))["output"]![0]!["id"]!;

        await RespondAsync(ann, Refer($$"""{"type":"item_reference","id":"{{id}}"}"""));
        Assert.Contains(sent, $"{node.AccountOf(key).LastRequest}", StringComparison.Ordinal);

        string[] foreign =
        [
            $$"""{"type":"item_reference","id":"{{id}}"}""", $$"""{"id":"{{id}}"}""", $$"""{"type":"reasoning","id":"{{id}}"}""",
            $$"""{"role":"assistant","id":"{{id}}","content":"a"}""", """{"type":"item_reference","id":"msg_unknown"}""",
        ];
        foreach (var item in foreign)
            await AssertRefusedAsync(ben, Refer(item), "input[1] names nothing that this key has stored");
        Assert.Equal(2, node.AccountOf(key).Requests);
    }

    [Fact]
    public async Task A_previous_response_reserves_its_whole_conversation_and_stays_with_its_owner_and_provider_key()
    {
        var (key, other) = (await node.AddAsync("openai"), await node.AddAsync("openai"));
        var (ann, ben) = ((await node.CreateAsync([key, other])).Secret, (await node.CreateAsync([key])).Secret);
        var id = (await RespondAsync(ann, $""" "input":"{string.Join(' ', Enumerable.Repeat("word", 5_000))}" """))["id"];

        for (var turn = 0; turn < 2; turn++)
        {
            id = (await RespondAsync(ann, $""" "input":"go on","max_output_tokens":20,"previous_response_id":"{id}" """))["id"];
            Assert.InRange((await node.LogAsync(key))[0].ReservedTokens, 5_000, 5_500);
        }

        var next = $""" "input":"go on","previous_response_id":"{id}" """;
        await AssertRefusedAsync(ben, next, "previous_response_id names nothing");
        await node.Keys.RevokeApiKeyAsync(new() { Name = key, Reason = "test" });
        await AssertRefusedAsync(ann, next, $"is not stored with the provider key {other}");
    }

    [Fact]
    public async Task Nothing_is_kept_with_store_false_and_the_database_reveals_neither_an_id_nor_an_answer()
    {
        var key = await node.AddAsync("mistral");
        var (_, secret) = await node.CreateAsync([key]);
        const string answer = "a confidential answer";
        node.AccountOf(key).Script.Enqueue(
            new($$$"""{"choices":[{"message":{"content":"{{{answer}}}"}}],"usage":{"prompt_tokens":1}}"""));

        var stored = (string)(await RespondAsync(secret, """ "input":"hi" """))["output"]![0]!["id"]!;
        var unstored = (await RespondAsync(secret, """ "input":"hi","store":false """))["output"]![0]!["id"];

        await AssertRefusedAsync(secret, Refer($$"""{"id":"{{unstored}}"}"""), "store");
        var bytes = string.Concat(
            Directory.GetFiles(node.Files.Data, "ai.db*").Select(file => File.ReadAllText(file, Encoding.Latin1)));
        Assert.Contains(key, bytes, StringComparison.Ordinal);
        Assert.All([stored, answer], secretive => Assert.DoesNotContain(secretive, bytes, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_translation_takes_back_its_unstored_reasoning_and_says_that_it_has_no_previous_response()
    {
        var key = await node.AddAsync("ollama");
        var (_, secret) = await node.CreateAsync([key]);
        node.AccountOf(key).Script.Enqueue(
            new("""{"message":{"thinking":"hm","content":"hi"},"done":true,"eval_count":1}"""));
        var output = (await RespondAsync(secret, """ "input":"hi","store":false """))["output"]!.ToJsonString();

        var id = (await RespondAsync(secret, Refer(output[1..^1])))["id"];

        Assert.Equal("hm", (string?)node.AccountOf(key).LastRequest!["messages"]![1]!["thinking"]);
        await AssertRefusedAsync(
            secret, $""" "input":"so?","previous_response_id":"{id}" """, "cannot be passed on to ollama");
    }

    private static string Refer(string item) =>
        $$""" "input":[{"role":"user","content":"hi"},{{item}},{"role":"user","content":"so?"}] """;

    private async Task<JsonNode> RespondAsync(string secret, string fields)
    {
        var reply = await node.PostAsync(secret, $"{{{fields}}}", "responses");
        Assert.True(reply.Status == 200, reply.Body);
        return JsonNode.Parse(reply.Body)!;
    }

    private async Task AssertRefusedAsync(string secret, string fields, string cause)
    {
        var reply = await node.PostAsync(secret, $"{{{fields}}}", "responses");
        Assert.Equal(400, reply.Status);
        Assert.Contains(cause, reply.Body, StringComparison.Ordinal);
    }
}
