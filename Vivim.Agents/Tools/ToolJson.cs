using System.Text;
using System.Text.Json;
using Json.Schema;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Tools;

/// <summary>Validates the arguments and results of tools.</summary>
internal static class ToolJson
{
    private static readonly JsonDocumentOptions Shallow = new() { MaxDepth = 16, AllowDuplicateProperties = false };

    /// <param name="what">Names the value in a refusal.</param>
    /// <exception cref="CallRefusedException">The given reason.</exception>
    public static JsonElement Parse(string json, JsonSchema schema, int maxBytes, string what, ErrorReason otherwise)
    {
        JsonElement value;
        try
        {
            value = Encoding.UTF8.GetByteCount(json) <= maxBytes
                ? JsonElement.Parse(json, Shallow)
                : throw new JsonException();
        }
        catch (JsonException)
        {
            throw otherwise.Because($"{what} must be JSON of at most {maxBytes} bytes and {Shallow.MaxDepth} levels");
        }

        var verdict = schema.Evaluate(value, new() { OutputFormat = OutputFormat.List });
        if (verdict.IsValid) return value;
        var fault = verdict.Details?.LastOrDefault(detail => detail.Errors is { Count: > 0 }) ?? verdict;
        var problem = $"{fault.EvaluationPath}".EndsWith("/additionalProperties", StringComparison.Ordinal)
            ? "there is no such property"
            : fault.Errors?.Values.FirstOrDefault();
        var location = PrintableText.Of($"{fault.InstanceLocation}", Tool.MaxNameLength);
        throw otherwise.Because($"{what} must fit the tool's schema, at '{location}': {problem}");
    }
}
