using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Vivim.Agents.Ai.Wire;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Tools;

/// <summary>Validates the arguments and results of tools.</summary>
internal static class ToolJson
{
    private const string Arguments = "the arguments";

    private static readonly JsonDocumentOptions Shallow = new() { MaxDepth = 16, AllowDuplicateProperties = false };

    /// <summary>Each schema has a registry of its own, which fetches nothing.</summary>
    /// <exception cref="JsonSchemaException">The schema is invalid.</exception>
    public static JsonSchema Compile(JsonElement schema) =>
        JsonSchema.Build(schema, new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });

    /// <summary>Reads a value that must fit its schema exactly.</summary>
    /// <param name="what">Names the value in a refusal.</param>
    /// <exception cref="CallRefusedException">The given reason.</exception>
    public static JsonElement Parse(string json, JsonSchema schema, int maxBytes, string what, ErrorReason otherwise)
    {
        var value = Read(json, maxBytes, what, otherwise);
        var verdict = schema.Evaluate(value, new() { OutputFormat = OutputFormat.List });
        if (verdict.IsValid) return value;
        var fault = verdict.Details?.LastOrDefault(detail => detail.Errors is { Count: > 0 }) ?? verdict;
        var problem = $"{fault.EvaluationPath}".EndsWith("/additionalProperties", StringComparison.Ordinal)
            ? "there is no such property"
            : fault.Errors?.Values.FirstOrDefault();
        var location = PrintableText.Of($"{fault.InstanceLocation}", Tool.MaxNameLength);
        throw otherwise.Because($"{what} must fit the tool's schema, at '{location}': {problem}");
    }

    /// <summary>
    /// Reads a model's arguments, with <see cref="ArgumentRepair"/>. Those that fit stay as they are, byte for byte,
    /// because approvals are bound to their hash.
    /// </summary>
    /// <param name="declared">The source of <paramref name="schema"/>.</param>
    /// <param name="adapt">See <see cref="Tool.Adapt"/>.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static JsonElement ParseArguments(
        string json, JsonElement declared, JsonSchema schema, int maxBytes, Action<JsonObject>? adapt)
    {
        var given = Read(string.IsNullOrWhiteSpace(json) ? "{}" : json, maxBytes, Arguments, ErrorReason.InvalidArgument);
        if (schema.Evaluate(given).IsValid) return given;
        if (ArgumentRepair.Apply(given, declared) is { } repaired)
        {
            adapt?.Invoke(repaired);
            json = Encoding.UTF8.GetString(repaired.ToUtf8());
        }

        return Parse(json, schema, maxBytes, Arguments, ErrorReason.InvalidArgument);
    }

    /// <summary>Reads any JSON that a tool may take or return. Other text gives the undefined element.</summary>
    public static JsonElement TryRead(string text)
    {
        try
        {
            return Read(Encoding.UTF8.GetBytes(text));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return default;
        }
    }

    private static JsonElement Read(string json, int maxBytes, string what, ErrorReason otherwise)
    {
        try
        {
            var bytes = Encoding.UTF8.GetBytes(json);
            return bytes.Length <= maxBytes ? Read(bytes) : throw new JsonException();
        }
        catch (InvalidOperationException)
        {
            throw otherwise.Because($"{what} must not hold half a surrogate pair");
        }
        catch (JsonException)
        {
            throw otherwise.Because($"{what} must be JSON of at most {maxBytes} bytes and {Shallow.MaxDepth} levels");
        }
    }

    private static JsonElement Read(byte[] json)
    {
        // Only unescaping a text finds half a surrogate pair.
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            if (reader.ValueIsEscaped) reader.GetString();
        }

        return JsonElement.Parse(json, Shallow);
    }
}
