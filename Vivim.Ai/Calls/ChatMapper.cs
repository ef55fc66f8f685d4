using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Ai.Dialects;
using Vivim.Ai.Wire;

namespace Vivim.Ai.Calls;

/// <summary>
/// Turns the node's own conversations into chat completions, so that they take the same path as a program's.
/// </summary>
internal static class ChatMapper
{
    /// <param name="options">Only the tools and the output limit are read.</param>
    public static byte[] CreateRequest(IEnumerable<ChatMessage> messages, ChatOptions options)
    {
        var tools = (options.Tools ?? []).OfType<AIFunctionDeclaration>().Select(CreateTool).ToJsonArray();
        return new JsonObject { ["messages"] = messages.Select(CreateMessage).ToJsonArray() }
            .With("tools", tools.Count > 0 ? tools : null)
            .With("max_tokens", options.MaxOutputTokens)
            .ToUtf8();
    }

    public static ChatResponse ReadAnswer(ReadOnlyMemory<byte> completion)
    {
        var json = JsonElement.Parse(JsonAccess.ReplaceLoneSurrogates(completion).Span);
        var said = json.Items("choices").FirstOrDefault().Get("message");
        var words = said.Text("content") ?? said.Text("refusal");
        var message = new ChatMessage(ChatRole.Assistant, words) { RawRepresentation = said };
        foreach (var call in said.Items("tool_calls")) message.Contents.Add(ReadToolCall(call));
        return new ChatResponse(message);
    }

    private static FunctionCallContent ReadToolCall(JsonElement call)
    {
        var function = call.Get("function");
        var id = call.Text("id") is { Length: > 0 } given ? given : AnswerDecoder.CreateToolCallId();
        var content = new FunctionCallContent(id, function.Text("name") ?? "") { RawRepresentation = call };
        var arguments = function.Get("arguments").ToArguments() is { Length: > 0 } text ? text : "{}";
        if (RequestJson.IsObject(System.Text.Encoding.UTF8.GetBytes(arguments)))
            content.Arguments = JsonSerializer.Deserialize<Dictionary<string, object?>>(arguments);
        else
            content.Exception = new JsonException("the arguments are not a JSON object");
        return content;
    }

    private static JsonObject CreateTool(AIFunctionDeclaration tool)
    {
        // Providers insist on an object's schema, but a tool without arguments may declare an empty one.
        var schema = tool.JsonSchema.ToNode() as JsonObject ?? [];
        schema["type"] ??= "object";
        schema["properties"] ??= new JsonObject();
        var function =
            new JsonObject { ["name"] = tool.Name, ["description"] = tool.Description, ["parameters"] = schema };
        return new() { ["type"] = "function", ["function"] = function };
    }

    private static JsonObject CreateMessage(ChatMessage message)
    {
        var json = new JsonObject { ["role"] = message.Role.Value };
        if (message.Contents is [FunctionResultContent result])
            return json.With("tool_call_id", result.CallId).With("content", $"{result.Result}");
        var calls = message.Contents.OfType<FunctionCallContent>().Select(CreateToolCall).ToJsonArray();
        return json.With("content", message.Text)
            .With("tool_calls", calls.Count > 0 ? calls : null)
            .With("thinking_blocks", (message.RawRepresentation as JsonElement?)?.Get("thinking_blocks").ToNode());
    }

    private static JsonObject CreateToolCall(FunctionCallContent call)
    {
        var arguments = JsonSerializer.SerializeToElement(call.Arguments ?? new Dictionary<string, object?>())
            .ToArguments();
        return new JsonObject { ["id"] = call.CallId, ["type"] = "function" }
            .With("function", new JsonObject { ["name"] = call.Name, ["arguments"] = arguments })
            .With("extra_content", (call.RawRepresentation as JsonElement?)?.Get("extra_content").ToNode());
    }
}
