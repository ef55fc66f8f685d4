using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Vivim.Agents.Ai.Wire;

/// <summary>Reads and writes providers' JSON. A field that is absent, null or of another kind reads as null.</summary>
internal static partial class JsonAccess
{
    /// <summary>This JSON goes into no page, and escapes would triple the size of most languages.</summary>
    public static readonly JsonWriterOptions Writing = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Matches an escaped backslash, a surrogate pair, or half of one.</summary>
    [GeneratedRegex(
        @"\\\\|\\ud[89ab]..\\ud[c-f]..|(?<lone>\\ud[89a-f]..)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        10_000)]
    private static partial Regex Escapes { get; }

    /// <summary>The undefined element has no fields, so that lookups can be chained.</summary>
    public static JsonElement Get(this JsonElement of, string name) => of.Find(name) ?? default;

    public static JsonElement? Find(this JsonElement of, string name) =>
        of.ValueKind == JsonValueKind.Object && of.TryGetProperty(name, out var value)
        && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

    public static string? Text(this JsonElement of, string name) =>
        of.Find(name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    public static long? Number(this JsonElement of, string name) =>
        of.Find(name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out var number) ? number : null;

    public static bool IsNumber(this JsonElement value, double expected) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var number) && number == expected;

    public static IEnumerable<JsonElement> Items(this JsonElement of, string name) =>
        of.Find(name) is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray() : [];

    /// <summary>Whether a JSON string begins with an ASCII text, without decoding all of it.</summary>
    public static bool StartsWith(this JsonElement text, string prefix)
    {
        // An escaped character takes up to six bytes.
        var raw = JsonMarshal.GetRawUtf8Value(text)[1..];
        var head = Encoding.UTF8.GetString(raw[..Math.Min(raw.Length, 6 * prefix.Length)]);
        return head.Replace("\\/", "/", StringComparison.Ordinal)
            .Replace("\\u002f", "/", StringComparison.OrdinalIgnoreCase)
            .StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>A server may cut its text inside a surrogate pair, and no string can be read from such JSON.</summary>
    public static ReadOnlyMemory<byte> ReplaceLoneSurrogates(ReadOnlyMemory<byte> json)
    {
        if (json.Span.IndexOf("\\ud"u8) < 0 && json.Span.IndexOf("\\uD"u8) < 0) return json;
        var text = Encoding.UTF8.GetString(json.Span);
        return Encoding.UTF8.GetBytes(
            Escapes.Replace(text, escape => escape.Groups["lone"].Success ? "\\ufffd" : escape.Value));
    }

    /// <summary>Wraps a value without copying it. The node is valid as long as the value's document.</summary>
    public static JsonNode? ToNode(this JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value),
        JsonValueKind.Array => JsonArray.Create(value),
        JsonValueKind.Undefined => null,
        _ => JsonValue.Create(value),
    };

    public static JsonArray ToJsonArray(this IEnumerable<JsonNode?> items) => [.. items];

    /// <summary>Sets a field unless the value is null.</summary>
    public static JsonObject With(this JsonObject json, string name, JsonNode? value)
    {
        if (value is not null) json[name] = value;
        return json;
    }

    public static byte[] ToUtf8(this JsonNode json)
    {
        using var bytes = new MemoryStream();
        using (var writer = new Utf8JsonWriter(bytes, Writing)) json.WriteTo(writer);
        return bytes.ToArray();
    }

    /// <summary>Returns a tool call's arguments as text. Providers send them as text or as an object.</summary>
    public static string ToArguments(this JsonElement arguments) => arguments.ValueKind switch
    {
        JsonValueKind.String => arguments.GetString()!,
        JsonValueKind.Undefined => "",
        _ => Encoding.UTF8.GetString(arguments.ToNode()!.ToUtf8()),
    };
}
