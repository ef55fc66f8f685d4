using System.Text.Json;
using ModelContextProtocol.Protocol;
using Vivim.Agents.Grants;
using Vivim.Agents.SocialTools;
using Vivim.Gateway.Mcp;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Generates docs/reference/mcp.md from the lists that the MCP server sends to a client with every tool.</summary>
public sealed class McpReferenceTests
{
    [Fact]
    public void The_page_has_every_tool_resource_and_prompt()
    {
        // A tool uses the node's services only when it is called.
        var registry = new SocialToolRegistry(null!, null!, null!, null!, null!, null!, null!);
        var isReading = McpTools.List(registry.All.Select(GrantDelegate.Declare)).Tools
            .ToLookup(tool => tool.Annotations?.ReadOnlyHint == true);
        IEnumerable<string[]> resources =
        [
            .. McpResources.List(owner: "YOUR-DID").Resources.Select(one => FormatResource(one.Uri, one.Description)),
            .. McpResources.ListTemplates().ResourceTemplates.Select(one => FormatResource(one.UriTemplate, one.Description)),
        ];

        GeneratedFile.AssertBlocksCurrent(Repository.PathOf("docs", "reference", "mcp.md"), new()
        {
            ["reads"] = Markdown.FormatTable(["tool", "does", "arguments"], isReading[true].Select(FormatTool)),
            ["acts"] = Markdown.FormatTable(["tool", "does", "arguments"], isReading[false].Select(FormatTool)),
            ["resources"] = Markdown.FormatTable(["URI", "holds"], resources),
            ["prompts"] = Markdown.FormatTable(["prompt", "does", "arguments"], McpPrompts.List().Prompts.Select(FormatPrompt)),
        });
    }

    private static string[] FormatTool(Tool tool)
    {
        var hint = tool.Annotations?.DestructiveHint == true ? " Marked as destructive." : "";
        return [$"`{tool.Name}`", Markdown.FormatText($"{tool.Description}{hint}"), FormatProperties(tool.InputSchema, "<br>")];
    }

    private static string[] FormatResource(string uri, string? description) => [$"`{uri}`", Markdown.FormatText($"{description}")];

    private static string[] FormatPrompt(Prompt prompt)
    {
        var arguments = (prompt.Arguments ?? []).Select(
            argument => $"{FormatName(argument.Name, argument.Required == true)}: {argument.Description}");
        return [$"`{prompt.Name}`", $"{prompt.Description}", string.Join("<br>", arguments)];
    }

    /// <summary>Lists the members of an object's JSON Schema, each with its type and its description.</summary>
    private static string FormatProperties(JsonElement schema, string separator)
    {
        var required = ListTexts(schema, "required");
        return string.Join(separator, schema.GetProperty("properties").EnumerateObject().Select(property =>
        {
            var meaning = property.Value.TryGetProperty("description", out var text) ? $": {Markdown.FormatText($"{text}")}" : "";
            return $"{FormatName(property.Name, required.Contains(property.Name))} ({FormatType(property.Value)}){meaning}";
        }));
    }

    private static string FormatType(JsonElement schema)
    {
        if (ListTexts(schema, "enum") is [_, ..] choices) return Markdown.FormatCode(choices);
        return $"{schema.GetProperty("type")}" switch
        {
            "array" => $"list of {FormatType(schema.GetProperty("items"))}",
            "object" => $"object with {FormatProperties(schema, ", ")}",
            var scalar => scalar,
        };
    }

    private static string FormatName(string name, bool isRequired) => isRequired ? $"**`{name}`**" : $"`{name}`";

    private static List<string> ListTexts(JsonElement schema, string name) =>
        schema.TryGetProperty(name, out var list) ? [.. list.EnumerateArray().Select(item => $"{item}")] : [];
}
