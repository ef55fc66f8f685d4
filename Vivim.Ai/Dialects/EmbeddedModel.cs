using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Ai.Prompts;
using Vivim.Ai.Wire;

namespace Vivim.Ai.Dialects;

/// <summary>
/// A few rules that stand in for a model, so that every flow can be tried without a key.
/// It understands nothing, and says so.
/// It repeats what follows "say".
/// It calls an offered tool that the question names, with the question's JSON object as arguments.
/// It knows the few phrases of <see cref="EmbeddedPhrases"/>.
/// </summary>
internal static class EmbeddedModel
{
    /// <summary>The name of the model, and of the key that logs its calls.</summary>
    public const string Name = "embedded";

    private const string Signature = "[embedded rule-based model]";

    /// <summary>Answers with a chat completion. Each byte counts as a token.</summary>
    public static byte[] Answer(Prompt prompt)
    {
        var message = CreateMessage(prompt, prompt.Turns[^1]);
        var usage = new JsonObject
        {
            ["prompt_tokens"] = 1 + prompt.Turns.Sum(turn => Encoding.UTF8.GetByteCount(turn.JoinText().Decode())),
            ["completion_tokens"] = Encoding.UTF8.GetByteCount((string?)message["content"] ?? ""),
        };
        var choice = new JsonObject { ["message"] = message };
        return new JsonObject { ["choices"] = new JsonArray(choice), ["usage"] = usage }.ToUtf8();
    }

    private static JsonObject CreateMessage(Prompt prompt, Turn last)
    {
        var question = last.JoinText().Decode().Trim();
        if (EmbeddedPhrases.Match(prompt) is { } phrase) return CreateCall(phrase.Tool, phrase.Arguments.ToJsonString());
        if (last.Role == Role.User
            && prompt.Tools.Find(tool => question.Contains(tool.Name, StringComparison.Ordinal)) is { } named)
        {
            var start = question.IndexOf('{', StringComparison.Ordinal);
            return CreateCall(named.Name, start < 0 ? "{}" : question[start..]);
        }

        var text = last.Role == Role.Tool ? $"The tool has answered: {question}"
            : question.StartsWith("say ", StringComparison.OrdinalIgnoreCase) ? question["say ".Length..]
            : EmbeddedPhrases.AreOffered(prompt) ? EmbeddedPhrases.Help
            : "I only repeat what follows 'say', and call a tool that you name. For a real model, run: vivim keys add";
        var content = prompt.Format is null
            ? $"{Signature} {text}"
            : JsonSerializer.Serialize(new { model = Signature, text });
        return new() { ["content"] = content };
    }

    private static JsonObject CreateCall(string tool, string arguments)
    {
        var function = new JsonObject { ["name"] = tool, ["arguments"] = arguments };
        return new() { ["tool_calls"] = new JsonArray(new JsonObject { ["function"] = function }) };
    }
}
