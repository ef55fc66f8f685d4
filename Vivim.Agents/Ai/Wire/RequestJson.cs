using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Unicode;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Wire;

/// <summary>A caller's validated JSON. It keeps the caller's bytes, so that an image is never copied.</summary>
internal sealed class RequestJson : IDisposable
{
    private const int MaxDepth = 64;

    /// <summary>Bounds the parser's index, which takes 12 bytes for each token of JSON.</summary>
    private const int MaxTokens = 1_000_000;

    /// <summary>With a duplicate field, the node and the provider could read different requests.</summary>
    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = MaxDepth, AllowDuplicateProperties = false };

    private readonly ReadOnlyMemory<byte> bytes;
    private readonly JsonDocument document;

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public RequestJson(ReadOnlyMemory<byte> json)
    {
        bytes = json.Span.StartsWith("\ufeff"u8) ? json[3..] : json;
        try
        {
            Validate(bytes.Span);
            document = JsonDocument.Parse(bytes, Strict);
        }
        catch (JsonException e)
        {
            throw FieldReader.Invalid($"the body is not valid JSON: {e.Message}");
        }
    }

    public JsonElement Root => document.RootElement;

    /// <summary>Starts a new reading of the request's fields.</summary>
    public FieldReader ReadFields() => new(Root, "");

    /// <summary>Returns a value's JSON as the caller has sent it.</summary>
    public ReadOnlyMemory<byte> Slice(JsonElement value)
    {
        var raw = JsonMarshal.GetRawUtf8Value(value);
        return bytes.Span.Overlaps(raw, out var offset) ? bytes.Slice(offset, raw.Length) : raw.ToArray();
    }

    public void Dispose() => document.Dispose();

    /// <summary>Whether a text holds a JSON object whose strings are all valid Unicode.</summary>
    public static bool IsObject(ReadOnlySpan<byte> json)
    {
        try
        {
            Validate(json);
            return true;
        }
        catch (Exception e) when (e is JsonException or CallRefusedException)
        {
            return false;
        }
    }

    private static void Validate(ReadOnlySpan<byte> json)
    {
        if (!Utf8.IsValid(json)) throw FieldReader.Invalid("the body is not UTF-8");
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = MaxDepth });
        for (var tokens = 0; reader.Read(); tokens++)
        {
            if (tokens == 0 && reader.TokenType != JsonTokenType.StartObject)
                throw FieldReader.Invalid("the body must be a JSON object");
            if (tokens == MaxTokens) throw FieldReader.Invalid($"a request has at most {MaxTokens} JSON values");
            if (reader.ValueIsEscaped && HasLoneSurrogate(ref reader))
                throw FieldReader.Invalid($"the string at byte {reader.TokenStartIndex} has half a surrogate pair");
        }
    }

    private static bool HasLoneSurrogate(ref Utf8JsonReader reader)
    {
        if (reader.ValueSpan.IndexOf("\\ud"u8) < 0 && reader.ValueSpan.IndexOf("\\uD"u8) < 0) return false;
        try
        {
            reader.CopyString(new byte[reader.ValueSpan.Length]);
            return false;
        }
        catch (InvalidOperationException)
        {
            return true;
        }
    }
}
