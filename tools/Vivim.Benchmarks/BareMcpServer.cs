using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Protocol;
using Vivim.Protocol;

namespace Vivim.Benchmarks;

/// <summary>The same SDK without tokens, limits or a database. Each tool answers with a constant from a file.</summary>
internal static class BareMcpServer
{
    /// <param name="resultsFile">A JSON object with the result of each tool.</param>
    public static async Task Serve(int port, string resultsFile)
    {
        var results = JsonElement.Parse(RegularFile.ReadText(resultsFile, maxBytes: 1 << 20)).EnumerateObject()
            .ToDictionary(tool => tool.Name, tool => (Json: tool.Value, Text: tool.Value.GetRawText()));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        builder.Services.AddMcpServer().WithHttpTransport().WithCallToolHandler((request, _) =>
        {
            var (json, text) = results[request.Params.Name];
            return ValueTask.FromResult(
                new CallToolResult { Content = [new TextContentBlock { Text = text }], StructuredContent = json });
        });
        await using var app = builder.Build();
        app.MapMcp("/mcp");
        await app.RunAsync();
    }
}
