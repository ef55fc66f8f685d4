using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Vivim.Cli.Output;

namespace Vivim.Cli.Mcp;

/// <summary>
/// Relays JSON-RPC between a client's standard streams and a node's <c>/mcp</c>. It interprets no message, so every
/// revision works. A request that the node does not answer gets an error, and the next one is tried afresh.
/// </summary>
internal sealed class StdioBridge(Uri url, string token, Terminal terminal)
{
    /// <summary>How long open requests may take once the input has ended.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMinutes(1);

    private readonly Lock writing = new();

    /// <summary>Runs until the input ends.</summary>
    public async Task RunAsync(TextReader input, CancellationToken cancellationToken)
    {
        // A user may take minutes over an approval.
        using var handler = new SocketsHttpHandler { UseProxy = !url.IsLoopback };
        using var http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        await using var transport = new HttpClientTransport(CreateOptions(), http);
        var node = await transport.ConnectAsync(cancellationToken);
        var answering = RelayAnswersAsync(node, cancellationToken);
        await using (node)
        {
            List<Task> pending = [];
            while (await Task.Run(input.ReadLine, cancellationToken).WaitAsync(cancellationToken) is { } line)
            {
                if (Parse(line) is not { } message) continue;
                pending.RemoveAll(sending => sending.IsCompleted);
                pending.Add(SendAsync(node, message, cancellationToken));

                // Later messages need the session that this one opens.
                if (message is JsonRpcRequest { Method: RequestMethods.Initialize }) await pending[^1];
            }

            await Task.WhenAll(pending).WaitAsync(DrainTimeout, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await answering;
    }

    private HttpClientTransportOptions CreateOptions() => new()
    {
        Endpoint = url,
        TransportMode = HttpTransportMode.StreamableHttp,
        AdditionalHeaders = new Dictionary<string, string> { ["Authorization"] = $"Bearer {token}" },
        EnableStandaloneGetStream = false,
        OwnsSession = false,
    };

    private JsonRpcMessage? Parse(string line)
    {
        if (string.IsNullOrWhiteSpace(line)) return null;
        try
        {
            return JsonSerializer.Deserialize<JsonRpcMessage>(line, McpJsonUtilities.DefaultOptions)
                ?? throw new JsonException();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            WriteError(default, McpErrorCode.ParseError, "the line is not a JSON-RPC message");
            return null;
        }
    }

    private async Task SendAsync(ITransport node, JsonRpcMessage message, CancellationToken cancellationToken)
    {
        try
        {
            await node.SendMessageAsync(message, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var cause = e is HttpRequestException { StatusCode: null } or IOException
                ? $"no node answers at {url}: {e.Message}"
                : e.Message;
            terminal.Remark($"vivim: {cause}");
            if (message is not JsonRpcRequest request) return;

            // A client reads from the data which revisions it could fall back to.
            var data = e is UnsupportedProtocolVersionException versions
                ? JsonSerializer.SerializeToNode(new { supported = versions.Supported, requested = versions.Requested })
                : null;
            WriteError(request.Id, (e as McpProtocolException)?.ErrorCode ?? McpErrorCode.InternalError, cause, data);
        }
    }

    private async Task RelayAnswersAsync(ITransport node, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var message in node.MessageReader.ReadAllAsync(cancellationToken)) Write(message);
        }
        catch (ClientTransportClosedException)
        {
            // The transport ends its messages this way when it is disposed.
        }
    }

    private void WriteError(RequestId id, McpErrorCode code, string message, JsonNode? data = null) =>
        Write(new JsonRpcError { Id = id, Error = new() { Code = (int)code, Message = message, Data = data } });

    private void Write(JsonRpcMessage message)
    {
        var json = JsonSerializer.Serialize(message, McpJsonUtilities.DefaultOptions);
        lock (writing) terminal.WriteJsonLine(json);
    }
}
