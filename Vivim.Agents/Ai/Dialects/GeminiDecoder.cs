using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Reads an answer of Google's generateContent. A stream's messages have the form of a whole answer.</summary>
internal sealed class GeminiDecoder : AnswerDecoder
{
    public static readonly IReadOnlyDictionary<string, Finish> Finishes = new Dictionary<string, Finish>
    {
        ["STOP"] = Finish.Stop,
        ["MAX_TOKENS"] = Finish.Length,
        ["CONTINUATION"] = Finish.Length,
        ["SAFETY"] = Finish.ContentFilter,
        ["RECITATION"] = Finish.ContentFilter,
        ["LANGUAGE"] = Finish.ContentFilter,
        ["BLOCKLIST"] = Finish.ContentFilter,
        ["PROHIBITED_CONTENT"] = Finish.ContentFilter,
        ["SPII"] = Finish.ContentFilter,
        ["IMAGE_SAFETY"] = Finish.ContentFilter,
        ["IMAGE_PROHIBITED_CONTENT"] = Finish.ContentFilter,
        ["IMAGE_RECITATION"] = Finish.ContentFilter,
        ["MODEL_ARMOR"] = Finish.ContentFilter,
        ["ESCALATION"] = Finish.ContentFilter,
        ["PUP_LIMITED_DISABLED"] = Finish.Failure,
        ["MALFORMED_RESPONSE"] = Finish.Failure,
        ["MALFORMED_FUNCTION_CALL"] = Finish.Failure,
        ["UNEXPECTED_TOOL_CALL"] = Finish.Failure,
        ["TOO_MANY_TOOL_CALLS"] = Finish.Failure,
        ["MISSING_THOUGHT_SIGNATURE"] = Finish.Failure,
        ["NO_IMAGE"] = Finish.Failure,
        ["IMAGE_OTHER"] = Finish.Failure,
        ["OTHER"] = Finish.Failure,
        ["FINISH_REASON_UNSPECIFIED"] = Finish.Failure,
    };

    public override void Read(JsonElement message)
    {
        var candidate = message.Items("candidates").FirstOrDefault();
        foreach (var part in candidate.Get("content").Items("parts"))
        {
            var isThought = part.Get("thought").ValueKind == JsonValueKind.True;
            AddText(isThought ? TextKind.Reasoning : TextKind.Answer, part.Text("text"));
            if (part.Find("functionCall") is { } call)
                AddToolCall(
                    call.Text("id"), call.Text("name"), call.Get("args").ToArguments(), part.Text("thoughtSignature"));
        }

        SetFinish(candidate.Text("finishReason"), Finishes);
        if (message.Get("promptFeedback").Text("blockReason") is { } blocked)
        {
            Progress.Finish = Finish.ContentFilter;
            Progress.NativeFinish = blocked;
        }

        Progress.Count(UsageReader.ReadGoogle(message.Get("usageMetadata")));
    }
}
