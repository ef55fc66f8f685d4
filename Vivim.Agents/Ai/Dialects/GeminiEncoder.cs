using System.Text;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Writes a request for Google's generateContent. Its default service tier is the standard one.</summary>
internal sealed class GeminiEncoder(Prompt prompt) : RequestEncoder(prompt)
{
    /// <summary>Google's documented stand-in for a signature that the client has dropped.</summary>
    private const string NoSignature = "skip_thought_signature_validator";

    /// <summary>The least that every model of the 2.5 series takes.</summary>
    private const int MinThinkingBudget = 512;

    private static readonly (string Name, string Renamed)[] Sampling =
    [
        ("temperature", "temperature"), ("top_p", "topP"), ("top_k", "topK"), ("seed", "seed"),
        ("presence_penalty", "presencePenalty"), ("frequency_penalty", "frequencyPenalty"),
    ];

    protected override string GetPath(string model) =>
        $"v1beta/models/{Uri.EscapeDataString(model)}:"
        + (Prompt.IsStream ? "streamGenerateContent?alt=sse" : "generateContent");

    protected override JsonObject CreateJson(string model, int outputLimit)
    {
        var config = new JsonObject { ["maxOutputTokens"] = outputLimit }
            .With("stopSequences", TakeStops())
            .With("thinkingConfig", CreateThinking(model, outputLimit))
            .With("responseMimeType", Prompt.Format is null ? null : "application/json")
            .With("responseJsonSchema", Prompt.Format?.Schema?.ToNode());
        foreach (var (name, renamed) in Sampling) Move(name, config, renamed);

        var json = new JsonObject { ["contents"] = CreateContents(), ["generationConfig"] = config };
        var system = Prompt.Turns.Where(turn => turn.Role == Role.System).SelectMany(CreateParts).ToJsonArray();
        if (system.Count > 0) json["systemInstruction"] = new JsonObject { ["parts"] = system };
        AddTools(json);
        Deliver("extra_content", "strict", "summary");
        NoteMovedSystemTurns();
        return json;
    }

    /// <summary>Gemini does not always give ids, and must not get back those that the node has made up.</summary>
    private static string? GetNativeId(ToolCall call) =>
        call.Id.Length == 0 || call.Id.StartsWith(AnswerDecoder.OwnIdPrefix, StringComparison.Ordinal) ? null : call.Id;

    /// <summary>
    /// Gemini wants a linked file's type. Naming an image also keeps it from reading a video or a document.
    /// </summary>
    private static string GuessMediaType(ImagePart image) =>
        Encoding.UTF8.GetString(image.Url.Span[..Math.Min(image.Url.Length, 4_096)]).Split('?')[0].Split('.')[^1]
            .ToLowerInvariant() is var type and ("png" or "webp" or "heic" or "heif")
            ? $"image/{type}"
            : "image/jpeg";

    /// <summary>
    /// The models before 3 take a budget of tokens, and later ones a level.
    /// The answer keeps half of the output limit.
    /// </summary>
    private JsonObject? CreateThinking(string model, int outputLimit)
    {
        var thinking = new JsonObject().With("includeThoughts", Prompt.WantsThoughts ? true : null);
        if (Prompt.Effort is not { } effort) return thinking.Count > 0 ? thinking : null;
        if (effort.Value == "none") return new JsonObject { ["thinkingBudget"] = 0 };
        var budget = effort.Value switch
        {
            "minimal" or "low" => 1_024,
            "medium" => 8_192,
            "high" => 24_576,
            _ => throw Prompt.Refuse($"{effort.Path} {effort.Value}"),
        };
        return model.StartsWith("gemini-2", StringComparison.Ordinal)
            ? thinking.With("thinkingBudget", Math.Max(MinThinkingBudget, Math.Min(budget, outputLimit / 2)))
            : thinking.With("thinkingLevel", effort.Value.ToUpperInvariant());
    }

