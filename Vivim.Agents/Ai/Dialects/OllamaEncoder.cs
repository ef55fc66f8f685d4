using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>
/// Writes a request for Ollama's own chat route. Its OpenAI route has no way to set the context's size.
/// </summary>
internal sealed class OllamaEncoder(Prompt prompt) : RequestEncoder(prompt)
{
    private static readonly string[] Sampling =
        ["temperature", "top_p", "top_k", "seed", "presence_penalty", "frequency_penalty"];

    /// <summary>The tools' names, by the id of each call so far.</summary>
    private readonly Dictionary<string, string> toolNames = [];

    protected override Framing StreamFraming => Framing.Lines;

    protected override string GetPath(string model) => "api/chat";

    protected override JsonObject CreateJson(string model, int outputLimit)
    {
        var options = Prompt.Options.Object("options")?.Value.ToNode()?.AsObject() ?? [];
        if (options.ContainsKey("num_predict")) throw Prompt.Refuse("options.num_predict, instead of max_tokens,");
        options.With("num_predict", outputLimit).With("stop", TakeStops());
        foreach (var name in Sampling) Move(name, options);

        var json = new JsonObject
        {
            ["model"] = model,
            ["messages"] = Prompt.Turns.Select(CreateMessage).ToJsonArray(),
            ["stream"] = Prompt.IsStream,
            ["options"] = options,
        };
        if (Prompt.Format is { } format) json["format"] = format.Schema?.ToNode() ?? "json";
        if (Prompt.Effort is { } effort) json["think"] = ConvertEffort(effort.Value);
        Move("think", json);
        Move("keep_alive", json);
        Deliver("reasoning_content");
        return json.With("tools", CreateTools());
    }

    private static JsonNode ConvertEffort(string effort) => effort switch
    {
        "none" => false,
        "minimal" => "low",
        _ => effort,
    };

    private JsonObject CreateMessage(Turn turn)
    {
        var message =
            new JsonObject { ["role"] = turn.Role.ToString().ToLowerInvariant(), ["content"] = Splice(turn.JoinText()) };
        var images = turn.Parts.OfType<ImagePart>().Select(CreateImage).ToJsonArray();
        if (images.Count > 0) message["images"] = images;
        if (turn.Reasoning.Length > 0) message["thinking"] = turn.Reasoning;
        if (turn.ToolCalls.Count > 0) message["tool_calls"] = turn.ToolCalls.Select(CreateCall).ToJsonArray();
        if (turn.Role == Role.Tool)
            message.With("tool_call_id", turn.ToolCallId).With("tool_name", toolNames.GetValueOrDefault(turn.ToolCallId));
        return message;
    }

    private JsonNode CreateImage(ImagePart image)
    {
        RefuseDetail(image);
        return image.MediaType is null
            ? throw Prompt.Refuse($"{image.Path}, as a link instead of a data URL,")
            : Body.SpliceString(image.Base64);
    }

    private JsonObject CreateCall(ToolCall call)
    {
        toolNames[call.Id] = call.Name;
        var function = new JsonObject { ["name"] = call.Name, ["arguments"] = call.ParseArguments() };
        return new JsonObject { ["id"] = call.Id, ["function"] = function };
    }

    /// <summary>Ollama cannot force a call. It calls nothing if it is offered nothing.</summary>
    private JsonArray? CreateTools()
    {
        Prompt.IsLimitedToOneCall = TakeSingleToolCall();
        if (Prompt.ToolChoice?.Mode == "required") throw Prompt.Refuse("a tool_choice that forces a call");
        if (Prompt.Tools.Count == 0 || Prompt.ToolChoice?.Mode == "none") return null;
        return Prompt.Tools.Select(tool => new JsonObject
        {
            ["type"] = "function",
            ["function"] = new JsonObject { ["name"] = tool.Name }
                .With("description", tool.Description)
                .With("parameters", CreateSchema(tool)),
        }).ToJsonArray();
    }
}
