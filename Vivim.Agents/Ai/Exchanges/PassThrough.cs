using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>Changes single fields of JSON that otherwise passes the node as it is.</summary>
internal static class PassThrough
{
    private static readonly string[] OutputLimits = ["max_tokens", "max_completion_tokens", "max_output_tokens"];

    /// <summary>Copies a request byte for byte, except for its output limit and the given fields.</summary>
    /// <param name="changes">The fields to set. Null removes a field.</param>
    public static RequestBody Rewrite(RequestJson request, JsonObject changes)
    {
        var body = new RequestBody();
        var json = new JsonObject();
        foreach (var field in request.Root.EnumerateObject())
        {
            if (!changes.ContainsKey(field.Name) && !OutputLimits.Contains(field.Name))
                json[field.Name] = body.SpliceValue(request.Slice(field.Value));
        }

        // The node's fields come last, and so win at a server that ignores the case of names.
        foreach (var (name, value) in changes) json.With(name, value?.DeepClone());
        return body.Write(json);
    }

    /// <summary>Adds the field <c>vivim</c> to an answer's object, which has at least one field.</summary>
    public static byte[] AddSummary(ReadOnlyMemory<byte> json, JsonObject summary) =>
        [.. json.Span[..json.Span.LastIndexOf((byte)'}')], .. ",\"vivim\":"u8, .. summary.ToUtf8(), (byte)'}'];
}
