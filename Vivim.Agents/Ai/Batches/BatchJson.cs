using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Batches;

/// <summary>The JSON that both endpoints share.</summary>
internal static class BatchJson
{
    public static JsonObject CreateRequest(string model, string prompt, string limitName, int limit) => new()
    {
        ["model"] = model,
        [limitName] = limit,
        ["messages"] = new JsonArray(new JsonObject { ["role"] = "user", ["content"] = prompt }),
    };

    public static async Task<string> PostForId(
        this ProviderClient client, string path, HttpContent? content, CancellationToken cancellation)
    {
        var answer = await client.Fetch(HttpMethod.Post, path, content, cancellation);
        return JsonElement.Parse(answer.Span).Text("id") ?? throw new InvalidDataException("the answer has no id");
    }

    public static async Task<JsonElement> GetJson(
        this ProviderClient client, string path, CancellationToken cancellation) =>
        JsonElement.Parse((await client.Fetch(HttpMethod.Get, path, null, cancellation)).Span);

    public static async Task<IEnumerable<JsonElement>> GetLines(
        this ProviderClient client, string path, CancellationToken cancellation)
    {
        var text = Encoding.UTF8.GetString((await client.Fetch(HttpMethod.Get, path, null, cancellation)).Span);
        return text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line));
    }

    /// <summary>Joins an error's code and message.</summary>
    public static string Describe(JsonElement error) =>
        string.Join(
            ": ", ((string?[])[error.Text("code") ?? error.Text("type"), error.Text("message")]).OfType<string>());
}
