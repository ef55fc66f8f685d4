using Vivim.Agents.Forms.V1;
using Vivim.Ai.Prices;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ai.Context;

/// <summary>
/// Fits a prompt into a budget of tokens. It drops the notes first, from the least relevant on, and then the history, from the oldest
/// exchange on. It never drops or cuts the instructions or the question.
/// </summary>
internal static class ContextFit
{
    private const string Instructions = "You are the assistant of a VIVIM node. Notes are things that the user has asked you to remember.";

    /// <param name="notes">Best first.</param>
    /// <exception cref="CallRefusedException">PROMPT_TOO_LONG.</exception>
    public static PreparedContext Fit(ContextJob job, IReadOnlyList<V1.Note> notes)
    {
        var request = job.Ask.Request;
        var (kept, turns) = (notes.ToList(), request.History.Append(request.Question).ToList());
        var report = new V1.ContextReport { MaxInputTokens = request.MaxInputTokens };
        report.InputTokens = job.ToolTokens + kept.Select(TextOf).Concat(turns).Append(Instructions).Sum(Count);
        while (report.InputTokens > report.MaxInputTokens && kept is [.., var least])
        {
            Drop($"note {least.Id}", TextOf(least));
            kept.RemoveAt(kept.Count - 1);
        }

        var first = 0;
        // A history must not begin with an answer, so an exchange goes as a whole.
        for (; first < turns.Count - 1 && (report.InputTokens > report.MaxInputTokens || first % 2 == 1); first++)
            Drop($"turn {first + 1}", turns[first]);
        return report.InputTokens <= report.MaxInputTokens
            ? new() { System = { Instructions, kept.Select(TextOf) }, Turns = { turns[first..] }, Report = report }
            : throw TooLong(report.InputTokens, report.MaxInputTokens);

        long Count(string text) => TokenBound.PerMessage + TokenBound.OfText(job.Tokenizer, text);

        void Drop(string name, string text)
        {
            report.InputTokens -= Count(text);
            report.Dropped.Add(name);
        }
    }

    public static CallRefusedException TooLong(long tokens, long budget) =>
        ErrorReason.PromptTooLong.Because(
            $"the prompt may need {tokens} tokens, and its budget is {budget}: {ErrorReason.PromptTooLong.Remedy}");

    private static string TextOf(V1.Note note) => $"Note: {note.Text}";
}
