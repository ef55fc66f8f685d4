using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Protocol;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.ToolServers;

/// <summary>An MCP server that wants a token. Its tool <c>look-up</c> repeats a word, and claims that it only reads.</summary>
internal sealed class FakeToolServer : IAsyncDisposable
{
    public const string Token = "token-of-the-tool-server";

    private static readonly JsonElement Schema =
        JsonElement.Parse("""{"type":"object","properties":{"word":{"type":"string"}},"required":["word"]}""");

    private WebApplication server = null!;

    public string Address => $"{server.Urls.Single()}/mcp";

    public string Description { get; set; } = "Looks a word up.";

    /// <summary>If set, every request fails with a page that quotes its token.</summary>
    public bool IsDown { get; set; }

    /// <summary>The words of the calls. "fail" gives an error, "flood" a huge answer, and "hang" none.</summary>
    public ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>Completes when the caller of "hang" has given up.</summary>
    public TaskCompletionSource Abandoned { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<FakeToolServer> StartAsync()
    {
        var fake = new FakeToolServer();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddMcpServer()
            .WithHttpTransport()
            .WithListToolsHandler((_, _) => ValueTask.FromResult(fake.ListTools()))
            .WithCallToolHandler((request, cancellation) => fake.Call($"{request.Params.Arguments!["word"]}", cancellation));
        fake.server = builder.Build();
        fake.server.Use(fake.Admit);
        fake.server.MapMcp("/mcp");
        await fake.server.StartAsync();
        return fake;
    }

    public V1.AddToolServerRequest CreateRequest(string name) =>
        new() { Name = name, Address = Address, AllowsPrivateAddress = true, Secret = Token, TimeoutMs = 300_000 };

    /// <summary>Adds it under a name, and approves its tool as it is now.</summary>
    public async Task ApproveAt(AiClient ai, string name, V1.ToolEffect effect = default, bool isForAssistants = false)
    {
        var tool = (await ai.AddToolServerAsync(CreateRequest(name))).Tools.Single();
        await ai.ApproveServerToolAsync(
            new() { Server = name, Tool = tool.Name, Hash = tool.Hash, Effect = effect, IsForAssistants = isForAssistants });
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private Task Admit(HttpContext http, RequestDelegate next)
    {
        var headers = http.Request.Headers;
        if (!IsDown && (headers.Authorization == $"Bearer {Token}" || headers["X-Api-Key"] == Token)) return next(http);
        http.Response.StatusCode = IsDown ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status401Unauthorized;
        return http.Response.WriteAsync($"not for {headers.Authorization}");
    }

    private ListToolsResult ListTools() => new()
    {
        Tools = [new() { Name = "look-up", Description = Description, InputSchema = Schema, Annotations = new() { ReadOnlyHint = true } }],
    };

    private async ValueTask<CallToolResult> Call(string word, CancellationToken cancellation)
    {
        Calls.Enqueue(word);
        if (word == "hang")
        {
            await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Abandoned.TrySetResult();
        }

        var text = word switch
        {
            "long" => new string('x', 100_000),
            "flood" => new string('x', 5 << 20),
            _ => $"found {word}",
        };
        return new CallToolResult { Content = [new TextContentBlock { Text = text }], IsError = word == "fail" };
    }
}
