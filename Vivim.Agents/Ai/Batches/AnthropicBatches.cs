using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Batches;

/// <summary>The Message Batches API of Anthropic.</summary>
internal sealed class AnthropicBatches : IBatchEndpoint
{
    private const string Route = "v1/messages/batches";

    public async Task<string> Submit(
        ProviderClient client, string model, IEnumerable<BatchPrompt> prompts, int maxOutputTokens,
        CancellationToken cancellation)
    {
        var requests = prompts.Select(prompt => new JsonObject
        {
            ["custom_id"] = prompt.Id,
            ["params"] = BatchJson.CreateRequest(model, prompt.Text, "max_tokens", maxOutputTokens),
        });
        using var batch = JsonContent.Create(new { requests });
        return await client.PostForId(Route, batch, cancellation);
    }

    /// <summary>
    /// The batch names the address of its results. The node builds it itself, so the secret goes nowhere else.
    /// </summary>
    public async Task<BatchOutcome?> Poll(ProviderClient client, string id, CancellationToken cancellation)
    {
        var path = $"{Route}/{Uri.EscapeDataString(id)}";
        if ((await client.GetJson(path, cancellation)).Text("processing_status") != "ended") return null;
        var lines = await client.GetLines($"{path}/results", cancellation);
        return new([.. lines.Select(ReadResult)], "the batch has no result for this prompt");
    }

    public Task Cancel(ProviderClient client, string id, CancellationToken cancellation) =>
        client.PostForId($"{Route}/{Uri.EscapeDataString(id)}/cancel", null, cancellation);

    private static BatchResult ReadResult(JsonElement line)
    {
        var id = line.Text("custom_id") ?? "";
        var result = line.Get("result");
        if (result.Text("type") != "succeeded")
            return new(id, "", null, BatchJson.Describe(result.Get("error").Find("error") ?? result));
        var message = result.Get("message");
        var text = string.Concat(message.Items("content").Select(block => block.Text("text")));
        return new(id, text, UsageReader.ReadAnthropic(message.Get("usage")), null);
    }
}
