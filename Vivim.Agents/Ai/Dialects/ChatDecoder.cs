using System.Text;
using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Reads a chat completion, also in Mistral's form, whose content may be a list of chunks.</summary>
internal sealed class ChatDecoder : AnswerDecoder
{
    public static readonly IReadOnlyDictionary<string, Finish> Finishes = new Dictionary<string, Finish>
    {
        ["stop"] = Finish.Stop,
        ["tool_calls"] = Finish.Stop,
        ["function_call"] = Finish.Stop,
        ["length"] = Finish.Length,
        ["model_length"] = Finish.Length,
        ["content_filter"] = Finish.ContentFilter,
        ["error"] = Finish.Failure,
    };

    /// <summary>A stream sends each call in fragments, which may alternate between calls.</summary>
    private readonly List<OpenCall> calls = [];

    public override void Read(JsonElement message)
    {
        var choice = message.Items("choices").FirstOrDefault();
        var whole = choice.Find("message");
        var said = whole ?? choice.Get("delta");
        AddText(TextKind.Reasoning, said.Text("reasoning_content") ?? said.Text("reasoning"));
        AddText(TextKind.Answer, said.Text("content"));
        AddText(TextKind.Refusal, said.Text("refusal"));
        foreach (var chunk in said.Items("content"))
        {
            foreach (var thought in chunk.Items("thinking")) AddText(TextKind.Reasoning, thought.Text("text"));
            AddText(TextKind.Answer, chunk.Text("text"));
        }

        foreach (var fragment in said.Items("tool_calls")) ReadFragment(fragment);
        SetFinish(choice.Text("finish_reason"), Finishes);
        if (whole is not null) Progress.Finish ??= Finish.Stop;
        Progress.Count(UsageReader.ReadOpenAi(message.Get("usage")));
        Progress.ServiceTier ??= message.Get("usage").Text("service_tier");
        if (Progress.Finish is not null) Flush();
    }

    public override void Flush()
    {
        foreach (var call in calls) AddToolCall(call.Id, call.Name, call.Arguments.ToString());
        calls.Clear();
    }

    private void ReadFragment(JsonElement fragment)
    {
        Progress.HasOutput = true;
        var function = fragment.Get("function");
        var index = fragment.Number("index") ?? 0;

        // Mistral's id of a call without one is "null". Some servers give all calls the index 0.
        var id = fragment.Text("id") is { Length: > 0 } given and not "null" ? given : null;
        var name = function.Text("name") is { Length: > 0 } named ? named : null;
        var call = calls.FindLast(open => open.Index == index);
        if (call is null || (name is not null && (id is null || id != call.Id)))
        {
            call = new OpenCall(index, id, name);
            calls.Add(call);
        }

        call.Arguments.Append(function.Get("arguments").ToArguments());
    }

    private sealed record OpenCall(long Index, string? Id, string? Name)
    {
        public StringBuilder Arguments { get; } = new();
    }
}
