using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Benchmarks;

/// <summary>Sends MCP requests with one token.</summary>
internal sealed class McpLoad(Uri url, string token) : IDisposable
{
    private const string Newest = "2026-07-28";
    private const string WithSessions = "2025-11-25";

    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => http.Dispose();

    /// <summary>Calls a tool without arguments, and returns its structured result.</summary>
    public async Task<JsonNode> Call(string tool)
    {
        using var response = await SendCall(tool, CreateCall(tool));
        return (await ReadResult(response))["structuredContent"]!.DeepClone();
    }

    /// <summary>Returns the calls a second of several connections, each of which waits for its answer.</summary>
    public async Task<double> MeasureRate(string tool, int connections, TimeSpan duration)
    {
        var body = CreateCall(tool);
        var clock = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, connections).Select(async _ =>
        {
            var count = 0;
            for (; clock.Elapsed < duration; count++)
            {
                using var response = await SendCall(tool, body);
                var answer = await response.Content.ReadAsByteArrayAsync();
                if (answer.AsSpan().IndexOf("\"structuredContent\""u8) < 0)
                {
                    throw new InvalidDataException(Encoding.UTF8.GetString(answer));
                }
            }

            return count;
        }));
        return counts.Sum() / clock.Elapsed.TotalSeconds;
    }

    /// <summary>Opens a session as a client that can sample, and lists the tools. Its connection stays open.</summary>
    /// <returns>The bytes of the tool list's whole answer.</returns>
    public async Task<long> Connect()
    {
        var parameters = new
        {
            protocolVersion = WithSessions,
            capabilities = new { sampling = new { } },
            clientInfo = new { name = "idle", version = "1" },
        };
        using var opened = await Send(new { jsonrpc = "2.0", id = 1, method = "initialize", @params = parameters });
        (string, string)[] session =
            [("Mcp-Session-Id", opened.Headers.GetValues("Mcp-Session-Id").Single()), ("MCP-Protocol-Version", WithSessions)];
        using var initialized = await Send(new { jsonrpc = "2.0", method = "notifications/initialized" }, session);
        using var listed = await Send(new { jsonrpc = "2.0", id = 2, method = "tools/list" }, session);
        await ReadResult(listed);
        return (await listed.Content.ReadAsByteArrayAsync()).Length;
    }

    private static byte[] CreateCall(string name)
    {
        var meta = new Dictionary<string, object>
        {
            ["io.modelcontextprotocol/protocolVersion"] = Newest,
            ["io.modelcontextprotocol/clientCapabilities"] = new { },
        };
        return JsonSerializer.SerializeToUtf8Bytes(
            new { jsonrpc = "2.0", id = 1, method = "tools/call", @params = new { name, _meta = meta } });
    }

    private static async Task<JsonNode> ReadResult(HttpResponseMessage response)
    {
        var text = await response.Content.ReadAsStringAsync();
        return JsonNode.Parse(text[text.IndexOf('{', StringComparison.Ordinal)..])!["result"]
            ?? throw new InvalidDataException(text);
    }

    private Task<HttpResponseMessage> SendCall(string tool, byte[] body) =>
        Post(body, [("MCP-Protocol-Version", Newest), ("Mcp-Method", "tools/call"), ("Mcp-Name", tool)]);

    private Task<HttpResponseMessage> Send(object message, params (string, string)[] headers) =>
        Post(JsonSerializer.SerializeToUtf8Bytes(message), headers);

    private async Task<HttpResponseMessage> Post(byte[] body, (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
        request.Headers.Authorization = new("Bearer", token);
        request.Headers.TryAddWithoutValidation("Accept", "application/json, text/event-stream");
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return (await http.SendAsync(request)).EnsureSuccessStatusCode();
    }
}
