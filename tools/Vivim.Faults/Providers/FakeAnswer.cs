using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Faults.Providers;

/// <summary>
/// What the fake provider answers to a request, in each provider's wire format. A word counts as a token.
/// It answers "one two three", or calls the first tool if tools are offered and the last message is no result.
/// </summary>
internal sealed class FakeAnswer
{
    public const string Text = "one two three";

    public const int Output = 7;

    public static readonly string[] Words = ["one", " two", " three"];
    public static readonly object Arguments = new { city = "Oslo" };

    private readonly string provider;
    private readonly string? tool;

    public FakeAnswer(string provider, string model, JsonNode request)
    {
        (this.provider, Model) = (provider, model);
        Input = 3 + Strings(request, "content", "text", "input").Sum(text => text.Split(' ').Length);
        Cached = provider is "ollama" or "mistral" ? 0 : Input / 2;
        (Written, Reasoning) = (provider == "anthropic" ? Input / 4 : 0, provider is "openai" or "google" ? 2 : 0);
        var last = ((request["messages"] ?? request["contents"] ?? request["input"]) as JsonArray)?.LastOrDefault();
        var hasResult = ((string[])["\"role\":\"tool\"", "tool_result", "functionResponse", "function_call_output"])
            .Any(mark => request["tools"] is not null
                && last?.ToJsonString().Contains(mark, StringComparison.Ordinal) == true);
        tool = hasResult ? null : Strings(request["tools"], "name").FirstOrDefault();
    }

    public string Model { get; }

    /// <summary>Includes the cached and the written tokens.</summary>
    public long Input { get; set; }

    public bool HasUsage { get; set; } = true;

    /// <summary>The tool that the answer calls, or null if it is a text.</summary>
    public string? Tool => tool;

    public long Cached { get; }

    private long Written { get; }

    public long Reasoning { get; }

    /// <summary>The bill in micros, rounded up. Its dollars for a million tokens come from the providers' price pages.</summary>
    public long Bill(decimal share = 1)
    {
        var (input, cached, written, output) = provider switch
        {
            "openai" => (0.15m, 0.075m, 0m, 0.60m),
            "anthropic" => (1m, 0.10m, 1.25m, 5m),
            "google" => (0.30m, 0.03m, 0m, 2.50m),
            "mistral" => (0.10m, 0m, 0m, 0.30m),
            _ => (0.07m, 0.01m, 0m, 0.21m),
        };
        return (long)Math.Ceiling(
            share * (((Input - Cached - Written) * input) + (Cached * cached) + (Written * written) + (Output * output)));
    }

    public object Whole() => provider switch
    {
        "anthropic" => Claude(tool is null ? [new { type = "text", text = Text }] : [ClaudeTool(Arguments)], ClaudeStop, Output),
        "google" => Gemini(Text, isLast: true),
        "ollama" => Ollama(Text, isLast: true),
        _ => OpenAi("chat.completion", [new { index = 0, message = OpenAiMessage(Text), finish_reason = OpenAiStop }], OpenAiUsage),
    };

    /// <summary>The pieces of a stream, as they go over the wire.</summary>
    public IEnumerable<string> Pieces(bool wantsUsage)
    {
        var words = tool is null ? Words : [""];
        return provider switch
        {
            "anthropic" => ClaudeEvents().Select(data => $"event: {JsonSerializer.SerializeToNode(data)!["type"]}\n{Data(data)}"),
            "google" => words.Select((word, i) => Data(Gemini(word, i == words.Length - 1))),
            "ollama" =>
                words.Select(word => Ollama(word, false)).Append(Ollama(null, true)).Select(line => JsonSerializer.Serialize(line) + "\n"),
            _ => OpenAiChunks(words, wantsUsage).Select(Data).Append("data: [DONE]\n\n"),
        };
    }

    private string OpenAiStop => tool is null ? "stop" : "tool_calls";

    private string ClaudeStop => tool is null ? "end_turn" : "tool_use";

    private object? OpenAiUsage => !HasUsage ? null : new
    {
        prompt_tokens = Input,
        completion_tokens = Output,
        total_tokens = Input + Output,
        prompt_tokens_details = new { cached_tokens = Cached },
        completion_tokens_details = new { reasoning_tokens = Reasoning },
    };

    private static string Data(object data) => $"data: {JsonSerializer.Serialize(data)}\n\n";

