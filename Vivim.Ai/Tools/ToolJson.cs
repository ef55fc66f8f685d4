using System.Text;
using System.Text.Json;
using Json.Schema;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Ai.Tools;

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
            var bytes = Encoding.UTF8.GetBytes(json);
            if (bytes.Length > maxBytes) throw new JsonException();
            // Only unescaping a text finds half a surrogate pair.
            for (var reader = new Utf8JsonReader(bytes); reader.Read();)
            {
                if (reader.ValueIsEscaped) reader.GetString();
            }

            value = JsonElement.Parse(bytes, Shallow);
        }
        catch (InvalidOperationException)
        {
            throw otherwise.Because($"{what} must not hold half a surrogate pair");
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
