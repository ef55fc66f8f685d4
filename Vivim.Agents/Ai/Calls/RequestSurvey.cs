using System.Text.Json;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Calls;

/// <summary>How much of a named item a request brings along.</summary>
internal enum ItemContent
{
    None,

    /// <summary>A summary of reasoning. A translation needs no more, but OpenAI would look up the rest.</summary>
    Summary,

    /// <summary>All of it. Its id only must not be another key's.</summary>
    Whole,
}

/// <summary>A stored item or response that a request names.</summary>
internal sealed record ItemReference(string Id, string Path, ItemContent Content);

/// <summary>
/// Measures a request for a chat completion or a response, whichever provider gets it.
/// It refuses by name whatever could add a cost that the measure does not bound.
/// </summary>
internal sealed class RequestSurvey
{
    private const int MaxTools = 512;
    private const int MaxToolNameLength = 128;
    private const int MaxReferences = 10_000;

    /// <summary>OpenAI's fields, then those of compatible servers that override the output limit or the model.</summary>
    private static readonly string[] UnboundedFields =
    [
        "audio", "web_search_options", "prediction", "background", "conversation", "prompt", "context_management",
        "best_of", "use_beam_search", "n_predict", "n_cmpl", "max_new_tokens", "models", "plugins",
    ];

    /// <summary>
    /// The items of tools that run at the caller's. A provider's own tools cost more than their tokens.
    /// </summary>
    private static readonly string[] ItemTypes =
    [
        "message", "reasoning", "item_reference", "function_call", "function_call_output", "custom_tool_call",
        "custom_tool_call_output", "local_shell_call", "local_shell_call_output", "apply_patch_call",
        "apply_patch_call_output",
    ];

    private readonly string? webSearchPath;

    /// <param name="list">"messages" for a chat completion, or "input" for a response.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public RequestSurvey(RequestJson json, string list)
    {
        var request = json.ReadFields();
        RefuseUnbounded(request);
        request.Skip("model", "stream_options");
        if (request.Text("previous_response_id") is { } previous)
            AddReference(previous, "previous_response_id", ItemContent.None);
        if (request.TakeString("instructions") is { } instructions) Options.AddText(instructions);
        AddConversation(request, list);
        foreach (var tool in request.Objects("tools").Concat(request.Objects("functions")))
        {
            if (list == "input" && tool.Text("type") == "web_search") webSearchPath ??= tool.PathOf("type");
            else AddTool(tool);
        }

        if (Tools.Count > MaxTools) throw FieldReader.Invalid($"a request has at most {MaxTools} tools");

        // A server may put any other field into its prompt.
        foreach (var field in request.Unread)
        {
            if (field.Value.ValueKind is JsonValueKind.String or JsonValueKind.Array or JsonValueKind.Object)
                Options.AddJson(field.Value);
        }

        var hasSchemas = Tools.Count > 0
            || (json.Root.Find("response_format") ?? json.Root.Get("text").Find("format")) is not null;
        Options.AddTokens(TokenBound.PerCall + (hasSchemas ? TokenBound.PerCallWithSchemas : 0));
    }

    /// <summary>The messages, which a later response may build on.</summary>
    public InputSize Conversation { get; } = new();

    /// <summary>The rest of the input.</summary>
    public InputSize Options { get; } = new();

    /// <summary>The names of the tools that the model is offered.</summary>
    public List<string> Tools { get; } = [];

    public List<ItemReference> References { get; } = [];

    /// <summary>A translation leaves a response's web search out, but OpenAI would run it and charge for it.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public void RefuseWebSearch()
    {
        if (webSearchPath is not null) throw Unbounded($"{webSearchPath} web_search");
    }

    private static CallRefusedException Unbounded(string what) =>
        FieldReader.Invalid($"{what} is refused, because the node cannot bound its cost");

    private static void RefuseUnbounded(FieldReader request)
    {
        foreach (var name in UnboundedFields)
        {
            if (request.Take(name) is { ValueKind: not JsonValueKind.False } value && !FieldReader.IsEmpty(value))
                throw Unbounded(name);
        }

        // An empty object turns the search on.
        if (request.Value.Get("web_search_options").ValueKind == JsonValueKind.Object)
            throw Unbounded("web_search_options");
        if (request.Text("service_tier") is { } tier and not ("auto" or "default"))
            throw FieldReader.Invalid(
                $"service_tier {tier} is refused, because the node has only the default tier's prices");
        if (request.Value.Items("modalities").Any(one => one.ToString() != "text"))
            throw Unbounded("modalities other than text");
        if (request.Value.Get("reasoning").Text("mode") is { } mode and not "standard")
            throw Unbounded($"reasoning.mode {mode}");
    }

