using System.Text.Json;
using Json.Pointer;
using Json.Schema;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// Checks the references of a stranger's schema. The library follows one only when an argument reaches it, and would then
/// throw if it leads nowhere, or never end if it leads back to itself.
/// </summary>
internal static class SchemaReferences
{
    /// <summary>The most schemas that one reference may apply to the same value.</summary>
    private const int MaxApplied = 500;

    /// <exception cref="JsonSchemaException">The message names the reference.</exception>
    public static void Check(JsonElement root)
    {
        foreach (var part in ListObjects(root).Skip(1))
        {
            if (part.TryGetProperty("$id", out var id) && id.ValueKind == JsonValueKind.String)
            {
                throw new JsonSchemaException($"it embeds another schema, {id}");
            }
        }

        foreach (var reference in ListObjects(root).SelectMany(part => part.EnumerateObject()).Where(IsReference))
        {
            Queue<JsonElement> applied = new([Resolve(root, reference)]);
            for (var count = 0; applied.TryDequeue(out var schema); count++)
            {
                if (count == MaxApplied) throw new JsonSchemaException($"{reference.Value} leads in a circle, or too far");
                foreach (var next in ListApplied(root, schema)) applied.Enqueue(next);
            }
        }
    }

    private static bool IsReference(JsonProperty member) =>
        member is { Name: "$ref" or "$dynamicRef" or "$recursiveRef", Value.ValueKind: JsonValueKind.String };

    private static IEnumerable<JsonElement> ListObjects(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().SelectMany(ListObjects),
        JsonValueKind.Object => json.EnumerateObject().SelectMany(member => ListObjects(member.Value)).Prepend(json),
        _ => [],
    };

    /// <summary>Lists the schemas that a schema applies to its own value, and not to a part of that.</summary>
    private static IEnumerable<JsonElement> ListApplied(JsonElement root, JsonElement schema) => schema.ValueKind != JsonValueKind.Object
        ? []
        : schema.EnumerateObject().SelectMany(member => (member.Name, member.Value.ValueKind) switch
        {
            _ when IsReference(member) => [Resolve(root, member)],
            ("not" or "if" or "then" or "else", _) => [member.Value],
            ("allOf" or "anyOf" or "oneOf", JsonValueKind.Array) => member.Value.EnumerateArray(),
            ("dependentSchemas" or "dependencies", JsonValueKind.Object) => member.Value.EnumerateObject().Select(one => one.Value),
            _ => Enumerable.Empty<JsonElement>(),
        });

    private static JsonElement Resolve(JsonElement root, JsonProperty reference) =>
        $"{reference.Value}" is ['#', ..] text && JsonPointer.TryParse(text, out var pointer) && pointer.Evaluate(root) is { } target
            ? target
            : throw new JsonSchemaException($"{reference.Value} points to no part of it");
}
