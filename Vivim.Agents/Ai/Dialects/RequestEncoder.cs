using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>
/// Puts one prompt into a provider's protocol. Each field arrives, is named as ignored, or is refused by name.
/// </summary>
internal abstract class RequestEncoder(Prompt prompt)
{
    /// <summary>OpenAI's fields for accounting and caching, which change no answer.</summary>
    private static readonly string[] Bookkeeping =
    [
        "user", "safety_identifier", "metadata", "prompt_cache_key", "prompt_cache_retention", "prompt_cache_options",
    ];

    private static readonly string[] OffAtZero = ["frequency_penalty", "presence_penalty", "top_logprobs"];

    protected Prompt Prompt => prompt;

    protected RequestBody Body { get; } = new();

    protected virtual Framing StreamFraming => Framing.Events;

    /// <exception cref="Protocol.Errors.CallRefusedException">
    /// INVALID_ARGUMENT: the provider has no place for a field.
    /// </exception>
    public ProviderRequest Encode(string model, int outputLimit)
    {
        prompt.Options.Skip([.. OffAtZero.Where(name => prompt.Options.Value.Get(name).IsNumber(0))]);
        var json = CreateJson(model, outputLimit);
        if (prompt.Verbosity is { } verbosity) throw prompt.Refuse(verbosity.Path);
        foreach (var name in prompt.Options.Unread.Select(field => field.Name).Intersect(Bookkeeping).ToList())
            prompt.TakeHint(prompt.Options, name);
        prompt.RefuseUnread(prompt.Options);
        return new ProviderRequest(GetPath(model), Body.Write(json), prompt.IsStream ? StreamFraming : Framing.Whole);
    }

    /// <summary>The route, relative to the provider's base address.</summary>
    protected abstract string GetPath(string model);

    protected abstract JsonObject CreateJson(string model, int outputLimit);

    /// <summary>
    /// Derives an id of letters and digits from another provider's id. A call and its result get the same.
    /// </summary>
    protected static string HashId(string id, int length) => string.Concat(
        Base64Url.EncodeToString(SHA512.HashData(Encoding.UTF8.GetBytes(id)))
            .Where(char.IsAsciiLetterOrDigit)
            .Take(length));

    protected static JsonNode CreateSchema(FunctionTool tool) =>
        tool.Parameters?.ToNode() ?? new JsonObject { ["type"] = "object", ["properties"] = new JsonObject() };

    protected JsonNode Splice(TextPart text) => Body.SpliceString(text.Escaped);

    /// <summary>Moves one of the request's options into the provider's JSON.</summary>
    protected void Move(string name, JsonObject target, string? renamed = null) =>
        target.With(renamed ?? name, prompt.Options.Take(name)?.ToNode());

    /// <summary>Takes <c>stop</c>, which holds a text or a list, as a list.</summary>
    protected JsonNode? TakeStops() => prompt.Options.Take("stop") switch
    {
        { ValueKind: JsonValueKind.String } one => new JsonArray(one.ToNode()),
        var list => list?.ToNode(),
    };

    /// <summary>Takes <c>parallel_tool_calls</c>, and returns whether it forbids anything.</summary>
    protected bool TakeSingleToolCall() => prompt.Options.Flag("parallel_tool_calls") == false && prompt.Tools.Count > 0;

    /// <summary>Notes that the provider gets these fields.</summary>
    protected void Deliver(params ReadOnlySpan<string> names)
    {
        foreach (var name in names) prompt.Ignored.Remove(name);
    }

    /// <summary>For a provider that takes instructions only before the conversation.</summary>
    protected void NoteMovedSystemTurns()
    {
        if (prompt.Turns.SkipWhile(turn => turn.Role == Role.System).Any(turn => turn.Role == Role.System))
            prompt.Ignored.Add("system_position");
    }

    /// <summary>Refuses a choice of resolution, for a provider that has none.</summary>
    protected void RefuseDetail(ImagePart image)
    {
        if (image.Detail is { } detail) throw prompt.Refuse($"{detail.Path} {detail.Value}");
    }

    /// <summary>Returns a turn's text, for a place that takes no images.</summary>
    protected JsonNode RequireText(Turn turn) =>
        turn.Parts.OfType<ImagePart>().FirstOrDefault() is { } image
            ? throw prompt.Refuse(image.Path)
            : Splice(turn.JoinText());
}
