using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Turns;

/// <summary>Joins the chunks of a streamed chat completion, up to a size that fits a message.</summary>
internal sealed class StreamedAnswer
{
    /// <summary>Bounds the text and the tools' arguments together, whatever limit of tokens a provider ignores.</summary>
    public const int MaxBytes = 60 << 10;

    private const int MaxToolCalls = 8;
    private const int MaxEchoLength = 256 << 10;

    private readonly StringBuilder text = new();
    private readonly SortedDictionary<long, PartialCall> toolCalls = [];
    private readonly JsonObject echo = [];
    private int bytes;
    private bool hasReachedTokenLimit;

    /// <summary>Whether the rest of the stream would be dropped.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Takes a frame, and returns the text that it adds.</summary>
    public string Add(ReadOnlyMemory<byte> frame)
    {
        if (IsFull || frame.Span.SequenceEqual(AnswerFrame.Done.Data.Span)) return "";
        var choice = JsonElement.Parse(JsonAccess.ReplaceLoneSurrogates(frame).Span).Items("choices").FirstOrDefault();
        var delta = choice.Get("delta");
        hasReachedTokenLimit |= choice.Text("finish_reason") == "length";
        Keep(echo, delta, "thinking_blocks");
        foreach (var call in delta.Items("tool_calls")) AddToolCall(call);
        var added = Fit((delta.Text("content") ?? "") + delta.Text("refusal"));
        text.Append(added);
        return added;
    }

    /// <summary>A cut answer calls no tool, since the arguments may be incomplete.</summary>
    public ModelAnswer Finish()
    {
        var isCut = IsFull || hasReachedTokenLimit;
        var calls = isCut ? [] : toolCalls.Values.Select(call => call.Finish()).ToList();
        return new ModelAnswer(text.ToString(), calls, echo.ToJsonString(), isCut);
    }

    private static void Keep(JsonObject target, JsonElement source, string name)
    {
        if (source.Find(name) is { } value && value.GetRawText().Length <= MaxEchoLength) target[name] = value.ToNode();
    }

    private void AddToolCall(JsonElement chunk)
    {
        var index = chunk.Number("index") ?? toolCalls.Count;
        if (!toolCalls.TryGetValue(index, out var call))
        {
            IsFull |= toolCalls.Count == MaxToolCalls;
            call = new PartialCall();
            toolCalls[index] = call;
        }

        if (chunk.Text("id") is { Length: > 0 } id) call.Echo["id"] = Fit(id);
        Keep(call.Echo, chunk, "extra_content");
        var function = chunk.Get("function");
        if (function.Text("name") is { Length: > 0 } name) call.Name = Fit(name);
        call.Arguments.Append(Fit(function.Get("arguments").ToArguments()));
    }

    /// <summary>Returns the start of a piece for which there is still room.</summary>
    private string Fit(string piece)
    {
        var length = 0;
        foreach (var rune in piece.EnumerateRunes())
        {
            IsFull |= bytes + rune.Utf8SequenceLength > MaxBytes;
            if (IsFull) break;
            bytes += rune.Utf8SequenceLength;
            length += rune.Utf16SequenceLength;
        }

        return piece[..length];
    }

    private sealed class PartialCall
    {
        public string Name { get; set; } = "";

        public StringBuilder Arguments { get; } = new();

        public JsonObject Echo { get; } = new() { ["id"] = AnswerDecoder.CreateToolCallId() };

        public ModelToolCall Finish() =>
            new(Name, Arguments.Length > 0 ? Arguments.ToString() : "{}") { Echo = Echo.ToJsonString() };
    }
}
