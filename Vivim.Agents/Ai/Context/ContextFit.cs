using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Context;

/// <summary>
/// Fits a prompt into a budget of tokens, by dropping whole items: the notes beyond their share, the earlier exchanges,
/// the other notes, and then the results of tools. It never drops or cuts the instructions or the question.
/// </summary>
internal static class ContextFit
{
    /// <summary>Joins the instructions once anything is dropped.</summary>
    public const string Notice = "Some earlier messages, notes or results are left out for lack of room.";

    /// <summary>Replaces a dropped result, since providers want an answer to each call.</summary>
    public const string DroppedResult = "This result is left out for lack of room. Ask for less at once.";

    /// <summary>Without a share of their own, the notes would never reach a long thread.</summary>
    private const int NotesPercent = 25;

    /// <exception cref="CallRefusedException">PROMPT_TOO_LONG.</exception>
    public static async Task<PreparedContext> Fit(ContextJob job)
    {
        var texts = job.Notes.Concat(job.Exchanges).Concat(job.Results).SelectMany(item => item.Texts).Concat(job.Required);
        return Fit(job, await PromptSize.LoadTokenizer(job.Tokenizer, texts, job.MaxTokens - job.ToolTokens));
    }

    private static PreparedContext Fit(ContextJob job, string tokenizer)
    {
        var notes = Measure(job.Notes);
        var exchanges = Measure(job.Exchanges);
        var results = Measure(job.Results);
        var tokens = job.ToolTokens + PromptSize.Count(tokenizer, job.Required)
            + notes.Concat(exchanges).Concat(results).Sum(item => item.Tokens);
        var report = new ContextReport { MaxInputTokens = job.MaxTokens };

        if (IsOver()) tokens += PromptSize.Count(tokenizer, [Notice]);
        while (IsOver() && notes.Sum(note => note.Tokens) > job.MaxTokens * NotesPercent / 100) Drop(notes);
        while (IsOver() && exchanges.Count > 0) Drop(exchanges);
        while (IsOver() && notes.Count > 0) Drop(notes);
        while (IsOver() && results.Count > 0)
        {
            Drop(results);
            tokens += PromptSize.Count(tokenizer, [DroppedResult]);
        }

        if (IsOver())
        {
            throw ErrorReason.PromptTooLong.Because(
                $"the prompt may need {tokens} tokens, and its budget is {job.MaxTokens}: {ErrorReason.PromptTooLong.Remedy}");
        }

        report.InputTokens = tokens;
        return new PreparedContext
        {
            Report = report,
            DroppedNotes = job.Notes.Count - notes.Count,
            DroppedExchanges = job.Exchanges.Count - exchanges.Count,
            DroppedResults = job.Results.Count - results.Count,
        };

        bool IsOver() => tokens > job.MaxTokens;

        Queue<MeasuredItem> Measure(IEnumerable<ContextItem> items) =>
            new(items.Select(item => new MeasuredItem(item.Names, PromptSize.Count(tokenizer, item.Texts))));

        void Drop(Queue<MeasuredItem> items)
        {
            var item = items.Dequeue();
            tokens -= item.Tokens;
            report.Dropped.AddRange(item.Names);
        }
    }

    private sealed record MeasuredItem(IEnumerable<string> Names, long Tokens);
}
