using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>How commands show the agents' decisions to people.</summary>
internal static class DecisionOutput
{
    public static string Describe(V1.ToolCall? call) => call is null ? "no action" : $"{call.Tool} {call.Arguments}";

    /// <summary>Writes what a person needs to judge a decision, and the command to type next.</summary>
    public static void WriteSummary(this Page page, V1.Decision decision)
    {
        page.Line($"Decision {decision.Id} of {decision.Agent}: {DescribeState(decision)}");
        WriteField(page, "task", decision.Task?.Summary);
        page.WriteTexts(decision.Texts);
        WriteField(page, "call", Describe(decision.Call));
        WriteField(page, "reason", decision.Reason);
        WriteField(page, "decided", $"by {decision.DecidedBy}, with confidence {decision.Confidence:0.00#}");
        WriteField(page, "result", decision.Result);
        WriteField(page, "note", decision.Note);
        WriteField(page, "next", SuggestCommand(decision));
    }

    /// <summary>Quotes the strangers' texts that a decision is about.</summary>
    public static void WriteTexts(this Page page, IEnumerable<V1.TaskText> texts)
    {
        foreach (var text in texts)
        {
            page.Line($"  {text.Relation,-8} {text.Id}");
            page.QuoteExactly(text.Text);
        }
    }

    public static void WriteDecision(this Page page, V1.Decision decision, IReadOnlyList<V1.DecisionLogEntry> history)
    {
        page.WriteSummary(decision);
        WriteField(page, "input", decision.Task?.Input);
        WriteField(page, "level", decision.Level.ToWord());
        if (decision.Call is not null) WriteField(page, "effect", decision.Effect.ToWord());
        WriteField(page, "digest", decision.Digest);
        if (decision.Approval is { } approval) WriteField(page, "approved", $"by {approval.By}");
        if (decision.Undo is { } undo) WriteField(page, "undo", Describe(undo));
        if (decision.Undoes != 0) WriteField(page, "undoes", $"decision {decision.Undoes}");
        if (decision.UndoneBy != 0) WriteField(page, "undone", $"by decision {decision.UndoneBy}");
        if (decision.ConflictsWith != 0) WriteField(page, "conflict", $"with decision {decision.ConflictsWith}");
        if (decision.Feedback is { } feedback) WriteField(page, "feedback", Describe(feedback));
        foreach (var vote in decision.Votes) WriteField(page, "vote", Describe(vote));
        page.Line($"History:");
        page.WriteLog(history);
    }

    /// <summary>Writes entries that come newest first in the order in which they happened.</summary>
    public static void WriteLog(this Page page, IReadOnlyList<V1.DecisionLogEntry> entries)
    {
        if (entries.Count == 0) page.Line($"No entries.");
        foreach (var entry in entries.Reverse())
        {
            page.Line($"{entry.Sequence,5}  {UtcTime.Of(entry.AtMs)}  {Describe(entry)}");
        }
    }

    public static void WriteFeedback(this Page page, IReadOnlyList<V1.Decision> decisions)
    {
        if (decisions.Count == 0) page.Line($"No feedback. To give some: vivim agents feedback ID good|bad [NOTE]");
        foreach (var decision in decisions.Reverse())
        {
            page.Line($"Decision {decision.Id} of {decision.Agent}: {Describe(decision.Call)}");
            WriteField(page, "feedback", Describe(decision.Feedback ?? new()));
        }
    }

    private static void WriteField(Page page, string name, string? value)
    {
        if (string.IsNullOrEmpty(value)) return;
        if (PrintableText.Of(value).Length <= PrintableText.MaxFieldLength)
        {
            page.Line($"  {name,-8} {value}");
            return;
        }

        // A line would cut the value, and nobody should approve a call whose end is hidden.
        page.Line($"  {name}");
        page.QuoteExactly(value);
    }

    public static string DescribeState(V1.Decision decision) => decision.State switch
    {
        V1.DecisionState.AwaitingApproval => $"awaits approval until {UtcTime.Of(decision.DueMs)}",
        V1.DecisionState.Scheduled => $"scheduled for {UtcTime.Of(decision.DueMs)}",
        var other => other.ToWord(),
    };

    private static string? SuggestCommand(V1.Decision decision) => decision.State switch
    {
        V1.DecisionState.AwaitingApproval => $"vivim agents approve {decision.Id}, or vivim agents deny {decision.Id}",
        V1.DecisionState.InDoubt => $"vivim agents approve {decision.Id} --again, or vivim agents deny {decision.Id}",
        V1.DecisionState.Voting or V1.DecisionState.Scheduled => $"wait, or vivim agents deny {decision.Id}",
        V1.DecisionState.Started => $"vivim agents show {decision.Id}",
        _ => null,
    };

    private static string Describe(V1.DecisionFeedback feedback) =>
        $"{(feedback.Good ? "good" : "bad")}, by {feedback.By}  {feedback.Note}".TrimEnd();

    private static string Describe(V1.AgentVote vote)
    {
        var voter = $"{vote.Agent} (weight {vote.Weight})";
        if (vote.Signature.IsEmpty) return $"{voter} has not voted";
        return $"{voter} {(vote.Approves ? "approves" : "rejects")}: {vote.Reason}";
    }

    private static string Describe(V1.DecisionLogEntry entry)
    {
        var decision = entry.Decision;
        string?[] parts =
        [
            entry.Agent,
            decision is null ? entry.Kind.ToWord() : $"decision {decision.Id} {decision.State.ToWord()}",
            decision?.Call is null ? null : Describe(decision.Call),
            decision?.Id == entry.Sequence ? decision.Task?.Summary : null,
            entry.Detail.NullIfEmpty() ?? decision?.Note,
            entry.By.Length == 0 ? null : $"by {entry.By}",
        ];
        return string.Join("  ", parts.Where(part => !string.IsNullOrEmpty(part)));
    }
}
