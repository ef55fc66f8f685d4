using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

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
        var message = CreateMessage(prompt);
        var usage = new JsonObject
        {
            ["prompt_tokens"] = 1 + prompt.Turns.Sum(turn => Encoding.UTF8.GetByteCount(turn.JoinText().Decode())),
            ["completion_tokens"] = Encoding.UTF8.GetByteCount((string?)message["content"] ?? ""),
        };
        var choice = new JsonObject { ["message"] = message };
        return new JsonObject { ["choices"] = new JsonArray(choice), ["usage"] = usage }.ToUtf8();
    }

    private static EmbeddedStep Decide(Prompt prompt)
    {
        var last = prompt.Turns[^1];
        var asked = prompt.Turns.FindLastIndex(turn => turn.Role == Role.User);
        var question = asked < 0 ? "" : prompt.Turns[asked].JoinText().Decode().Trim();
        var isAssistant = EmbeddedAssistant.IsOffered(prompt);
        var isRepeat = question.StartsWith("say ", StringComparison.OrdinalIgnoreCase);
        var named = prompt.Tools.Find(tool => IsNamed(tool.Name, question, isAssistant));
        if (isAssistant && !isRepeat && named is null && EmbeddedPhrases.Match(question) is { } phrase)
        {
            var results = prompt.Turns.Skip(asked).Where(turn => turn.Role == Role.Tool).Select(ReadResult);
            return new EmbeddedAssistant(prompt, results).Continue(phrase);
        }

        if (last.Role == Role.Tool) return new($"The tool has answered: {EmbeddedProse.Describe(ReadResult(last))}");
        if (last.Role == Role.User && named is not null)
        {
            var start = question.IndexOf('{', StringComparison.Ordinal);
            return new("", named.Name, start < 0 ? "{}" : question[start..]);
        }

        if (isRepeat) return new(question["say ".Length..]);
        return new(isAssistant
            ? EmbeddedPhrases.AnswerSmallTalk(question) ?? EmbeddedAssistant.Help
            : "I only repeat what follows 'say', and call a tool that you name. For a real model, run: vivim keys add");
    }

    /// <summary>Whether a question names a tool. An assistant's, such as "search", are also everyday words.</summary>
    private static bool IsNamed(string tool, string question, bool isAssistant) => isAssistant
        ? question.Contains($"{tool} {{", StringComparison.Ordinal)
            || (question == tool && tool is "read_feed" or "read_notifications" or "read_profile" or "read_graph")
        : question.Contains(tool, StringComparison.Ordinal);

    /// <summary>Reads a tool's turn without the note that repeats the user's changes to a card as JSON.</summary>
    private static string ReadResult(Turn turn) => turn.JoinText().Decode().Split("\nThe user had changed", 2)[0].Trim();

    private static JsonObject CreateMessage(Prompt prompt)
    {
        var (text, tool, arguments) = Decide(prompt);
        var content = prompt.Format is null
            ? $"{Signature} {text}"
            : JsonSerializer.Serialize(new { model = Signature, text });
        var message = tool is null ? [] : CreateCall(tool, arguments);
        return message.With("content", text.Length > 0 ? content : null);
    }

    private static JsonObject CreateCall(string tool, string arguments)
    {
        var function = new JsonObject { ["name"] = tool, ["arguments"] = arguments };
        return new() { ["tool_calls"] = new JsonArray(new JsonObject { ["function"] = function }) };
    }
}
