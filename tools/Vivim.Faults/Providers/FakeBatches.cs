using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Vivim.Faults.Providers;

/// <summary>
/// The batch endpoints of OpenAI and Anthropic, at half the price. A batch ends at its second poll, with its results in reverse order.
/// A cancelled batch answers only its first prompt.
/// </summary>
internal sealed class FakeBatches
{
    private readonly ConcurrentDictionary<string, Batch> known = new();

    public async Task ServeAsync(HttpContext http, string provider, FakeProvider.Account account)
    {
        var route = http.Request.Path.Value!.Split('/').SkipWhile(part => part is not ("files" or "batches")).ToArray();
        var answer = route switch
        {
            ["files"] => Describe(Add(await LinesAsync(http))),
            ["batches"] => await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted) switch
            {
                { } body when body["input_file_id"] is { } file => Describe((string)file!),
                var body => Describe(Add([.. body!["requests"]!.AsArray().OfType<JsonNode>()])),
            },
            ["batches", var id] => Describe(id, known[id] = known[id] with { Polls = known[id].Polls + 1 }),
            ["batches", var id, "cancel"] => Describe(id, known[id] = known[id] with { Requests = known[id].Requests[..1] }),
            _ => Results(route[1], provider, account),
        };
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(answer, http.RequestAborted);
    }

    private static async Task<List<JsonNode>> LinesAsync(HttpContext http)
    {
        using var file = new StreamReader((await http.Request.ReadFormAsync(http.RequestAborted)).Files["file"]!.OpenReadStream());
        return [.. (await file.ReadToEndAsync(http.RequestAborted)).Split('\n').Select(line => JsonNode.Parse(line)!)];
    }

    private static string Describe(string id, Batch? batch = null) => JsonSerializer.Serialize(batch is { Polls: > 1 }
        ? new { id, status = "completed", processing_status = "ended", output_file_id = (string?)id }
        : new { id, status = "in_progress", processing_status = "in_progress", output_file_id = (string?)null });

    private string Add(List<JsonNode> requests)
    {
        var id = $"{Guid.NewGuid():n}";
        known[id] = new(requests, 0, false);
        return id;
    }

    private string Results(string id, string provider, FakeProvider.Account account)
    {
        var batch = known[id];
        known[id] = batch with { IsBilled = true };
        return string.Join('\n', Enumerable.Reverse(batch.Requests).Select(request =>
        {
            var (body, name) = ((request["body"] ?? request["params"])!, (string?)request["custom_id"]);
            var answer = new FakeAnswer(provider, (string)body["model"]!, body);
            if (!batch.IsBilled) account.Charge(answer.Bill(share: 0.5m));
            return provider == "openai"
                ? JsonSerializer.Serialize(new { custom_id = name, response = new { status_code = 200, body = answer.Whole() } })
                : JsonSerializer.Serialize(new { custom_id = name, result = new { type = "succeeded", message = answer.Whole() } });
        }));
    }

    private sealed record Batch(List<JsonNode> Requests, int Polls, bool IsBilled);
}
