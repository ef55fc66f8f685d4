using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Prompts;

internal enum Role
{
    System,
    User,
    Assistant,
    Tool,
}

/// <summary>One message of a conversation.</summary>
/// <param name="path">Where the request has it.</param>
internal sealed class Turn(Role role, string path)
{
    public Role Role => role;

    public string Path => path;

    public List<Part> Parts { get; } = [];

    public List<ToolCall> ToolCalls { get; } = [];

    /// <summary>The call that a tool's turn answers.</summary>
    public string ToolCallId { get; init; } = "";

    /// <summary>Anthropic's marker for the end of a cached prefix.</summary>
    public JsonElement? CacheControl { get; set; }

    /// <summary>The assistant's reasoning as plain text.</summary>
    public string Reasoning { get; set; } = "";

    /// <summary>Claude's signed blocks, which must return unchanged.</summary>
    public List<JsonElement> ThinkingBlocks { get; } = [];

    /// <summary>Gemini's signature of the reasoning that has led to the tool calls.</summary>
    public string? ThoughtSignature { get; set; }

    /// <summary>The text parts, for a provider that takes one string.</summary>
    public TextPart JoinText()
    {
        var texts = Parts.OfType<TextPart>().ToList();
        if (texts is [var only]) return only;
        List<byte> joined = [];
        foreach (var (i, text) in texts.Index())
        {
            if (i > 0) joined.AddRange("\\n"u8);
            joined.AddRange(text.Escaped.Span);
        }

        return new TextPart(joined.ToArray());
    }
}

internal abstract record Part
{
    /// <summary>Anthropic's marker for the end of a cached prefix.</summary>
    public JsonElement? CacheControl { get; init; }
}

/// <param name="Escaped">
/// The characters of a JSON string, without its quotes. They reach the provider without a copy.
/// </param>
internal sealed record TextPart(ReadOnlyMemory<byte> Escaped) : Part
{
    /// <summary>Whether it has only white space, escaped or not.</summary>
    public bool IsBlank => !Escaped.Span.ContainsAnyExcept(" \\nrt"u8) && string.IsNullOrWhiteSpace(Decode());

    public string Decode() => JsonElement.Parse([(byte)'"', .. Escaped.Span, (byte)'"']).GetString()!;
}

/// <summary>An image. Its bytes are escaped as in a JSON string.</summary>
/// <param name="Url">An https or data URL.</param>
/// <param name="MediaType">Null unless the URL holds the image.</param>
/// <param name="Base64">The end of a data URL.</param>
/// <param name="Detail">Null unless the caller has chosen a resolution.</param>
internal sealed record ImagePart(
    string Path, ReadOnlyMemory<byte> Url, string? MediaType, ReadOnlyMemory<byte> Base64, Setting? Detail) : Part;

/// <param name="Arguments">What the model has written, which need not be JSON.</param>
internal sealed record ToolCall(string Id, string Name, string Arguments)
{
    /// <summary>
    /// Returns the arguments for a provider that takes only objects.
    /// Broken ones are wrapped as Anthropic's guide to tool streaming advises, so that the conversation can go on.
    /// </summary>
    public JsonNode ParseArguments()
    {
        if (string.IsNullOrWhiteSpace(Arguments)) return new JsonObject();
        var json = Encoding.UTF8.GetBytes(Arguments);
        return RequestJson.IsObject(json) ? JsonNode.Parse(json)! : new JsonObject { ["INVALID_JSON"] = Arguments };
    }
}