    private JsonArray CreateContents()
    {
        JsonArray contents = [];
        var turns = Prompt.Turns.FindAll(turn => turn.Role != Role.System);
        for (var i = 0; i < turns.Count; i++)
        {
            var turn = turns[i];
            if (turn.Role == Role.Tool)
                throw FieldReader.Invalid($"{turn.Path} does not follow the tool call that it answers");
            Add(turn.Role == Role.Assistant ? "model" : "user", [.. CreateParts(turn), .. CreateCalls(turn)]);
            var results = turns.Skip(i + 1).TakeWhile(next => next.Role == Role.Tool).ToList();
            Add("user", CreateResults(turn, results));
            i += results.Count;
        }

        return contents;

        void Add(string role, JsonArray parts)
        {
            if (parts.Count > 0) contents.Add(new JsonObject { ["role"] = role, ["parts"] = parts });
        }
    }

    private IEnumerable<JsonObject> CreateParts(Turn turn) =>
        turn.Parts.Where(part => part is not TextPart { Escaped.IsEmpty: true }).Select(CreatePart);

    private JsonObject CreatePart(Part part)
    {
        if (part is not ImagePart image) return new() { ["text"] = Splice((TextPart)part) };
        RefuseDetail(image);
        var file = new JsonObject { ["mimeType"] = image.MediaType ?? GuessMediaType(image) };
        return image.MediaType is null
            ? new() { ["fileData"] = file.With("fileUri", Body.SpliceString(image.Url)) }
            : new() { ["inlineData"] = file.With("data", Body.SpliceString(image.Base64)) };
    }

    /// <summary>Only the first call of a turn has a signature.</summary>
    private static IEnumerable<JsonObject> CreateCalls(Turn turn) => turn.ToolCalls.Select((call, i) =>
    {
        var function = new JsonObject { ["name"] = call.Name, ["args"] = call.ParseArguments() };
        return new JsonObject { ["functionCall"] = function.With("id", GetNativeId(call)) }
            .With("thoughtSignature", i == 0 ? turn.ThoughtSignature ?? NoSignature : null);
    });

    /// <summary>Gemini wants all results in one turn, and matches them to the calls by their order.</summary>
    private JsonArray CreateResults(Turn asked, List<Turn> results)
    {
        var byId = results.GroupBy(result => result.ToolCallId)
            .ToDictionary(group => group.Key, group => new Queue<Turn>(group));
        JsonArray parts = [];
        foreach (var call in asked.ToolCalls)
        {
            if (!byId.TryGetValue(call.Id, out var queue) || !queue.TryDequeue(out var result)) continue;
            var output = new JsonObject { ["output"] = RequireText(result) };
            var response = new JsonObject { ["name"] = call.Name, ["response"] = output };
            parts.Add(new JsonObject { ["functionResponse"] = response.With("id", GetNativeId(call)) });
        }

        return byId.Values.SelectMany(queue => queue).FirstOrDefault() is { } stray
            ? throw FieldReader.Invalid($"{stray.Path} answers no tool call of the message before it")
            : parts;
    }

    private void AddTools(JsonObject json)
    {
        Prompt.IsLimitedToOneCall = TakeSingleToolCall();
        if (Prompt.Tools.Count == 0) return;
        var functions = Prompt.Tools.Select(tool => new JsonObject { ["name"] = tool.Name }
            .With("description", tool.Description)
            .With("parametersJsonSchema", tool.Parameters?.ToNode()));
        json["tools"] = new JsonArray(new JsonObject { ["functionDeclarations"] = functions.ToJsonArray() });
        var mode = Prompt.ToolChoice?.Mode switch
        {
            "required" => "ANY",
            "none" => "NONE",
            _ => Prompt.Tools.Exists(tool => tool.IsStrict) ? "VALIDATED" : "AUTO",
        };
        var calling = new JsonObject { ["mode"] = mode }
            .With("allowedFunctionNames", Prompt.ToolChoice?.Name is { } name ? new JsonArray(name) : null);
        json["toolConfig"] = new JsonObject { ["functionCallingConfig"] = calling };
    }
}
