using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Agents.Health;

/// <summary>Builds the JSON Schemas of tools whose arguments are a few names and numbers.</summary>
internal static class ToolSchema
{
    /// <summary>An argument's name and schema.</summary>
    public sealed record Argument(string Name, JsonObject Schema)
    {
        public bool IsOptional { get; init; }
    }

    public static JsonElement Of(params Argument[] arguments) => JsonSerializer.SerializeToElement(new
    {
        type = "object",
        properties = arguments.ToDictionary(argument => argument.Name, argument => argument.Schema),
        required = arguments.Where(argument => !argument.IsOptional).Select(argument => argument.Name),
        additionalProperties = false,
    });

    public static Argument Text(string name, string description, int maxLength = 128) =>
        new(name, new() { ["type"] = "string", ["description"] = description, ["maxLength"] = maxLength });

    public static Argument Number(string name, string description, long maximum) =>
        new(name, new() { ["type"] = "integer", ["description"] = description, ["minimum"] = 1, ["maximum"] = maximum });

    /// <summary>Returns a text argument, which is empty if it is left out.</summary>
    public static string GetText(this JsonElement arguments, string name) =>
        arguments.TryGetProperty(name, out var text) ? $"{text}" : "";

    /// <summary>JSON Schema takes 5.0 for an integer too.</summary>
    public static long GetNumber(this JsonElement arguments, string name) => (long)arguments.GetProperty(name).GetDouble();
}
