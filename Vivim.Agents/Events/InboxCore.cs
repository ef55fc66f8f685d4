using System.Text.Json;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Reasoning;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Events;

/// <summary>When a notification that a model has read counts as handled.</summary>
internal static class InboxCore
{
    /// <summary>Moves the cursor forward, and forgets the handled notifications that it has passed.</summary>
    public static void Advance(Inbox inbox, EventCursor cursor)
    {
        if (EventCursor.TryParse(inbox.Cursor, out var present) && present >= cursor) return;
        var beyond = inbox.Handled.Where(handled => EventCursor.Parse(handled) > cursor).ToList();
        inbox.Cursor = $"{cursor}";
        inbox.Handled.Clear();
        inbox.Handled.AddRange(beyond);
    }

    /// <summary>
    /// Returns the cursors of the notifications that a task's acts answer. The others come again, since a model may
    /// take one at a time. If a task ends without answering any, it has passed over all that it has read.
    /// </summary>
    public static List<string> SelectHandled(Transcript transcript, bool hasEnded)
    {
        var calls = transcript.ListCalls().ToList();
        var shown = calls
            .Where(call => call is { Tool: SocialToolNames.ReadNotifications, Standing: CallStanding.Read })
            .SelectMany(call => ToolJson.TryRead(call.Result).Items("notifications"))
            .ToList();
        var answered = calls
            .Where(call => call.Standing is CallStanding.Proposed or CallStanding.Failed or CallStanding.Barred)
            .SelectMany(act => SelectAnswered(shown, act.Arguments))
            .ToList();
        var handled = answered.Count == 0 && hasEnded ? shown : answered;
        return [.. handled.Select(one => one.Text("cursor")).OfType<string>().Distinct()];
    }

    /// <summary>An act answers the posts that it names, or else all from the persons that it names.</summary>
    private static List<JsonElement> SelectAnswered(List<JsonElement> shown, string arguments)
    {
        var byPost = shown.FindAll(one => Names(one.Get("post").Text("id")));
        return byPost.Count > 0 ? byPost : shown.FindAll(one => Names(one.Text("actor")));

        bool Names(string? id) => id is not null && arguments.Contains(id, StringComparison.OrdinalIgnoreCase);
    }
}
