using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Social.Moderation.Takedowns;

/// <summary>The rules for a takedown's log and appeals.</summary>
internal static class TakedownCore
{
    public static void Record(this Takedown takedown, string action, string by, long nowMs, string note = "") =>
        takedown.Log.Add(new TakedownEvent { Action = action, By = by, AtMs = nowMs, Note = note });

    public static IEnumerable<TakedownAppeal> ListOpenAppeals(this Takedown takedown) =>
        takedown.Appeals.Where(appeal => appeal.Rejection.Length == 0);

    /// <summary>Adds an author's appeal, or rewrites their open one.</summary>
    public static void Appeal(this Takedown takedown, string author, string text, long nowMs)
    {
        if (takedown.Appeals.FirstOrDefault(appeal => appeal.Author == author) is not { } earlier)
        {
            takedown.Appeals.Add(new TakedownAppeal { Author = author, Text = text, CreatedMs = nowMs });
            return;
        }

        if (earlier.Rejection.Length > 0)
        {
            throw ErrorReason.TakedownConflict.Because($"your appeal is rejected already: {earlier.Rejection}");
        }

        earlier.Text = text;
    }

    public static void RejectAppeals(this Takedown takedown, string reason, string by, long nowMs)
    {
        var open = takedown.ListOpenAppeals().ToList();
        if (open.Count == 0) throw ErrorReason.TakedownConflict.Because($"the takedown of {takedown.Target} has no open appeal");
        foreach (var appeal in open) appeal.Rejection = reason;
        takedown.Record("appeal rejected", by, nowMs, reason);
    }

    /// <summary>A copy for an author, who must learn neither who has decided, nor what others have written.</summary>
    public static Takedown Redact(this Takedown takedown, string author)
    {
        var copy = takedown.Clone();
        copy.Log.Clear();
        copy.Appeals.Clear();
        copy.Appeals.AddRange(takedown.Appeals.Where(appeal => appeal.Author == author));
        return copy;
    }
}
