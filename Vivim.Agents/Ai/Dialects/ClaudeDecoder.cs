using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Reads an answer of Anthropic's Messages API.</summary>
internal sealed class ClaudeDecoder : AnswerDecoder
{
    public static readonly IReadOnlyDictionary<string, Finish> Finishes = new Dictionary<string, Finish>
    {
        ["end_turn"] = Finish.Stop,
        ["stop_sequence"] = Finish.Stop,
        ["tool_use"] = Finish.Stop,
        ["max_tokens"] = Finish.Length,
        ["model_context_window_exceeded"] = Finish.Length,
        ["pause_turn"] = Finish.Length,
        ["refusal"] = Finish.ContentFilter,
        ["schema_enforcement_failed"] = Finish.Failure,
    };

    /// <summary>The open block's arguments or thoughts.</summary>
    private readonly StringBuilder text = new();
    private JsonElement block;
    private string signature = "";
    private V1.AiUsage? usageAtStart;

    public override void Read(JsonElement message)
    {
        switch (message.Text("type"))
        {
            case "message":
                foreach (var whole in message.Items("content"))
                {
                    OpenBlock(whole);
                    CloseBlock();
                }

                End(message, message.Get("usage"));
                break;
            case "message_start":
                var usage = message.Get("message").Get("usage");
                usageAtStart = UsageReader.ReadAnthropic(usage);
                Progress.ServiceTier = usage.Text("service_tier");
                break;
            case "content_block_start":
                OpenBlock(message.Get("content_block").Clone());
                break;
            case "content_block_delta":
                ReadDelta(message.Get("delta"));
                break;
            case "content_block_stop":
                CloseBlock();
                break;
            case "message_delta":
                CloseBlock();
                End(message.Get("delta"), message.Get("usage"));
                break;
            case "message_stop":
                Progress.Conclude();
                break;
        }
    }

    private void OpenBlock(JsonElement opened)
    {
        Progress.HasOutput = true;
        block = opened;
        ReadDelta(opened);
    }

    private void ReadDelta(JsonElement delta)
    {
        var thought = delta.Text("thinking");
        AddText(TextKind.Answer, delta.Text("text"));
        AddText(TextKind.Reasoning, thought);
        text.Append(thought ?? delta.Text("partial_json"));
        signature += delta.Text("signature");
    }

    private void CloseBlock()
    {
        switch (block.Text("type"))
        {
            case "tool_use":
                var arguments = text.Length > 0 ? text.ToString() : block.Get("input").ToArguments();
                AddToolCall(block.Text("id"), block.Text("name"), arguments);
                break;
            case "thinking":
                Parts.Add(new ThinkingBlock(
                    new JsonObject { ["type"] = "thinking", ["thinking"] = text.ToString(), ["signature"] = signature }));
                break;
            case "redacted_thinking":
                Parts.Add(
                    new ThinkingBlock(new JsonObject { ["type"] = "redacted_thinking", ["data"] = block.Text("data") }));
                break;
        }

        block = default;
        signature = "";
        text.Clear();
    }

    private void End(JsonElement stop, JsonElement usage)
    {
        SetFinish(stop.Text("stop_reason"), Finishes);
        AddText(TextKind.Refusal, stop.Get("stop_details").Text("explanation"));
        Progress.Count(UsageReader.ReadAnthropic(usage, usageAtStart));
        Progress.ServiceTier ??= usage.Text("service_tier");
    }
}
