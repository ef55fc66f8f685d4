using System.ComponentModel;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using static Vivim.Tests.Gateway.Mcp.ConformanceContent;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Conformance tools that ask the client nothing: content, errors and notifications.</summary>
internal static class ConformanceTools
{
    // The runner wants notifications spread over the call.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    [McpServerTool(Name = "test_simple_text"), Description("Returns text.")]
    public static string GetText() => "This is a simple text response for testing.";

    [McpServerTool(Name = "test_image_content"), Description("Returns an image.")]
    public static ContentBlock GetImage() => CreateImage();

    [McpServerTool(Name = "test_audio_content"), Description("Returns a sound.")]
    public static ContentBlock GetAudio() => AudioContentBlock.FromBytes(Wav, "audio/wav");

    [McpServerTool(Name = "test_embedded_resource"), Description("Returns an embedded resource.")]
    public static ContentBlock GetResource() =>
        Embed("test://embedded-resource", "text/plain", "This is an embedded resource content.");

    [McpServerTool(Name = "test_multiple_content_types"), Description("Returns text, an image and a resource.")]
    public static ContentBlock[] GetMixedContent() =>
    [
        CreateText("Multiple content types test:"),
        CreateImage(),
        Embed("test://mixed-content-resource", "application/json", """{"test":"data","value":123}"""),
    ];

    [McpServerTool(Name = "test_error_handling"), Description("Always fails.")]
    public static string Fail() => throw new McpException("This tool intentionally returns an error for testing");

    [McpServerTool(Name = "test_missing_capability"), Description("Refuses a client that cannot sample.")]
    public static string RequireSampling(McpServer server)
    {
        if (server.ClientCapabilities?.Sampling is null)
            throw new MissingRequiredClientCapabilityException(new() { Sampling = new() }, "This tool needs sampling.");
        return "The client can sample.";
    }

    [McpServerTool(Name = "test_tool_with_progress"), Description("Reports progress three times.")]
    public static async Task<string> ReportProgressAsync(
        IProgress<ProgressNotificationValue> progress, CancellationToken cancellation)
    {
        foreach (var percent in new[] { 0, 50, 100 })
        {
            progress.Report(new() { Progress = percent, Total = 100 });
            // Report does not wait for the write, so the result could overtake the last one.
            await Task.Delay(Pause, cancellation);
        }
        return "Done.";
    }

    [McpServerTool(Name = "test_tool_with_logging"), Description("Logs three messages.")]
    public static async Task<string> LogStepsAsync(McpServer server, CancellationToken cancellation)
    {
        foreach (var step in new[] { "Tool execution started", "Tool processing data", "Tool execution completed" })
        {
            Log(server, step);
            await Task.Delay(Pause, cancellation);
        }
        return "Done.";
    }

    [McpServerTool(Name = "test_logging_tool"), Description("Logs a message, which only a client that asked may get.")]
    public static string LogOnce(McpServer server)
    {
        Log(server, "The tool ran.");
        return "Done.";
    }

    // Through the SDK's logger, so that the runner checks the SDK's level filter and not one of ours.
    private static void Log(McpServer server, string message)
    {
        using var provider = server.AsClientLoggerProvider();
        provider.CreateLogger("conformance").LogInformation("{Message}", message);
    }
}
