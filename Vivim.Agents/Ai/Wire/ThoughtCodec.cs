using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Agents.Ai.Wire;

/// <summary>
/// Carries a provider's signed reasoning through a response's <c>encrypted_content</c>, which clients return unread.
/// </summary>
internal static class ThoughtCodec
{
    /// <summary>The type of a block that holds only Gemini's signature.</summary>
    public const string SignatureType = "thought_signature";

    private const string Prefix = "vivim.";

    public static string Pack(JsonObject block) => Prefix + Base64Url.EncodeToString(block.ToUtf8());

    /// <returns>Null if somebody else has made the text.</returns>
    public static JsonElement? TryUnpack(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal) || !Base64Url.IsValid(text.AsSpan(Prefix.Length)))
            return null;
        var json = Base64Url.DecodeFromChars(text.AsSpan(Prefix.Length));
        return RequestJson.IsObject(json) ? JsonElement.Parse(json) : null;
    }
}
