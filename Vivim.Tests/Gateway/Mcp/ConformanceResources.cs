using System.ComponentModel;
using System.Text.Json;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The resources that the conformance runner reads or subscribes to.</summary>
internal static class ConformanceResources
{
    private const string BinaryUri = "test://static-binary";

    [McpServerResource(UriTemplate = "test://static-text", MimeType = "text/plain"), Description("Fixed text.")]
    public static string ReadText() => "This is the content of the static text resource.";

    [McpServerResource(UriTemplate = BinaryUri, MimeType = "image/png"), Description("A fixed image.")]
    public static ResourceContents ReadImage() =>
        BlobResourceContents.FromBytes(ConformanceContent.Png, BinaryUri, "image/png");

    [McpServerResource(UriTemplate = "test://template/{id}/data", MimeType = "application/json")]
    [Description("Echoes the id in its URI.")]
    public static string ReadTemplate(string id) =>
        JsonSerializer.Serialize(new { id, templateTest = true, data = $"Data for ID: {id}" });

    [McpServerResource(UriTemplate = "test://watched-resource", MimeType = "text/plain")]
    [Description("Never changes, so a subscriber is owed no update.")]
    public static string ReadWatched() => "Unchanged.";
}
