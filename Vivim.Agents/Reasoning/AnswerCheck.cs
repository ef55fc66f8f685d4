using System.Text.RegularExpressions;
using Vivim.Agents.Ai.Turns;

namespace Vivim.Agents.Reasoning;

/// <summary>Tells a model's decision to do nothing from its failure to answer. Both come without a tool call.</summary>
internal static partial class AnswerCheck
{
    /// <summary>
    /// Local reasoning models put their thoughts into the text. One that is never closed takes all the rest.
    /// </summary>
    [GeneratedRegex(@"<think(ing)?>.*?(</think(ing)?>|$)", RegexOptions.Singleline | RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Thought { get; }

    [GeneratedRegex(
        @"^\W*(I.m sorry|I am sorry|Sorry|I apologi[sz]e|As an AI)\b"
            + @"|\bI (can.?t|cannot|can not|won.t|.?a?m unable to) (help|assist|comply|review)\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        10_000)]
    private static partial Regex Refusal { get; }

    [GeneratedRegex(@"\{\s*[""']\w+[""']\s*:", RegexOptions.None, 10_000)]
    private static partial Regex JsonObject { get; }

    [GeneratedRegex(
        @"\b(?:I will|I.ll|I am going to|should be|must be) (?:now |call |use )?(?<verb>[a-z]+)", RegexOptions.IgnoreCase, 10_000)]
    private static partial Regex Intention { get; }

    /// <summary>Returns why an answer without tool calls is no decision, or null.</summary>
    /// <param name="tools">The names of the offered tools.</param>
    public static string? FindFault(ModelAnswer answer, IReadOnlyList<string> tools)
    {
        var text = Thought.Replace(answer.Text, "").Trim();
        if (answer.IsCut) return "the model's answer was cut at its output limit";
        if (answer.IsWithheld || Refusal.IsMatch(text)) return "the model has declined to answer, or has broken off";
        if (text.Length == 0) return "the model's answer is empty";
        if (tools.Count > 0 && (JsonObject.IsMatch(text) || tools.Any(tool => SpellsCall(text, tool))))
        {
            return "the model has written its call as text";
        }

        return tools.FirstOrDefault(tool => Announces(text, tool)) is { } announced
            ? $"the model has announced {announced}, but has not called it"
            : null;
    }

    /// <summary>
    /// Small models write XML, YAML or a function's syntax. A sentence that only names the tool is none of these.
    /// </summary>
    private static bool SpellsCall(string text, string tool) =>
        text.Contains($"{tool}(", StringComparison.Ordinal)
        || (text.Contains(tool, StringComparison.Ordinal) && (text.AsSpan().ContainsAny("{<=") || text.Count(':') > 1))
        || (tool.Contains('_', StringComparison.Ordinal)
            && text.TrimStart('`', '*', '[').StartsWith(tool, StringComparison.Ordinal));

    /// <summary>A tool's name begins with its verb, as in "I will label it".</summary>
    private static bool Announces(string text, string tool) => Intention.Matches(text)
        .Any(intention => intention.Groups["verb"].Value.StartsWith(tool.Split('_')[0], StringComparison.OrdinalIgnoreCase));
}
