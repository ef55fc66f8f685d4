using System.Text.Json;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>
/// Claude enforces only a subset of JSON Schema, and refuses a strict tool beyond it.
/// Frameworks make every tool strict by default, so such a tool goes to Claude with its whole schema, but unenforced.
/// </summary>
internal static class ClaudeSchemas
{
    private const int MaxStrictTools = 20;

    private static readonly string[] Unsupported =
    [
        "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength", "maxItems",
        "uniqueItems", "oneOf", "not", "patternProperties", "propertyNames", "prefixItems", "$ref",
    ];

    /// <returns>The names of the strict tools that Claude can enforce.</returns>
    public static HashSet<string> ChooseStrict(IEnumerable<FunctionTool> tools) =>
    [
        .. tools.Where(tool => tool is { IsStrict: true, Parameters: { } schema } && IsEnforceable(schema))
            .Select(tool => tool.Name)
            .Take(MaxStrictTools),
    ];

    private static bool IsEnforceable(JsonElement schema)
    {
        if (Unsupported.Any(keyword => schema.Find(keyword) is not null) || schema.Number("minItems") > 1) return false;
        if (schema.Text("type") == "object" && schema.Get("additionalProperties").ValueKind != JsonValueKind.False)
            return false;
        var properties = schema.Get("properties") is { ValueKind: JsonValueKind.Object } named
            ? named.EnumerateObject().Select(property => property.Value)
            : [];
        return properties.Concat(schema.Items("anyOf")).Concat(schema.Items("allOf")).All(IsEnforceable)
            && (schema.Find("items") is not { } items || IsEnforceable(items));
    }
}
