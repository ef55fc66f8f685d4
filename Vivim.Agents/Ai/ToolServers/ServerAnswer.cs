using System.Text.Encodings.Web;
using System.Text.Json;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>What a server has answered to a call. It is a stranger's text.</summary>
/// <param name="IsError">Whether the server says that the call has failed.</param>
internal sealed record ServerAnswer(string Text, bool IsError)
{
    /// <summary>Such a text fits an agent's prompt, and a tool's result even if each character is escaped.</summary>
    public const int MaxLength = 10_000;

    /// <summary>Escaped letters would cost several tokens each.</summary>
    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Writes the tool's result. Agents keep what is under the name <c>text</c> out of their logged reasons.</summary>
    public string ToJson()
    {
        if (Text.Length <= MaxLength) return JsonSerializer.Serialize(new { text = Text }, Json);
        var kept = Text[..(char.IsHighSurrogate(Text[MaxLength - 1]) ? MaxLength - 1 : MaxLength)];
        return JsonSerializer.Serialize(new { text = kept, isCut = true }, Json);
    }
}
