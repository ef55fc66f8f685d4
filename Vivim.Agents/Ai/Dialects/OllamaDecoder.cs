using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Reads an answer of Ollama's chat route. A stream's lines have the form of a whole answer.</summary>
internal sealed class OllamaDecoder : AnswerDecoder
{
    private static readonly Dictionary<string, Finish> Finishes = new()
    {
        ["stop"] = Finish.Stop,
        ["length"] = Finish.Length,

        // Ollama has only loaded or unloaded the model.
        ["load"] = Finish.Failure,
        ["unload"] = Finish.Failure,
    };

    public override void Read(JsonElement message)
    {
        var said = message.Get("message");
        AddText(TextKind.Reasoning, said.Text("thinking"));
        AddText(TextKind.Answer, said.Text("content"));
        foreach (var call in said.Items("tool_calls"))
        {
            var function = call.Get("function");
            AddToolCall(call.Text("id"), function.Text("name"), function.Get("arguments").ToArguments());
        }

        if (message.Get("done").ValueKind != JsonValueKind.True) return;
        SetFinish(message.Text("done_reason") is { Length: > 0 } reason ? reason : "stop", Finishes);
        Progress.Usage = UsageReader.ReadOllama(message);
        Progress.IsOver = true;
    }
}