    private static IEnumerable<string> Strings(JsonNode? node, params string[] names) => node switch
    {
        JsonObject fields => fields.SelectMany(field =>
            names.Contains(field.Key) && field.Value is JsonValue text ? [$"{text}"] : Strings(field.Value, names)),
        JsonArray items => items.SelectMany(item => Strings(item, names)),
        _ => [],
    };

    private object OpenAi(string kind, object[] choices, object? usage) => usage is null
        ? new { id = "c1", @object = kind, created = 1, model = Model, choices }
        : new { id = "c1", @object = kind, created = 1, model = Model, choices, usage };

    private object OpenAiMessage(string text) => tool is null ? new { role = "assistant", content = text } : new
    {
        role = "assistant",
        content = "",
        tool_calls = new[] { new { index = 0, id = $"{Guid.NewGuid():n}"[..9], type = "function",
            function = new { name = tool, arguments = JsonSerializer.Serialize(Arguments) } } },
    };

    /// <summary>Mistral's last chunk has the usage. OpenAI sends it afterwards, and only if asked.</summary>
    private IEnumerable<object> OpenAiChunks(string[] words, bool wantsUsage)
    {
        const string kind = "chat.completion.chunk";
        foreach (var word in words)
            yield return OpenAi(kind, [new { index = 0, delta = OpenAiMessage(word), finish_reason = (string?)null }], null);
        yield return OpenAi(
            kind, [new { index = 0, delta = new { }, finish_reason = OpenAiStop }], provider == "mistral" ? OpenAiUsage : null);
        if (wantsUsage && HasUsage) yield return OpenAi(kind, [], OpenAiUsage);
    }

    private object ClaudeTool(object input) =>
        new { type = "tool_use", id = $"toolu_{Guid.NewGuid():n}", name = tool, input, caller = new { type = "direct" } };

    private object Claude(object[] content, string? stop, int output) => new
    {
        id = "msg_1",
        type = "message",
        role = "assistant",
        model = Model,
        content,
        stop_reason = stop,
        usage = new
        {
            input_tokens = Input - Cached - Written,
            cache_read_input_tokens = Cached,
            cache_creation_input_tokens = Written,
            output_tokens = output,
        },
    };

    private IEnumerable<object> ClaudeEvents()
    {
        yield return new { type = "message_start", message = Claude([], null, 1) };
        yield return new
        {
            type = "content_block_start",
            index = 0,
            content_block = tool is null ? new { type = "text", text = "" } : ClaudeTool(new { })
        };
        object[] deltas = tool is null
            ? [.. Words.Select(text => new { type = "text_delta", text })]
            : [new { type = "input_json_delta", partial_json = JsonSerializer.Serialize(Arguments) }];
        foreach (var delta in deltas) yield return new { type = "content_block_delta", index = 0, delta };
        yield return new { type = "content_block_stop", index = 0 };
        yield return new { type = "message_delta", delta = new { stop_reason = ClaudeStop }, usage = new { output_tokens = Output } };
        yield return new { type = "message_stop" };
    }

    /// <summary>Google counts as it goes, and keeps thoughts apart from the candidates.</summary>
    private object Gemini(string text, bool isLast)
    {
        var content = new
        {
            role = "model",
            parts = new[] { tool is null ? (object)new { text } : new { functionCall = new { name = tool, args = Arguments } } }
        };
        var output = isLast ? Output - Reasoning : 1;
        return new
        {
            candidates = new[] { isLast ? (object)new { content, finishReason = "STOP" } : new { content } },
            usageMetadata = new
            {
                promptTokenCount = Input,
                cachedContentTokenCount = Cached,
                candidatesTokenCount = output,
                thoughtsTokenCount = Reasoning,
                totalTokenCount = Input + output + Reasoning,
            },
            modelVersion = Model,
        };
    }

    private object Ollama(string? text, bool isLast)
    {
        const string time = "2026-01-01T00:00:00Z";
        object message = tool is null || text is null
            ? new { role = "assistant", content = text ?? "" }
            : new
            {
                role = "assistant",
                content = "",
                tool_calls = new[] { new { function = new { name = tool, arguments = Arguments } } }
            };
        return isLast
            ? new
            {
                model = Model,
                created_at = time,
                message,
                done = true,
                done_reason = "stop",
                prompt_eval_count = Input,
                eval_count = Output
            }
            : new { model = Model, created_at = time, message, done = false };
    }
}
