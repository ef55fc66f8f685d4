using System.Text.Json;
using Microsoft.Extensions.AI;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Ai;

/// <summary>
/// A request for chat completions or for a response, in no provider's format. The two forms differ in little more than their nesting.
/// A field that the node cannot pass on is refused, so that no caller relies on it.
/// </summary>
internal sealed record ChatRequest(string Model, List<ChatMessage> Messages, ChatOptions Options, bool IsStream, bool WantsUsage)
{
    private const int MaxTools = 128, MaxMessages = 4_096, MaxToolNameLength = 64, MaxJsonLength = 256 << 10;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private static readonly JsonElement NoParameters = JsonElement.Parse("""{"type":"object","properties":{}}""");

    /// <summary>The fields that the node reads, and those that change no answer.</summary>
    private static readonly HashSet<string> Known =
    [
        "model", "messages", "input", "instructions", "stream", "stream_options", "max_tokens", "max_completion_tokens",
        "max_output_tokens", "temperature", "top_p", "frequency_penalty", "presence_penalty", "seed", "stop", "tools", "tool_choice",
        "parallel_tool_calls", "response_format", "text", "reasoning_effort", "reasoning",
        "user", "metadata", "store", "safety_identifier", "prompt_cache_key",
    ];

    /// <param name="list">"messages" for chat completions, or "input" for a response.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static ChatRequest Read(JsonElement request, string list)
    {
        if (request.EnumerateObject().Where(field => !IsUsual(field)).Select(field => field.Name).Except(Known)
            .FirstOrDefault() is { } other)
            throw Wrong($"this gateway does not support the field {PrintableText.Of(other, 64)}");
        var items = request.GetProperty(list);
        List<ChatMessage> messages = request.Text("instructions") is { } instructions ? [new(ChatRole.System, instructions)] : [];
        if (items.ValueKind == JsonValueKind.String) messages.Add(new(ChatRole.User, items.GetString()));
        else if (items.GetArrayLength() is 0 or > MaxMessages) throw Wrong($"{list} has 1 to {MaxMessages} items");
        else foreach (var item in items.EnumerateArray()) Append(messages, MessageOf(item));
        var wantsUsage = request.Field("stream_options")?.Field("include_usage")?.GetBoolean() ?? false;
        var options = OptionsOf(request);
        RequireBoundedJson(messages, options);
        if (options.ToolMode is RequiredChatToolMode { RequiredFunctionName: { } chosen }
            && options.Tools?.Any(tool => tool.Name == chosen) != true)
            throw Wrong("tool_choice names none of the tools");
        return new(request.Text("model") ?? "", messages, options, request.Field("stream")?.GetBoolean() ?? false, wantsUsage);
    }

    private static CallRefusedException Wrong(string message) => ErrorReason.InvalidArgument.Because(message);

    /// <summary>
    /// Libraries indent schemas and arguments, which can make them thirty times as long. Writing them also finds broken text.
    /// </summary>
    private static void RequireBoundedJson(List<ChatMessage> messages, ChatOptions options)
    {
        var arguments = messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>()
            .SelectMany(call => call.Arguments?.Values.OfType<JsonElement>() ?? []);
        var schemas = (options.Tools ?? []).OfType<AIFunctionDeclaration>().Select(tool => tool.JsonSchema)
            .Concat(options.ResponseFormat is ChatResponseFormatJson { Schema: { } schema } ? [schema] : []);
        long bytes = 0;
        foreach (var json in arguments.Concat(schemas))
        {
            if (json.GetRawText().Length > MaxJsonLength
                || (bytes += JsonSerializer.SerializeToUtf8Bytes(json, Indented).Length) > OpenAiCall.MaxRequestBytes)
                throw Wrong($"a schema or an argument has at most {MaxJsonLength} characters, and all must fit a request when indented");
        }
    }

    private static float? NumberOf(JsonElement request, string name) =>
        request.Field(name)?.GetSingle() is var number && number is null or (>= -100 and <= 100)
            ? number
            : throw Wrong($"{name} is out of range");

    private static bool IsUsual(JsonProperty field) =>
        field.Value.ValueKind is JsonValueKind.Null or JsonValueKind.False || (field.Name == "n" && field.Value.GetInt32() == 1);

    /// <summary>A response lists each tool call as an item, but providers want the calls of one turn in one message.</summary>
    private static void Append(List<ChatMessage> messages, ChatMessage message)
    {
        if (messages is [.., var last] && last.Role == ChatRole.Assistant && message.Contents is [FunctionCallContent call])
            last.Contents.Add(call);
        else messages.Add(message);
    }

    private static ChatMessage MessageOf(JsonElement item) => (item.Text("type"), item.Text("role")) switch
    {
        ("function_call", _) => new(ChatRole.Assistant, [CallOf(item.Required("call_id"), item)]),
        ("function_call_output", _) => ResultOf(item.Required("call_id"), item.Field("output")),
        (_, "tool") => ResultOf(item.Required("tool_call_id"), item.Field("content")),
        (_, "system" or "developer") => new(ChatRole.System, PartsOf(item.Field("content"))),
        (_, "user") => new(ChatRole.User, PartsOf(item.Field("content"))),
        (_, "assistant") => new(
            ChatRole.Assistant,
            [.. PartsOf(item.Field("content")),
                .. item.Items("tool_calls").Select(call => CallOf(call.Required("id"), call.GetProperty("function")))]),
        _ => throw Wrong("a message has the role system, developer, user, assistant or tool"),
    };

