using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Prompts;

/// <summary>Reads a request for a chat completion.</summary>
internal sealed class ChatPromptReader(RequestJson request, string provider) : PromptReader(request, provider)
{
    protected override void ReadProtocolFields(FieldReader options)
    {
        Prompt.Turns.AddRange(options.Objects("messages").Select(ReadMessage));
        ReadTools(options, "function");
        ReadFormat(options.Object("response_format"), "json_schema");
        Prompt.Effort = ReadSetting(options, "reasoning_effort");
        Prompt.Verbosity = ReadSetting(options, "verbosity");
        Prompt.TakeHint(options, "store");
    }

    /// <summary>OpenAI's Agents SDK moves the other fields of an answer's message into its text.</summary>
    protected override void ReadAnswerPart(FieldReader part, Turn turn)
    {
        base.ReadAnswerPart(part, turn);
        part.Skip("role", "tool_calls");
        ReadThoughts(part, turn);
    }

    private Turn ReadMessage(FieldReader message)
    {
        var role = ReadRole(message);
        var turn =
            new Turn(role, message.Path) { ToolCallId = role == Role.Tool ? message.RequiredText("tool_call_id") : "" };
        ReadContent(message, "content", turn);
        turn.CacheControl = Prompt.TakeHint(message, "cache_control");

        // A tool's name follows from the call that it answers.
        if (role == Role.Tool) message.Skip("name");
        else Prompt.TakeHint(message, "name");
        if (role == Role.Assistant) ReadAnswer(message, turn);
        Prompt.RefuseUnread(message);
        return turn;
    }

    private void ReadAnswer(FieldReader message, Turn turn)
    {
        if (message.Text("refusal") is { Length: > 0 }) turn.Parts.Add(ReadText(message, "refusal"));
        message.Skip("annotations", "parsed");
        ReadThoughts(message, turn);

        // OpenAI's Agents SDK also copies each call's fields into its message.
        message.Skip("index", "extra_content");
        foreach (var call in message.Objects("tool_calls"))
        {
            if (call.Text("type") is { } type and not "function") throw Prompt.Refuse($"{call.PathOf("type")} {type}");
            var function = call.RequiredObject("function");
            var arguments = function.Take("arguments")?.ToArguments() ?? "";
            turn.ToolCalls.Add(new ToolCall(call.RequiredText("id"), function.RequiredText("name"), arguments));
            var extra = Prompt.TakeHint(call, "extra_content");
            turn.ThoughtSignature ??= extra?.Get("google").Text("thought_signature");
            call.Skip("index");
            Prompt.RefuseUnread(call);
        }
    }

    private void ReadThoughts(FieldReader from, Turn turn)
    {
        from.Skip("reasoning");
        if ((from.Text("reasoning_content") ?? from.Value.Text("reasoning")) is { Length: > 0 } text)
        {
            turn.Reasoning = text;
            Prompt.Ignored.Add("reasoning_content");
        }

        if (Prompt.TakeHint(from, "thinking_blocks") is null) return;
        turn.ThinkingBlocks.Clear();
        turn.ThinkingBlocks.AddRange(from.Objects("thinking_blocks").Select(block => block.Value));
    }
}
