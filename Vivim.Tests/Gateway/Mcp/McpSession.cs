using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The HTTP status of an answer, and its JSON-RPC message.</summary>
internal sealed record McpAnswer(HttpStatusCode Status, JsonNode Message)
{
    public JsonNode Result => Message["result"] ?? throw new InvalidOperationException($"{Status}: {Message}");

    public string Error => $"{Message["error"]?["message"]}";
}

/// <summary>Sends plain requests of the revision 2026-07-28, including those that no SDK would send.</summary>
internal sealed record McpSession(Uri Url, string Token)
{
    private const string Version = "2026-07-28";

    private static readonly HttpClient Http = new();

    public object Capabilities { get; init; } = new { };

    public async Task<McpAnswer> Post(string body, Action<HttpRequestMessage>? adjust = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Url);
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Add("Accept", "application/json, text/event-stream");
        if (Token.Length > 0) request.Headers.Authorization = new("Bearer", Token);
        adjust?.Invoke(request);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        var json = text.Split('\n').FirstOrDefault(line => line.StartsWith("data: ", StringComparison.Ordinal))?[6..]
            ?? text;
        return new McpAnswer(response.StatusCode, JsonNode.Parse(json)!);
    }

    public Task<McpAnswer> Send(string method, object? parameters = null, Action<HttpRequestMessage>? adjust = null)
    {
        var members = JsonSerializer.SerializeToNode(parameters ?? new { })!.AsObject();
        members["_meta"] = new JsonObject
        {
            ["io.modelcontextprotocol/protocolVersion"] = Version,
            ["io.modelcontextprotocol/clientCapabilities"] = JsonSerializer.SerializeToNode(Capabilities),
        };
        return Post(JsonSerializer.Serialize(new { jsonrpc = "2.0", id = 1, method, @params = members }), request =>
        {
            request.Headers.Add("MCP-Protocol-Version", Version);
            request.Headers.Add("Mcp-Method", method);
            if ((members["name"] ?? members["uri"]) is { } name) request.Headers.Add("Mcp-Name", $"{name}");
            adjust?.Invoke(request);
        });
    }

    /// <summary>Calls a tool, and returns its structured result.</summary>
    public async Task<JsonNode> Call(string name, object? arguments = null)
    {
        var result = (await Send("tools/call", new { name, arguments })).Result;
        return result["structuredContent"] ?? throw new InvalidOperationException($"{result}");
    }

    /// <summary>Calls a tool that must fail, and returns its text.</summary>
    public async Task<string> Fail(string name, object? arguments = null)
    {
        var result = (await Send("tools/call", new { name, arguments })).Result;
        Assert.True((bool?)result["isError"], $"{result}");
        return $"{result["content"]![0]!["text"]}";
    }

    public async Task<JsonNode> Read(string uri) =>
        JsonNode.Parse($"{(await Send("resources/read", new { uri })).Result["contents"]![0]!["text"]}")!;

    public Task<JsonNode> Await(JsonNode decision, string status) => Eventually.ValueAsync(
        () => Call("read_decision", new { decision = (long)decision["decision"]! }),
        now => $"{now["status"]}" == status,
        now => $"{now}",
        TimeSpan.FromMinutes(2));
}
