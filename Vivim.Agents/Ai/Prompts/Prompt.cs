using System.Text.Json;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Prompts;

/// <summary>A request on its way into another protocol. One prompt serves one attempt.</summary>
/// <param name="provider">The target's name, for refusals.</param>
internal sealed class Prompt(FieldReader options, string provider)
{
    private const int MaxIgnored = 32, MaxNameLength = 40;

    /// <summary>The request's fields. A dialect takes those that it can send, and the rest is refused.</summary>
    public FieldReader Options => options;

    public List<Turn> Turns { get; } = [];

    public List<FunctionTool> Tools { get; } = [];

    public ToolNamespaces Namespaces { get; } = new();

    public ToolChoice? ToolChoice { get; set; }

    public OutputFormat? Format { get; set; }

    /// <summary>The reasoning effort, in OpenAI's words.</summary>
    public Setting? Effort { get; set; }

    public Setting? Verbosity { get; set; }

    /// <summary>Whether the caller asks for a summary of the model's reasoning.</summary>
    public bool WantsThoughts { get; set; }

    /// <summary>Whether the node must enforce <c>parallel_tool_calls: false</c>, because the provider cannot.</summary>
    public bool IsLimitedToOneCall { get; set; }

    public bool IsStream { get; } = options.Flag("stream") ?? false;

    /// <summary>
    /// The request's fields that are not worth a refusal. A dialect removes those that it sends.
    /// The caller is told of the others in a header.
    /// </summary>
    public SortedSet<string> Ignored { get; } = new(StringComparer.Ordinal);

    /// <summary>Takes a field that only some providers have a place for.</summary>
    public JsonElement? TakeHint(FieldReader from, string name)
    {
        if (from.Take(name) is not { } value || FieldReader.IsEmpty(value) || value.ValueKind == JsonValueKind.False)
            return null;
        Ignored.Add(name);
        return value;
    }

    /// <param name="what">A field's path, and its value if only that is the cause.</param>
    public CallRefusedException Refuse(string what) => FieldReader.Invalid($"{what} cannot be passed on to {provider}");

    /// <exception cref="CallRefusedException">The object has a field that nobody has taken.</exception>
    public void RefuseUnread(FieldReader fields)
    {
        foreach (var field in fields.Unread)
        {
            // Turning off what a provider does not have is worth no refusal.
            var isOff = field.Value.ValueKind == JsonValueKind.False && ChosenName.IsValid(field.Name, MaxNameLength);
            if (!isOff || Ignored.Count >= MaxIgnored) throw Refuse(fields.PathOf(field.Name));
            Ignored.Add(field.Name);
        }
    }
}

/// <summary>A value, and the path under which the caller has sent it.</summary>
internal sealed record Setting(string Value, string Path);

internal sealed record FunctionTool(
    string Name, string? Description, JsonElement? Parameters, bool IsStrict, JsonElement? CacheControl);

/// <param name="Mode">auto, none or required.</param>
/// <param name="Name">The one tool that is required, or null.</param>
internal sealed record ToolChoice(string Mode, string? Name = null);

/// <summary>Asks for JSON.</summary>
/// <param name="Schema">Null for any JSON object.</param>
internal sealed record OutputFormat(
    JsonElement? Schema, string? Name = null, string? Description = null, bool? IsStrict = null);
