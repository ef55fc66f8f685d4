using System.Text.Json;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Prompts;

/// <summary>
/// Reads what chat completions and responses have in common. It refuses each field that it cannot keep.
/// </summary>
internal abstract class PromptReader(RequestJson request, string provider)
{
    private const int MaxDataUrlHeaderBytes = 256;
    private const int MaxNamespaceLength = 128;

    protected Prompt Prompt { get; } = new(request.ReadFields(), provider);

    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    public Prompt Read()
    {
        var options = Prompt.Options;

        // The node sets these itself.
        options.Skip("model", "max_tokens", "max_completion_tokens", "max_output_tokens");
        options.Skip("stream_options", "service_tier", "modalities");
        if (options.Integer("n", 1, int.MaxValue) > 1) throw Prompt.Refuse("n above 1");
        if (options.Flag("logprobs") == true) throw Prompt.Refuse("logprobs");
        ReadProtocolFields(options);
        ReadReasoning(options.Object("reasoning"));
        if (Prompt.ToolChoice?.Name is { } name && !Prompt.Tools.Exists(tool => tool.Name == name))
            throw FieldReader.Invalid("tool_choice names none of the tools");
        return Prompt;
    }

    protected abstract void ReadProtocolFields(FieldReader options);

    /// <summary>Reads the fields that a part has only if it repeats an earlier answer.</summary>
    protected virtual void ReadAnswerPart(FieldReader part, Turn turn) => part.Skip("annotations", "logprobs", "parsed");

    protected static Setting? ReadSetting(FieldReader from, string name) =>
        from.Text(name) is { } value ? new(value, from.PathOf(name)) : null;

    protected static Role ReadRole(FieldReader message) => message.RequiredText("role") switch
    {
        "system" or "developer" => Role.System,
        "user" => Role.User,
        "assistant" => Role.Assistant,
        "tool" => Role.Tool,
        _ => throw FieldReader.Invalid($"{message.PathOf("role")} must be system, developer, user, assistant or tool"),
    };

    protected TextPart ReadText(FieldReader from, string name) =>
        new(request.Slice(from.TakeString(name) ?? throw from.Missing(name))[1..^1]);

    /// <summary>Reads a field that holds a text or a list of parts.</summary>
    protected void ReadContent(FieldReader message, string name, Turn turn)
    {
        if (message.Value.Get(name).ValueKind == JsonValueKind.String)
            turn.Parts.Add(ReadText(message, name));
        else
            turn.Parts.AddRange(message.Objects(name).Select(part => ReadPart(part, turn)));
    }

    /// <param name="nesting">The field that holds each function, or null if the tool is the function.</param>
    protected void ReadTools(FieldReader options, string? nesting)
    {
        foreach (var tool in options.Objects("tools"))
        {
            switch (tool.Text("type"))
            {
                case "namespace" when nesting is null:
                    ReadNamespace(tool);
                    break;
                // Codex offers it to every model, and works without it.
                case "web_search":
                    Prompt.Ignored.Add("web_search");
                    break;
                default:
                    ReadFunction(tool, Unwrap(tool, nesting));
                    break;
            }
        }

        Prompt.ToolChoice = ReadToolChoice(options, nesting);
    }

    /// <param name="nesting">The field that holds the schema and its name, or null.</param>
    protected void ReadFormat(FieldReader? format, string? nesting)
    {
        if (format is null) return;
        var type = format.RequiredText("type");
        Prompt.Format = type switch
        {
            "text" => null,
            "json_object" => new OutputFormat(Schema: null),
            "json_schema" => ReadSchema(Unwrap(format, nesting)),
            _ => throw Prompt.Refuse($"{format.PathOf("type")} {type}"),
        };
        Prompt.RefuseUnread(format);
    }

    private static FieldReader Unwrap(FieldReader outer, string? nesting) =>
        (nesting is null ? null : outer.Object(nesting)) ?? outer;

    private void ReadNamespace(FieldReader space)
    {
        var name = space.RequiredText("name");
        if (name.Length > MaxNamespaceLength)
        {
            throw FieldReader.Invalid($"{space.PathOf("name")} has at most {MaxNamespaceLength} characters");
        }

        var preface = space.Text("description");
        foreach (var tool in space.Objects("tools"))
        {
            ReadFunction(tool, tool, name, preface);
            // The call's reservation counts the description once.
            preface = null;
        }

        Prompt.RefuseUnread(space);
    }

