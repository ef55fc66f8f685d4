using System.Text.Json.Nodes;
using ModelContextProtocol.Protocol;
using Vivim.Agents.SocialTools;
using Vivim.Protocol;

namespace Vivim.Gateway.Mcp.Apps;

/// <summary>
/// The views of the MCP Apps extension. Each is a static page without network access. The host passes it a tool's
/// result, so no user's text is ever part of the markup.
/// </summary>
internal static class UiResources
{
    public const string Extension = "io.modelcontextprotocol/ui";

    private const string MimeType = "text/html;profile=mcp-app";

    private static readonly View[] Views =
    [
        new("post", SocialToolNames.ReadThread, "Shows a post with its conversation."),
        new("profile", SocialToolNames.ReadProfile, "Shows a profile."),
    ];

    public static IEnumerable<Resource> List() => Views.Select(view => new Resource
    {
        Name = $"{view.Name}_view",
        Uri = view.Uri,
        Description = view.Description,
        MimeType = MimeType,
        Meta = CreateMeta(),
    });

    /// <summary>
    /// Hosts differ in whether they read the metadata from the list or from the contents, so both have it.
    /// </summary>
    public static TextResourceContents? Find(string uri) => Array.Find(Views, view => view.Uri == uri) is { } found
        ? new TextResourceContents { Uri = uri, MimeType = MimeType, Text = found.Html, Meta = CreateMeta() }
        : null;

    /// <summary>Returns the metadata that links a tool to its view, or null if it has none.</summary>
    public static JsonObject? LinkFrom(string tool) => Array.Find(Views, view => view.Tool == tool) is { } found
        ? new JsonObject { ["ui"] = new JsonObject { ["resourceUri"] = found.Uri } }
        : null;

    private static JsonObject CreateMeta() => new() { ["ui"] = new JsonObject { ["prefersBorder"] = true } };

    private static string ReadFile(string name)
    {
        var stream = typeof(UiResources).Assembly.GetManifestResourceStream(name);
        using var reader = new StreamReader(Invariant.Present(stream, "the views are embedded"));
        return reader.ReadToEnd();
    }

    private sealed record View(string Name, string Tool, string Description)
    {
        public string Uri { get; } = $"ui://vivim/{Name}";

        public string Html { get; } = ReadFile($"{Name}.html")
            .Replace("/* app.css */", ReadFile("app.css"), StringComparison.Ordinal)
            .Replace("/* app.js */", ReadFile("app.js"), StringComparison.Ordinal);
    }
}
