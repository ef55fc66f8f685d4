using Vivim.Ai.Turns;

namespace Vivim.Agents.Reasoning;

/// <summary>Tells a model's decision to do nothing from its failure to answer. Both come without a tool call.</summary>
internal static class AnswerCheck
{
    /// <summary>Returns why an answer without tool calls is no decision, or null.</summary>
    /// <param name="tools">The names of the offered tools.</param>
    public static string? FindFault(ModelAnswer answer, IEnumerable<string> tools)
    {
        if (answer.IsCut) return "the model's answer was cut at its output limit";
        if (answer.IsWithheld) return "the model has declined to answer";
        if (string.IsNullOrWhiteSpace(answer.Text)) return "the model's answer is empty";
        return tools.FirstOrDefault(tool => SpellsCall(answer.Text, tool)) is { } spelled
            ? $"the model has written its call of {spelled} as text"
            : null;
    }

    /// <summary>Small models write JSON, XML or a function's syntax. A sentence that only names the tool is none of these.</summary>
    private static bool SpellsCall(string text, string tool) =>
        text.Contains($"{tool}(", StringComparison.Ordinal)
        || (text.Contains(tool, StringComparison.Ordinal) && text.AsSpan().ContainsAny("{<="));
}
