using System.Net.Http.Headers;
using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Vivim.Agents.Ai.Providers;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// One MCP session over streamable HTTP. The node declares no capability, so a server can ask it for nothing.
/// Each method throws <see cref="CallRefusedException"/> with TOOL_FAILED, and no message or result has the secret.
/// </summary>
internal sealed class ServerSession(V1.ToolServer server, string secret, HttpMessageInvoker network) : IAsyncDisposable
{
    private const int MaxAnswerBytes = 4 << 20;
    private const int MaxTools = 500;
    private const int MaxPages = 50;
    private const int MaxCauseLength = 300;

    /// <summary>How long the end of a session may take. A stop waits for it.</summary>
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource closing = new();
    private HttpClientTransport? transport;
    private McpClient? client;

    /// <summary>Begins the session, and lists the server's tools.</summary>
    public Task<List<V1.ServerTool>> Open(CancellationToken cancellation) => BlameServer(Connect(cancellation), cancellation);

    /// <summary>Calls a tool once. A refusal means that the server may have acted.</summary>
    public Task<ServerAnswer> Call(string ownName, JsonElement arguments, CancellationToken cancellation) =>
        BlameServer(Send(ownName, arguments, cancellation), cancellation);

    public async ValueTask DisposeAsync()
    {
        closing.CancelAfter(Farewell);
        if (client is not null) await client.DisposeAsync();
        if (transport is not null) await transport.DisposeAsync();
        closing.Dispose();
    }

    /// <summary>A structured result repeats the text, so it counts only without one.</summary>
    private static string ReadText(CallToolResult result)
    {
        var texts = result.Content.Select(block => block switch
        {
            TextContentBlock text => text.Text,
            EmbeddedResourceBlock { Resource: TextResourceContents resource } => resource.Text,
            ResourceLinkBlock link => link.Uri,
            _ => $"[{block.Type} left out]",
        });
        var isOnlyStructured = result.StructuredContent is not null && !result.Content.OfType<TextContentBlock>().Any();
        return string.Join('\n', isOnlyStructured ? texts.Prepend($"{result.StructuredContent}") : texts);
    }

    private async Task<List<V1.ServerTool>> Connect(CancellationToken cancellation)
    {
        var http = new HttpClient(new GuardedHandler(server, secret, network, closing.Token))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        var options = new HttpClientTransportOptions
        {
            Endpoint = new Uri(server.Address),
            TransportMode = HttpTransportMode.StreamableHttp,
            EnableStandaloneGetStream = false,
        };
        transport = new HttpClientTransport(options, http, ownsHttpClient: true);
        var identity = new Implementation { Name = "vivim", Version = $"{typeof(ServerSession).Assembly.GetName().Version}" };
        client = await McpClient.CreateAsync(transport, new() { ClientInfo = identity }, cancellationToken: cancellation);
        return await ListTools(client, cancellation);
    }

    private async Task<ServerAnswer> Send(string ownName, JsonElement arguments, CancellationToken cancellation)
    {
        var request = new CallToolRequestParams
        {
            Name = ownName,
            Arguments = arguments.EnumerateObject().ToDictionary(argument => argument.Name, argument => argument.Value),
        };
        try
        {
            var result = await Invariant.Present(client, "the session is open").CallToolAsync(request, cancellation);
            return new ServerAnswer(HideSecret(ReadText(result)), IsError: result.IsError == true);
        }
        catch (McpProtocolException e)
        {
            return new ServerAnswer(HideSecret(e.Message), IsError: true);
        }
    }

    private async Task<List<V1.ServerTool>> ListTools(McpClient open, CancellationToken cancellation)
    {
        List<V1.ServerTool> tools = [];
        var request = new ListToolsRequestParams();
        for (var pages = 0; pages < MaxPages; pages++)
        {
            var page = await open.ListToolsAsync(request, cancellation);
            tools.AddRange(page.Tools.Select(tool =>
                ApprovalCore.Describe(server.Name, tool.Name, tool.Description ?? "", tool.InputSchema, tool.OutputSchema)));
            if (tools.Count > MaxTools || tools.Sum(tool => tool.CalculateSize()) > MaxAnswerBytes / 2) break;
            if (string.IsNullOrEmpty(page.NextCursor)) return [.. tools.DistinctBy(tool => tool.OwnName)];
            request = new ListToolsRequestParams { Cursor = page.NextCursor };
        }

        throw new InvalidDataException($"it lists more than {MaxTools} tools, {MaxPages} pages or {MaxAnswerBytes / 2} bytes");
    }

    /// <summary>A server can make the library throw nearly anything, so every failure counts as the server's.</summary>
    private async Task<T> BlameServer<T>(Task<T> exchange, CancellationToken cancellation)
    {
        try
        {
            return await exchange;
        }
        catch (Exception e)
        {
            cancellation.ThrowIfCancellationRequested();
            var cause = e.GetBaseException() is CallRefusedException forbidden ? forbidden.Message : e.Message;
            throw ErrorReason.ToolFailed.Because(
                $"the tool server {server.Name} has failed: {PrintableText.Of(HideSecret(cause), MaxCauseLength)}");
        }
    }

    private string HideSecret(string text) => secret.Length == 0 ? text : text.Replace(secret, "[secret]", StringComparison.Ordinal);

    /// <summary>Adds the secret, sends through the guarded connections, and bounds each answer.</summary>
    private sealed class GuardedHandler(V1.ToolServer server, string secret, HttpMessageInvoker network, CancellationToken closed)
        : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (server.Header.Length > 0) request.Headers.TryAddWithoutValidation(server.Header, secret);
            else if (secret.Length > 0) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", secret);

            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, closed);
            var response = await network.SendAsync(request, either.Token);
            var body = await response.Content.ReadAsStreamAsync(either.Token);
            var bounded = new StreamContent(new BoundedAnswer(body, MaxAnswerBytes, Timeout.InfiniteTimeSpan));
            bounded.Headers.ContentType = response.Content.Headers.ContentType;
            response.Content = bounded;
            return response;
        }
    }
}
