using System.Text;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Answers;

/// <summary>Writes a chat completion. Reasoning goes into the fields that other gateways and Google use for it.</summary>
/// <param name="wantsUsage">Whether a stream ends with a chunk for the usage.</param>
internal sealed class ChatCompletionWriter(bool isStream, bool wantsUsage) : IAnswerWriter
{
    private readonly Dictionary<TextKind, StringBuilder> texts = [];
    private readonly JsonArray thinkingBlocks = [];
    private readonly JsonArray toolCalls = [];
    private int toolCallCount;
    private bool hasSentRole;

    public JsonObject? Response => null;

    public void Write(AnswerPart part, V1.AiCall call, List<AnswerFrame> frames)
    {
        switch (part)
        {
            // Clients cannot merge lists from several chunks, so a stream has all blocks in its last one.
            case ThinkingBlock thinking:
                thinkingBlocks.Add(thinking.Block);
                break;
            case TextDelta delta when isStream:
                frames.Add(new(null, CreateChunk(call, new() { [NameField(delta.Kind)] = delta.Text }, null).ToUtf8()));
                break;
            case TextDelta delta:
                texts.TryAdd(delta.Kind, new StringBuilder());
                texts[delta.Kind].Append(delta.Text);
                break;
            case ToolCallPart tool when isStream:
                var calls = new JsonObject { ["tool_calls"] = new JsonArray(CreateToolCall(tool)) };
                frames.Add(new(null, CreateChunk(call, calls, null).ToUtf8()));
                break;
            case ToolCallPart tool:
                toolCalls.Add(CreateToolCall(tool));
                break;
        }
    }

    public void End(AnswerProgress progress, V1.AiCall call, JsonObject summary, List<AnswerFrame> frames)
    {
        if (!isStream)
        {
            var choice = new JsonObject { ["index"] = 0, ["message"] = CreateMessage() };
            var completion = CreateBody(call, [AddFinish(choice, progress)]);
            frames.Add(new(null, completion.With("usage", CreateUsage(call.Usage)).ToUtf8()));
            return;
        }

        var delta = new JsonObject().With("thinking_blocks", thinkingBlocks.Count > 0 ? thinkingBlocks : null);
        frames.Add(new(null, CreateChunk(call, delta, progress).With("vivim", summary).ToUtf8()));
        if (wantsUsage)
        {
            var last = CreateBody(call, []).With("usage", CreateUsage(call.Usage)).With("vivim", summary.DeepClone());
            frames.Add(new(null, last.ToUtf8()));
        }

        frames.Add(AnswerFrame.Done);
    }

    private static string NameField(TextKind kind) => kind switch
    {
        TextKind.Reasoning => "reasoning_content",
        TextKind.Refusal => "refusal",
        _ => "content",
    };

    private static JsonObject? CreateUsage(V1.AiUsage? usage) => usage is null ? null : new()
    {
        ["prompt_tokens"] = usage.InputTokens,
        ["completion_tokens"] = usage.OutputTokens,
        ["total_tokens"] = usage.InputTokens + usage.OutputTokens,
        ["prompt_tokens_details"] = new JsonObject { ["cached_tokens"] = usage.CachedTokens },
        ["completion_tokens_details"] = new JsonObject { ["reasoning_tokens"] = usage.ReasoningTokens },
    };

    private JsonObject CreateMessage()
    {
        var message = new JsonObject { ["role"] = "assistant", ["content"] = toolCallCount == 0 ? "" : null };
        foreach (var (kind, text) in texts) message[NameField(kind)] = text.ToString();
        if (thinkingBlocks.Count > 0) message["thinking_blocks"] = thinkingBlocks;
        if (toolCallCount > 0) message["tool_calls"] = toolCalls;
        return message;
    }

    private JsonObject CreateToolCall(ToolCallPart tool)
    {
        var call = new JsonObject
        {
            ["index"] = toolCallCount++,
            ["id"] = tool.Id,
            ["type"] = "function",
            ["function"] = new JsonObject { ["name"] = tool.Name, ["arguments"] = tool.Arguments },
        };
        if (tool.Signature is not null)
            call["extra_content"] =
                new JsonObject { ["google"] = new JsonObject { ["thought_signature"] = tool.Signature } };
        return call;
    }

    private JsonObject CreateChunk(V1.AiCall call, JsonObject delta, AnswerProgress? finish)
    {
        if (!hasSentRole) delta["role"] = "assistant";
        hasSentRole = true;
        var choice = new JsonObject { ["index"] = 0, ["delta"] = delta, ["finish_reason"] = null };
        return CreateBody(call, [finish is null ? choice : AddFinish(choice, finish)]);
    }

    private JsonObject AddFinish(JsonObject choice, AnswerProgress progress)
    {
        choice["finish_reason"] = progress.Finish switch
        {
            Finish.Length => "length",
            Finish.ContentFilter => "content_filter",
            _ => toolCallCount > 0 ? "tool_calls" : "stop",
        };
        return choice.With("native_finish_reason", progress.NativeFinish);
    }

    private JsonObject CreateBody(V1.AiCall call, JsonArray choices) => new()
    {
        ["id"] = $"chatcmpl-{call.Id}",
        ["object"] = isStream ? "chat.completion.chunk" : "chat.completion",
        ["created"] = call.AtMs / 1000,
        ["model"] = call.Model,
        ["choices"] = choices,
        ["usage"] = null,
    };
}
