using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Writes a request for a chat completion, for a server that may not know responses.</summary>
internal class ChatEncoder(Prompt prompt) : RequestEncoder(prompt)
{
    /// <summary>Fields that only a response has. A server would ignore them without a word.</summary>
    private static readonly string[] OnlyInResponses =
        ["include", "truncation", "max_tool_calls", "top_logprobs", "metadata"];

    /// <summary>Whether the server takes the reasoning of earlier turns.</summary>
    protected virtual bool TakesReasoning => true;

    protected override string GetPath(string model) => "chat/completions";

    protected override JsonObject CreateJson(string model, int outputLimit)
    {
        var json = new JsonObject()
            .With("messages", Prompt.Turns.Select(CreateMessage).ToJsonArray())
            .With("tools", Prompt.Tools.Count == 0 ? null : Prompt.Tools.Select(CreateTool).ToJsonArray())
            .With("tool_choice", CreateToolChoice())
            .With("response_format", CreateFormat())
            .With("reasoning_effort", Prompt.Effort?.Value);
        Move("parallel_tool_calls", json);
        AddOptions(json);
        Deliver("strict", "description");
        if (TakesReasoning) Deliver("reasoning_content");
        return json.With("model", model).With("max_tokens", outputLimit).With("stream", Prompt.IsStream);
    }

    /// <summary>Each server has options of its own, so all others are passed on.</summary>
    protected virtual void AddOptions(JsonObject json)
    {
        var names = Prompt.Options.Unread.Select(field => field.Name).Except(OnlyInResponses).ToList();
        if (names.Find(json.ContainsKey) is { } clash) throw Prompt.Refuse(clash);
        foreach (var name in names) Move(name, json);
        json.With("verbosity", Prompt.Verbosity?.Value);
        Prompt.Verbosity = null;
        if (Prompt.IsStream) json["stream_options"] = new JsonObject { ["include_usage"] = true };
    }

    protected virtual string ConvertId(string id) => id;

    private static JsonObject CreateTool(FunctionTool tool) => new()
    {
        ["type"] = "function",
        ["function"] = new JsonObject { ["name"] = tool.Name }
            .With("description", tool.Description)
            .With("parameters", CreateSchema(tool))
            .With("strict", tool.IsStrict ? true : null),
    };

    private JsonNode? CreateToolChoice() => Prompt.ToolChoice?.Name is { } name
        ? new JsonObject { ["type"] = "function", ["function"] = new JsonObject { ["name"] = name } }
        : (JsonNode?)Prompt.ToolChoice?.Mode;

    private JsonObject? CreateFormat() => Prompt.Format switch
    {
        null => null,
        { Schema: null } => new() { ["type"] = "json_object" },
        { Schema: { } schema } format => new()
        {
            ["type"] = "json_schema",
            ["json_schema"] = new JsonObject { ["name"] = format.Name ?? "answer", ["schema"] = schema.ToNode() }
                .With("description", format.Description)
                .With("strict", format.IsStrict),
        },
    };

    private JsonObject CreateMessage(Turn turn)
    {
        var message = new JsonObject { ["role"] = turn.Role.ToString().ToLowerInvariant() };
        message["content"] = turn.Parts is [] or [TextPart]
            ? Splice(turn.JoinText())
            : turn.Parts.Select(CreatePart).ToJsonArray();
        if (TakesReasoning && turn.Reasoning.Length > 0) message["reasoning_content"] = turn.Reasoning;
        if (turn.Role == Role.Tool) message["tool_call_id"] = ConvertId(turn.ToolCallId);
        if (turn.ToolCalls.Count > 0) message["tool_calls"] = turn.ToolCalls.Select(CreateCall).ToJsonArray();
        return message;
    }

    private JsonObject CreatePart(Part part)
    {
        if (part is not ImagePart image) return new() { ["type"] = "text", ["text"] = Splice((TextPart)part) };
        var link = new JsonObject { ["url"] = Body.SpliceString(image.Url) }.With("detail", image.Detail?.Value);
        return new() { ["type"] = "image_url", ["image_url"] = link };
    }

    private JsonObject CreateCall(ToolCall call) => new()
    {
        ["id"] = ConvertId(call.Id),
        ["type"] = "function",
        ["function"] = new JsonObject { ["name"] = call.Name, ["arguments"] = call.Arguments },
    };
}
