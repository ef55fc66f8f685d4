using System.Text;
using System.Text.Json;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Mcp;

/// <summary>Refuses the JSON that the SDK would accept, and then fail on without naming a cause.</summary>
internal static class JsonBody
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <returns>The body without a byte order mark.</returns>
    /// <exception cref="CallRefusedException">REQUEST_MALFORMED.</exception>
    public static ArraySegment<byte> Validate(ArraySegment<byte> body)
    {
        var json = body.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? body[Encoding.UTF8.Preamble.Length..] : body;
        if (!System.Text.Unicode.Utf8.IsValid(json)) throw ErrorReason.RequestMalformed.Because("the body is not UTF-8");
        try
        {
            // Only unescaping a text finds half a surrogate pair.
            for (var reader = new Utf8JsonReader(json); reader.Read();)
            {
                if (reader.ValueIsEscaped) reader.GetString();
            }

            JsonDocument.Parse(json, Strict).Dispose();
            return json;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw ErrorReason.RequestMalformed.Because($"the body is not valid JSON: {e.Message}");
        }
    }
}
