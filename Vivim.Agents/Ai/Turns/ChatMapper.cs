using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Turns;

/// <summary>
/// Turns the node's own conversations into chat completions, so that they take the same path as a program's.
/// </summary>
internal static class ChatMapper
{
    /// <param name="options">Only the tools, the temperature and the output limit are read.</param>
    public static byte[] CreateRequest(IEnumerable<ChatMessage> messages, ChatOptions? options, bool isStream)
    {
        var tools = (options?.Tools ?? []).OfType<AIFunctionDeclaration>().Select(CreateTool).ToJsonArray();
        return new JsonObject { ["messages"] = messages.SelectMany(CreateMessages).ToJsonArray() }
            .With("tools", tools.Count > 0 ? tools : null)
            .With("max_tokens", options?.MaxOutputTokens)
            .With("temperature", options?.Temperature)
            .With("stream", isStream ? true : null)
            .ToUtf8();
    }

    public static ModelAnswer ReadAnswer(ReadOnlyMemory<byte> completion)
    {
        var choice = JsonElement.Parse(JsonAccess.ReplaceLoneSurrogates(completion).Span).Items("choices").FirstOrDefault();
        var said = choice.Get("message");
        var finish = choice.Text("finish_reason");
        return new ModelAnswer(
            said.Text("content") ?? said.Text("refusal") ?? "",
            [.. said.Items("tool_calls").Select(ReadToolCall)],
            new JsonObject().With("thinking_blocks", said.Get("thinking_blocks").ToNode()).ToJsonString(),
            IsCut: finish == "length")
        {
            IsWithheld = finish is "content_filter" or "error" or "abort" or "tool_calls" or "function_call"
                || said.Text("refusal") is { Length: > 0 },
        };
    }

    private static ModelToolCall ReadToolCall(JsonElement call)
    {
        var function = call.Get("function");
        var id = call.Text("id") is { Length: > 0 } given ? given : AnswerDecoder.CreateToolCallId();
        var arguments = function.Get("arguments").ToArguments() is { Length: > 0 } text ? text : "{}";
        var echo = new JsonObject { ["id"] = id }.With("extra_content", call.Get("extra_content").ToNode());
        return new ModelToolCall(function.Text("name") ?? "", arguments) { Echo = echo.ToJsonString() };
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

    private static IEnumerable<JsonObject> CreateMessages(ChatMessage message)
    {
        if (message.Role == ChatRole.Tool)
        {
            return message.Contents.OfType<FunctionResultContent>().Select(result =>
                new JsonObject { ["role"] = "tool", ["tool_call_id"] = result.CallId, ["content"] = $"{result.Result}" });
        }

        if (message.RawRepresentation is not ModelAnswer { ToolCalls.Count: > 0 } answer)
        {
            return [new JsonObject { ["role"] = message.Role.Value, ["content"] = CreateContent(message) }];
        }

        var json = JsonNode.Parse(answer.Echo)!.AsObject();
        json["role"] = message.Role.Value;
        json["content"] = answer.Text.Length > 0 ? answer.Text : null;
        json["tool_calls"] = message.Contents.OfType<FunctionCallContent>().Select(CreateToolCall).ToJsonArray();
        return [json];
    }

    /// <summary>Pictures go at low detail, which costs far fewer tokens.</summary>
    private static JsonNode CreateContent(ChatMessage message)
    {
        if (!message.Contents.OfType<DataContent>().Any()) return message.Text;
        var pictures = message.Contents.OfType<DataContent>().Select(picture => new JsonObject
        {
            ["type"] = "image_url",
            ["image_url"] = new JsonObject { ["url"] = picture.Uri, ["detail"] = "low" },
        });
        return pictures.Prepend(new JsonObject { ["type"] = "text", ["text"] = message.Text }).ToJsonArray();
    }

    private static JsonObject CreateToolCall(FunctionCallContent content)
    {
        // Providers refuse a prompt with broken arguments, even if their own model has written them.
        var call = (ModelToolCall)content.RawRepresentation!;
        var arguments = RequestJson.IsObject(Encoding.UTF8.GetBytes(call.Arguments)) ? call.Arguments : "{}";
        return JsonNode.Parse(call.Echo)!.AsObject()
            .With("type", "function")
            .With("function", new JsonObject { ["name"] = content.Name, ["arguments"] = arguments });
    }
}