    private void AddConversation(FieldReader request, string list)
    {
        if (list == "input" && request.Value.Get(list).ValueKind == JsonValueKind.String)
        {
            Conversation.AddText(request.Take(list)!.Value);
            return;
        }

        var count = 0;
        foreach (var item in request.Objects(list))
        {
            count++;
            if (list == "input") AddItemReference(item);
            AddMessage(item);
        }

        if (count == 0 && References.Count == 0) throw FieldReader.Invalid($"{list} must have at least one item");
    }

    private void AddItemReference(FieldReader item)
    {
        var partial = item.Text("type") == "reasoning" ? ItemContent.Summary : ItemContent.None;
        if (ResponsePromptReader.IsReference(item.Value))
            AddReference(item.RequiredText("id"), item.Path, partial);
        else if (item.Text("id") is { } id)
            AddReference(id, item.Path, ItemContent.Whole);
    }

    private void AddReference(string id, string path, ItemContent content)
    {
        if (References.Count == MaxReferences)
            throw FieldReader.Invalid($"a request has at most {MaxReferences} items with an id");
        References.Add(new(id, path, content));
    }

    private void AddMessage(FieldReader message)
    {
        if (message.Text("type") is { } type && !ItemTypes.Contains(type))
            throw Unbounded($"{message.PathOf("type")} {type}");
        if (message.Take("audio") is not null) throw Unbounded(message.PathOf("audio"));
        message.Skip("role", "status", "annotations");
        var hasContent = AddContent(message, "content") | AddContent(message, "output");
        if (!hasContent) Conversation.AddTokens(TokenBound.PerMessage);
        AddUnread(message);
    }

    private void AddUnread(FieldReader fields)
    {
        foreach (var field in fields.Unread)
        {
            Conversation.AddTokens(TokenBound.PerMessage);
            Conversation.AddJson(field.Value);
        }
    }

    private bool AddContent(FieldReader message, string name)
    {
        if (message.Value.Get(name).ValueKind == JsonValueKind.String)
        {
            Conversation.AddText(message.Take(name)!.Value);
            return true;
        }

        var parts = 0;
        foreach (var part in message.Objects(name))
        {
            parts++;
            AddPart(part);
            AddUnread(part);
        }

        return parts > 0;
    }

    private void AddPart(FieldReader part)
    {
        var type = part.RequiredText("type");
        if (type is "image_url" or "input_image")
        {
            AddImage(part);
            return;
        }

        if (type is not ("text" or "input_text" or "output_text" or "reasoning_text" or "refusal"))
            throw Unbounded($"{part.PathOf("type")} {type}");
        var name = type == "refusal" ? type : "text";
        Conversation.AddText(part.TakeString(name) ?? throw part.Missing(name));
    }

    /// <summary>The node fetches no address itself. A provider's file could be anything, and anybody's.</summary>
    private void AddImage(FieldReader part)
    {
        if (part.Take("file_id") is not null) throw Unbounded(part.PathOf("file_id"));
        var isNested = part.Value.Get("image_url").ValueKind == JsonValueKind.Object;
        var image = isNested ? part.RequiredObject("image_url") : part;
        var name = isNested ? "url" : "image_url";
        var url = image.TakeString(name) ?? throw image.Missing(name);
        if (!url.StartsWith("data:image/") && !url.StartsWith("https://"))
            throw FieldReader.Invalid($"{image.PathOf(name)} must begin with data:image/ or https://");
        if (image.Text("detail") is { } detail and not ("auto" or "low" or "high"))
            throw Unbounded($"{image.PathOf("detail")} {detail}");
        Conversation.AddTokens(TokenBound.PerMessage);
        Conversation.AddImages(1);
    }

    private void AddTool(FieldReader tool)
    {
        Options.AddTokens(TokenBound.PerMessage);
        Options.AddJson(tool.Value);
        var type = tool.Text("type") ?? "function";
        foreach (var member in type == "namespace" ? tool.Objects("tools") : [tool])
        {
            Tools.Add(ReadToolName(member));
            // A translation repeats the namespace in each name.
            if (type == "namespace") Options.AddTokens(ToolNamespaces.MaxNameLength);
        }
    }

    private static string ReadToolName(FieldReader tool)
    {
        var type = tool.Text("type") ?? "function";
        if (type is "local_shell" or "apply_patch") return type;
        if (type is not ("function" or "custom")) throw Unbounded($"{tool.PathOf("type")} {type}");
        var declared = tool.Object(type) ?? tool;
        var name = declared.RequiredText("name");
        return ChosenName.IsValid(name, MaxToolNameLength)
            ? name
            : throw FieldReader.Invalid($"{declared.PathOf("name")} must have {ChosenName.FormOf(MaxToolNameLength)}");
    }
}
