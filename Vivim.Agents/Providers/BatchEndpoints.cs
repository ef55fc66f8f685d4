using System.Net.Http.Json;
using System.Text.Json.Nodes;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Providers;

/// <summary>What became of one prompt of a batch.</summary>
/// <param name="Usage">Null if the provider has not answered the prompt, and so has not charged it.</param>
internal sealed record BatchResult(string Id, string Text, V1.AiUsage? Usage);

/// <summary>A provider's endpoint for batches.</summary>
internal interface IBatchEndpoint
{
    /// <returns>The provider's id of the batch.</returns>
    Task<string> Submit(
        ProviderLine line, string model, IEnumerable<(string Id, string Text)> prompts, int maxOutputTokens,
        CancellationToken cancellation);

    /// <returns>The results in any order, or null while the batch has not ended.</returns>
    Task<IReadOnlyList<BatchResult>?> Poll(ProviderLine line, string id, CancellationToken cancellation);

    Task Cancel(ProviderLine line, string id, CancellationToken cancellation);
}

/// <summary>The Batch API of OpenAI: a file of requests goes in, and a file of answers comes out.</summary>
internal sealed class OpenAiBatches : IBatchEndpoint
{
    private const string Route = "/v1/chat/completions";

    public async Task<string> Submit(
        ProviderLine line, string model, IEnumerable<(string Id, string Text)> prompts, int maxOutputTokens, CancellationToken cancellation)
    {
        var requests = prompts.Select(prompt => new JsonObject
        {
            ["custom_id"] = prompt.Id,
            ["method"] = "POST",
            ["url"] = Route,
            ["body"] = BatchJson.Request(model, prompt.Text, "max_completion_tokens", maxOutputTokens),
        }.ToJsonString());
        using var form = new MultipartFormDataContent
        {
            { new StringContent("batch"), "purpose" },
            { new StringContent(string.Join('\n', requests)), "file", "batch.jsonl" },
        };
        var file = await Http(line).PostForId("files", form, cancellation);
        using var batch = JsonContent.Create(new { input_file_id = file, endpoint = Route, completion_window = "24h" });
        return await Http(line).PostForId("batches", batch, cancellation);
    }

    public async Task<IReadOnlyList<BatchResult>?> Poll(ProviderLine line, string id, CancellationToken cancellation)
    {
        var batch = (await Http(line).GetFromJsonAsync<JsonNode>($"batches/{Uri.EscapeDataString(id)}", cancellation))!;
        if ((string?)batch["status"] is not ("completed" or "failed" or "expired" or "cancelled")) return null;
        if ((string?)batch["output_file_id"] is not { } file) return [];
        return [.. (await Http(line).GetLines($"files/{Uri.EscapeDataString(file)}/content", cancellation)).Select(ResultOf)];
    }

    public Task Cancel(ProviderLine line, string id, CancellationToken cancellation) =>
        Http(line).PostForId($"batches/{Uri.EscapeDataString(id)}/cancel", null, cancellation);

    private static HttpClient Http(ProviderLine line)
    {
        line.Http.DefaultRequestHeaders.Authorization = line.Bearer;
        return line.Http;
    }

    private static BatchResult ResultOf(JsonNode result)
    {
        var (id, body) = ((string)result["custom_id"]!, result["response"]?["body"]);
        if ((int?)result["response"]?["status_code"] != 200) return new(id, "", null);
        var usage = body?["usage"];
        return new(id, (string?)body?["choices"]?[0]?["message"]?["content"] ?? "", new()
        {
            InputTokens = (long?)usage?["prompt_tokens"] ?? 0,
            CachedTokens = (long?)usage?["prompt_tokens_details"]?["cached_tokens"] ?? 0,
            OutputTokens = (long?)usage?["completion_tokens"] ?? 0,
            ReasoningTokens = (long?)usage?["completion_tokens_details"]?["reasoning_tokens"] ?? 0,
        });
    }
}

/// <summary>The Message Batches API of Anthropic.</summary>
internal sealed class AnthropicBatches : IBatchEndpoint
{
    private const string Route = "v1/messages/batches";

    public async Task<string> Submit(
        ProviderLine line, string model, IEnumerable<(string Id, string Text)> prompts, int maxOutputTokens, CancellationToken cancellation)
    {
        var requests = prompts.Select(prompt =>
            new JsonObject
            {
                ["custom_id"] = prompt.Id,
                ["params"] = BatchJson.Request(model, prompt.Text, "max_tokens", maxOutputTokens)
            });
        using var batch = JsonContent.Create(new { requests });
        return await Http(line).PostForId(Route, batch, cancellation);
    }

    /// <summary>The batch names the address of its results. The node builds that address itself, so the secret goes nowhere else.</summary>
    public async Task<IReadOnlyList<BatchResult>?> Poll(ProviderLine line, string id, CancellationToken cancellation)
    {
        var batch = (await Http(line).GetFromJsonAsync<JsonNode>($"{Route}/{Uri.EscapeDataString(id)}", cancellation))!;
        if ((string?)batch["processing_status"] != "ended") return null;
        return [.. (await Http(line).GetLines($"{Route}/{Uri.EscapeDataString(id)}/results", cancellation)).Select(ResultOf)];
    }

    public Task Cancel(ProviderLine line, string id, CancellationToken cancellation) =>
        Http(line).PostForId($"{Route}/{Uri.EscapeDataString(id)}/cancel", null, cancellation);

    private static HttpClient Http(ProviderLine line)
    {
        var headers = line.Http.DefaultRequestHeaders;
        headers.Clear();
        headers.Add("x-api-key", line.Secret);
        headers.Add("anthropic-version", "2023-06-01");
        return line.Http;
    }

    private static BatchResult ResultOf(JsonNode result)
    {
        var (id, message) = ((string)result["custom_id"]!, result["result"]?["message"]);
        if ((string?)result["result"]?["type"] != "succeeded") return new(id, "", null);
        var (cached, written) = (Count("cache_read_input_tokens"), Count("cache_creation_input_tokens"));
        return new(id, string.Concat((message?["content"]?.AsArray() ?? []).Select(block => (string?)block?["text"])), new()
        {
            InputTokens = Count("input_tokens") + cached + written,
            CachedTokens = cached,
            CacheWriteTokens = written,
            OutputTokens = Count("output_tokens"),
        });

        long Count(string name) => (long?)message?["usage"]?[name] ?? 0;
    }
}

/// <summary>The JSON that both endpoints share.</summary>
internal static class BatchJson
{
    public static JsonObject Request(string model, string prompt, string limitName, int limit) => new()
    {
        ["model"] = model,
        [limitName] = limit,
        ["messages"] = new JsonArray(new JsonObject { ["role"] = "user", ["content"] = prompt }),
    };

    public static async Task<string> PostForId(this HttpClient http, string path, HttpContent? content, CancellationToken cancellation)
    {
        using var response = await http.PostAsync(path, content, cancellation);
        var answer = await response.Content.ReadFromJsonAsync<JsonNode>(cancellation);
        return (string?)answer?["id"] ?? throw new InvalidDataException("the answer has no id");
    }

    public static async Task<IEnumerable<JsonNode>> GetLines(this HttpClient http, string path, CancellationToken cancellation) =>
        (await http.GetStringAsync(path, cancellation)).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonNode.Parse(line)!);
}