    private void ReadFunction(FieldReader tool, FieldReader function, string? space = null, string? preface = null)
    {
        if (tool.Text("type") is { } type and not "function") throw Prompt.Refuse($"{tool.PathOf("type")} {type}");
        var description = function.Text("description");
        Prompt.Tools.Add(new FunctionTool(
            Prompt.Namespaces.Declare(space, function.RequiredText("name")),
            string.IsNullOrEmpty(preface) ? description : $"{preface}\n\n{description}",
            function.Object("parameters")?.Value is { } schema && !FieldReader.IsEmpty(schema) ? schema : null,
            Prompt.TakeHint(function, "strict") is not null,
            Prompt.TakeHint(tool, "cache_control")));
        Prompt.RefuseUnread(function);
        Prompt.RefuseUnread(tool);
    }

    private OutputFormat ReadSchema(FieldReader fields)
    {
        var format = new OutputFormat(
            fields.RequiredObject("schema").Value,
            fields.Text("name"),
            fields.Text("description"),
            fields.Flag("strict"));
        if (format.Description is { Length: > 0 }) Prompt.Ignored.Add("description");
        Prompt.RefuseUnread(fields);
        return format;
    }

    private ToolChoice? ReadToolChoice(FieldReader options, string? nesting)
    {
        const string field = "tool_choice";
        if (options.Value.Get(field).ValueKind == JsonValueKind.Object)
        {
            var choice = options.RequiredObject(field);
            if (choice.Text("type") is { } type and not "function") throw Prompt.Refuse($"{field} {type}");
            var name = Unwrap(choice, nesting).RequiredText("name");
            return new ToolChoice("required", ToolNamespaces.Flatten(choice.Text("namespace"), name));
        }

        return options.Text(field) switch
        {
            null => null,
            "required" when Prompt.Tools.Count == 0 => throw FieldReader.Invalid($"{field} required needs tools"),
            "auto" or "none" or "required" => Prompt.Tools.Count == 0 ? null : new(options.RequiredText(field)),
            _ => throw FieldReader.Invalid($"{field} must be auto, none, required or a function"),
        };
    }

    private void ReadReasoning(FieldReader? reasoning)
    {
        if (reasoning is null) return;
        Prompt.Effort ??= ReadSetting(reasoning, "effort");
        Prompt.WantsThoughts = (reasoning.Text("summary") ?? reasoning.Text("generate_summary")) is not null;
        if (Prompt.WantsThoughts) Prompt.Ignored.Add("summary");
        reasoning.Skip("mode");
        Prompt.RefuseUnread(reasoning);
    }

    private Part ReadPart(FieldReader fields, Turn turn)
    {
        var type = fields.RequiredText("type");
        Part part = type switch
        {
            "text" or "input_text" or "output_text" => ReadText(fields, "text"),
            "refusal" => ReadText(fields, "refusal"),
            "image_url" when fields.Value.Get(type).ValueKind == JsonValueKind.Object =>
                ReadImage(fields.RequiredObject(type), "url"),
            "image_url" or "input_image" => ReadImage(fields, "image_url"),
            _ => throw Prompt.Refuse($"{fields.PathOf("type")} {type}"),
        };

        if (turn.Role == Role.Assistant) ReadAnswerPart(fields, turn);
        part = part with { CacheControl = Prompt.TakeHint(fields, "cache_control") };
        Prompt.RefuseUnread(fields);
        return part;
    }

    private ImagePart ReadImage(FieldReader image, string name)
    {
        var url = ReadText(image, name).Escaped;
        var detail = ReadSetting(image, "detail") is { Value: not "auto" } chosen ? chosen : null;
        if (!url.Span.StartsWith("data:"u8)) return new(image.PathOf(name), url, null, default, detail);

        var comma = url.Span[..Math.Min(url.Length, MaxDataUrlHeaderBytes)].IndexOf((byte)',');
        var header = comma < 0 ? "" : new TextPart(url[..comma]).Decode();
        if (!header.EndsWith(";base64", StringComparison.Ordinal))
            throw FieldReader.Invalid($"{image.PathOf(name)} must have the form data:image/TYPE;base64,DATA");
        var mediaType = header.Split(':', ';')[1];
        return new(
            image.PathOf(name), url, mediaType == "image/jpg" ? "image/jpeg" : mediaType, url[(comma + 1)..], detail);
    }
}