    private static FunctionCallContent CallOf(string id, JsonElement call) =>
        new(id, call.Required("name"), JsonSerializer.Deserialize<Dictionary<string, object?>>(call.Required("arguments")));

    private static ChatMessage ResultOf(string id, JsonElement? content) =>
        new(ChatRole.Tool,
            [new FunctionResultContent(id, string.Concat(PartsOf(content).OfType<TextContent>().Select(part => part.Text)))]);

    private static List<AIContent> PartsOf(JsonElement? content) => content switch
    {
        null => [],
        { ValueKind: JsonValueKind.String } text => [new TextContent(text.GetString())],
        { } parts => [.. parts.EnumerateArray().Select(PartOf)],
    };

    private static AIContent PartOf(JsonElement part) => part.Text("type") switch
    {
        "text" or "input_text" or "output_text" => new TextContent(part.Required("text")),
        "image_url" => ImageOf(part.GetProperty("image_url").Required("url")),
        "input_image" => ImageOf(part.Required("image_url")),
        _ => throw Wrong("a part of a message is text or an image"),
    };

    /// <summary>Nothing bounds what a document or a sound counts for, so only images pass. The node itself fetches no address.</summary>
    private static AIContent ImageOf(string address) =>
        address.StartsWith("data:image/", StringComparison.Ordinal) ? new DataContent(address)
        : address.StartsWith("https://", StringComparison.Ordinal) ? new UriContent(address, "image/*")
        : throw Wrong("an image has an address that begins with data:image/ or https://");

    private static ChatOptions OptionsOf(JsonElement request)
    {
        var format = request.Field("response_format") ?? request.Field("text")?.Field("format");
        var (schema, tools) =
            (format?.Field("json_schema") ?? format, request.Items("tools").Select(tool => tool.Field("function") ?? tool).ToList());
        if (tools.Count > MaxTools) throw Wrong($"a request has at most {MaxTools} tools");
        // The library has one switch for all schemas of a request.
        var strictness = tools.Concat(schema is { } given ? [given] : []).Select(one => one.Field("strict")?.GetBoolean() == true);
        var isStrict = strictness.DefaultIfEmpty().All(strict => strict);
        return new()
        {
            MaxOutputTokens =
                (request.Field("max_completion_tokens") ?? request.Field("max_output_tokens") ?? request.Field("max_tokens"))?.GetInt32(),
            Temperature = NumberOf(request, "temperature"),
            TopP = NumberOf(request, "top_p"),
            FrequencyPenalty = NumberOf(request, "frequency_penalty"),
            PresencePenalty = NumberOf(request, "presence_penalty"),
            Seed = request.Field("seed")?.GetInt64(),
            StopSequences = request.Field("stop") is not { } stop ? null : stop.ValueKind == JsonValueKind.String ? [stop.GetString()!]
                : stop.Deserialize<string[]>(),
            Reasoning = (request.Text("reasoning_effort") ?? request.Field("reasoning")?.Text("effort")) is { } effort
                ? new() { Effort = EffortOf(effort) }
                : null,
            Tools = tools.Count == 0 ? null : [.. tools.Select(ToolOf)],
            ToolMode = request.Field("tool_choice") is { } choice ? ModeOf(choice) : null,
            AllowMultipleToolCalls = request.Field("parallel_tool_calls")?.GetBoolean(),
            ResponseFormat = format?.Text("type") switch
            {
                "json_object" => ChatResponseFormat.Json,
                "json_schema" => ChatResponseFormat.ForJsonSchema(schema!.Value.GetProperty("schema"), schema.Value.Text("name")),
                _ => null,
            },
            AdditionalProperties = isStrict ? new() { ["strict"] = true } : null,
        };
    }

    private static ReasoningEffort EffortOf(string effort) => effort switch
    {
        "none" => ReasoningEffort.None,
        "minimal" or "low" => ReasoningEffort.Low,
        "medium" => ReasoningEffort.Medium,
        "high" => ReasoningEffort.High,
        _ => throw Wrong("the reasoning effort is none, minimal, low, medium or high"),
    };

    /// <summary>A provider's own tools, such as a web search, cost money that no usage reports.</summary>
    private static AITool ToolOf(JsonElement tool) =>
        tool.Text("type") is null or "function" && tool.Text("name") is { } name && ChosenName.IsValid(name, MaxToolNameLength)
            ? AIFunctionFactory.CreateDeclaration(name, tool.Text("description"), tool.Field("parameters") ?? NoParameters)
            : throw Wrong($"a tool is a function, whose name has {ChosenName.FormOf(MaxToolNameLength)}");

    private static ChatToolMode ModeOf(JsonElement choice) => choice.ValueKind == JsonValueKind.Object
        ? ChatToolMode.RequireSpecific((choice.Field("function") ?? choice).Required("name"))
        : choice.GetString() switch { "none" => ChatToolMode.None, "required" => ChatToolMode.RequireAny, _ => ChatToolMode.Auto };
}

/// <summary>Reads the fields of a request, where null stands for an absent field.</summary>
internal static class JsonFields
{
    public static JsonElement? Field(this JsonElement of, string name) =>
        of.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static string? Text(this JsonElement of, string name) => of.Field(name)?.GetString();

    public static string Required(this JsonElement of, string name) =>
        of.Text(name) ?? throw ErrorReason.InvalidArgument.Because($"{name} is missing");

    public static IEnumerable<JsonElement> Items(this JsonElement of, string name) =>
        of.Field(name)?.EnumerateArray() ?? Enumerable.Empty<JsonElement>();
}
