using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Answers;

/// <summary>Writes a response: a list of items, and for a stream the events that build it.</summary>
internal sealed class ResponseWriter(bool isStream) : IAnswerWriter
{
    private readonly JsonArray output = [];
    private readonly List<(string Type, JsonObject Fields)> events = [];
    private readonly StringBuilder text = new();
    private TextItem? open;
    private int sequenceNumber;

    public JsonObject? Response { get; private set; }

    public void Write(AnswerPart part, V1.AiCall call, List<AnswerFrame> frames)
    {
        switch (part)
        {
            case TextDelta delta:
                var item = Continue(delta.Kind);
                text.Append(delta.Text);
                AddTextEvent(item, $"{item.TextEvent}.delta", "delta", delta.Text);
                break;
            case ThinkingBlock thinking:
                AddSignedThought(thinking.Block);
                break;
            case ToolCallPart tool:
                AddToolCall(tool);
                break;
        }

        Flush(call, frames);
    }

    public void End(AnswerProgress progress, V1.AiCall call, JsonObject summary, List<AnswerFrame> frames)
    {
        Close();
        var cut = progress.Finish switch
        {
            Finish.Length => "max_output_tokens",
            Finish.ContentFilter => "content_filter",
            _ => null,
        };
        var status = cut is null ? "completed" : "incomplete";
        Response = CreateBody(call, status, output)
            .With("incomplete_details", cut is null ? null : new JsonObject { ["reason"] = cut })
            .With("usage", CreateUsage(call.Usage))
            .With("native_finish_reason", progress.NativeFinish)
            .With("vivim", summary);
        if (!isStream) frames.Add(new(null, Response.ToUtf8()));
        else events.Add((status, new JsonObject { ["response"] = Response }));
        Flush(call, frames);
    }

    /// <summary>A stored item is encrypted under its id, so the id must be unguessable.</summary>
    private static string CreateId(string prefix) =>
        $"{prefix}_{RandomNumberGenerator.GetHexString(40, lowercase: true)}";

    private static JsonObject CreateBody(V1.AiCall call, string status, JsonArray items) => new()
    {
        ["id"] = $"resp_{call.Id}",
        ["object"] = "response",
        ["created_at"] = call.AtMs / 1000,
        ["status"] = status,
        ["incomplete_details"] = null,
        ["model"] = call.Model,
        ["output"] = items,
        ["usage"] = null,
    };

    private static JsonObject? CreateUsage(V1.AiUsage? usage) => usage is null ? null : new()
    {
        ["input_tokens"] = usage.InputTokens,
        ["input_tokens_details"] = new JsonObject { ["cached_tokens"] = usage.CachedTokens },
        ["output_tokens"] = usage.OutputTokens,
        ["output_tokens_details"] = new JsonObject { ["reasoning_tokens"] = usage.ReasoningTokens },
        ["total_tokens"] = usage.InputTokens + usage.OutputTokens,
    };

    private TextItem Continue(TextKind kind)
    {
        if (open?.Kind == kind) return open;
        Close();
        open = new TextItem(kind, CreateId(kind == TextKind.Reasoning ? "rs" : "msg"));
        AddEvent("output_item.added", new() { ["item"] = open.CreateItem(words: null) });
        AddTextEvent(open, $"{open.PartEvent}.added", "part", open.CreatePart(""));
        return open;
    }

    private void Close(string? encryptedContent = null)
    {
        if (open is not { } item) return;
        var words = text.ToString();
        text.Clear();
        open = null;
        AddTextEvent(item, $"{item.TextEvent}.done", item.TextField, words);
        AddTextEvent(item, $"{item.PartEvent}.done", "part", item.CreatePart(words));
        AddItem(item.CreateItem(words).With("encrypted_content", encryptedContent));
    }

    private void AddSignedThought(JsonObject block)
    {
        var packed = ThoughtCodec.Pack(block);
        if (open?.Kind == TextKind.Reasoning)
        {
            Close(packed);
            return;
        }

        Close();
        var item = new TextItem(TextKind.Reasoning, CreateId("rs")).CreateItem(words: null)
            .With("encrypted_content", packed);
        AddEvent("output_item.added", new() { ["item"] = item.DeepClone() });
        AddItem(item);
    }

    private void AddToolCall(ToolCallPart tool)
    {
        if (tool.Signature is not null)
            AddSignedThought(new() { ["type"] = ThoughtCodec.SignatureType, ["signature"] = tool.Signature });
        Close();
        var id = CreateId("fc");
        AddEvent("output_item.added", new() { ["item"] = CreateItem("", "in_progress") });
        AddEvent("function_call_arguments.delta", new() { ["item_id"] = id, ["delta"] = tool.Arguments });
        AddEvent(
            "function_call_arguments.done",
            new() { ["item_id"] = id, ["name"] = tool.Name, ["arguments"] = tool.Arguments });
        AddItem(CreateItem(tool.Arguments, "completed"));

        JsonObject CreateItem(string arguments, string status) => new JsonObject
        {
            ["type"] = "function_call",
            ["id"] = id,
            ["call_id"] = tool.Id,
            ["name"] = tool.Name,
            ["arguments"] = arguments,
            ["status"] = status,
        }.With("namespace", tool.Namespace);
    }

    private void AddItem(JsonObject item)
    {
        AddEvent("output_item.done", new() { ["item"] = item.DeepClone() });
        output.Add(item);
    }

    private void AddTextEvent(TextItem item, string type, string field, JsonNode value) =>
        AddEvent(type, new() { ["item_id"] = item.Id, [item.IndexField] = 0, [field] = value });

    private void AddEvent(string type, JsonObject fields)
    {
        if (isStream) events.Add((type, fields.With("output_index", output.Count)));
    }

    private void Flush(V1.AiCall call, List<AnswerFrame> frames)
    {
        if (isStream && sequenceNumber == 0)
            events.Insert(0, ("created", new JsonObject { ["response"] = CreateBody(call, "in_progress", []) }));
        foreach (var (type, fields) in events)
        {
            var name = $"response.{type}";
            frames.Add(new(name, fields.With("type", name).With("sequence_number", sequenceNumber++).ToUtf8()));
        }

        events.Clear();
    }

    /// <summary>An item with one text. The three kinds differ only in the names of their fields and events.</summary>
    private sealed record TextItem(TextKind Kind, string Id)
    {
        public string TextEvent => Kind == TextKind.Reasoning ? "reasoning_summary_text" : PartType;

        public string PartEvent => Kind == TextKind.Reasoning ? "reasoning_summary_part" : "content_part";

        public string IndexField => Kind == TextKind.Reasoning ? "summary_index" : "content_index";

        public string TextField => Kind == TextKind.Refusal ? "refusal" : "text";

        private string PartType => Kind switch
        {
            TextKind.Reasoning => "summary_text",
            TextKind.Refusal => "refusal",
            _ => "output_text",
        };

        public JsonObject CreatePart(string words) => new JsonObject { ["type"] = PartType, [TextField] = words }
            .With("annotations", Kind == TextKind.Answer ? new JsonArray() : null);

        /// <param name="words">Null while the item has no part yet.</param>
        public JsonObject CreateItem(string? words)
        {
            JsonArray parts = words is null ? [] : [CreatePart(words)];
            if (Kind == TextKind.Reasoning) return new() { ["type"] = "reasoning", ["id"] = Id, ["summary"] = parts };
            return new()
            {
                ["type"] = "message",
                ["id"] = Id,
                ["role"] = "assistant",
                ["status"] = words is null ? "in_progress" : "completed",
                ["content"] = parts,
            };
        }
    }
}
