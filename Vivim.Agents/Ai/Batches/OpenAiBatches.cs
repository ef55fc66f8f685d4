using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Batches;

/// <summary>The Batch API of OpenAI: a file of requests goes in, and files of answers and of errors come out.</summary>
internal sealed class OpenAiBatches : IBatchEndpoint
{
    private const string Route = "/v1/chat/completions";

    public async Task<string> Submit(
        ProviderClient client, string model, IEnumerable<BatchPrompt> prompts, int maxOutputTokens,
        CancellationToken cancellation)
    {
        var requests = prompts.Select(prompt => new JsonObject
        {
            ["custom_id"] = prompt.Id,
            ["method"] = "POST",
            ["url"] = Route,
            ["body"] = BatchJson.CreateRequest(model, prompt.Text, "max_completion_tokens", maxOutputTokens),
        }.ToJsonString());
        using var form = new MultipartFormDataContent
        {
            { new StringContent("batch"), "purpose" },
            { new StringContent(string.Join('\n', requests)), "file", "batch.jsonl" },
        };
        var file = await client.PostForId("files", form, cancellation);
        using var batch = JsonContent.Create(new { input_file_id = file, endpoint = Route, completion_window = "24h" });
        try
        {
            await client.RenewPermit(cancellation);
            return await client.PostForId("batches", batch, cancellation);
        }
        catch (Exception e) when (e is CallRefusedException or ProviderErrorException { Error.Status: < 500 })
        {
            await TryDelete(client, file, cancellation);
            throw;
        }
    }

    public async Task<BatchOutcome?> Poll(ProviderClient client, string id, CancellationToken cancellation)
    {
        var batch = await client.GetJson($"batches/{Uri.EscapeDataString(id)}", cancellation);
        var status = batch.Text("status");
        if (status is not ("completed" or "failed" or "expired" or "cancelled")) return null;
        List<BatchResult> results = [];
        foreach (var file in ((string?[])[batch.Text("output_file_id"), batch.Text("error_file_id")]).OfType<string>())
        {
            var lines = await client.GetLines($"files/{Uri.EscapeDataString(file)}/content", cancellation);
            results.AddRange(lines.Select(ReadResult));
        }

        if (batch.Text("input_file_id") is { } input) await TryDelete(client, input, cancellation);
        var errors = batch.Get("errors").Items("data").Select(BatchJson.Describe);
        return new(results, string.Join("; ", errors.Prepend($"the batch has ended as {status}")));
    }

    public Task Cancel(ProviderClient client, string id, CancellationToken cancellation) =>
        client.PostForId($"batches/{Uri.EscapeDataString(id)}/cancel", null, cancellation);

    private static async Task TryDelete(ProviderClient client, string file, CancellationToken cancellation)
    {
        try
        {
            await client.Fetch(HttpMethod.Delete, $"files/{Uri.EscapeDataString(file)}", null, cancellation);
        }
        catch (Exception e) when (e is ProviderErrorException or HttpRequestException)
        {
            // An earlier poll may have deleted the file, and its results matter more.
        }
    }

    private static BatchResult ReadResult(JsonElement result)
    {
        var id = result.Text("custom_id") ?? "";
        var body = result.Get("response").Get("body");
        if (result.Get("response").Number("status_code") != 200)
            return new(id, "", null, BatchJson.Describe(result.Find("error") ?? body.Get("error")));
        var message = body.Items("choices").FirstOrDefault().Get("message");
        var text = message.Text("content") ?? message.Text("refusal") ?? "";
        return new(id, text, UsageReader.ReadOpenAi(body.Get("usage")), null);
    }
}
