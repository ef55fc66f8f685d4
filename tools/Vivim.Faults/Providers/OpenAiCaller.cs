using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Vivim.Faults.Providers;

/// <summary>What a call of OpenAI's protocol has returned.</summary>
internal sealed record OpenAiReply(int Status, string Body, IReadOnlyDictionary<string, string> Headers)
{
    /// <summary>The code of the error in the body or in a stream's last event, or null.</summary>
    public string? Error => Body.LastIndexOf("{\"error\"", StringComparison.Ordinal) is var at and >= 0
        ? (string?)JsonNode.Parse(Body[at..])!["error"]!["code"]
        : null;
}

/// <summary>Calls a node's OpenAI routes with a virtual key.</summary>
internal static class OpenAiCaller
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Asks for at most 20 tokens.</summary>
    public static Task<OpenAiReply> ChatAsync(
        Uri node, string secret, string model = "auto", bool stream = false, string content = "hello") =>
        PostAsync(node, secret, "chat/completions", JsonContent.Create(new
        {
            model,
            stream,
            max_tokens = 20,
            messages = new[] { new { role = "user", content } },
        }));

    public static async Task<OpenAiReply> PostAsync(Uri node, string secret, string route, HttpContent body)
    {
        await body.LoadIntoBufferAsync();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node, $"/v1/{route}")) { Content = body };
        (request.Headers.Authorization, request.Headers.ExpectContinue) = (new("Bearer", secret), body.Headers.ContentLength > 1 << 20);
        using var response = await Http.SendAsync(request);
        var headers = response.Headers.ToDictionary(header => header.Key, header => header.Value.First(), StringComparer.OrdinalIgnoreCase);
        return new((int)response.StatusCode, await response.Content.ReadAsStringAsync(), headers);
    }
}
