using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Moderating;

/// <summary>Shows takedowns.</summary>
internal static class TakedownOutput
{
    public static object ToJson(Takedown takedown) => new
    {
        takedown.Id,
        takedown.Target,
        kind = KebabCase.Of($"{takedown.Kind}"),
        takedown.Reason,
        takedown.CreatedMs,
        takedown.PostedMs,
        takedown.IsLifted,
        takedown.IsPurged,
        takedown.Files,
        takedown.Appeals,
        takedown.Log,
    };

    public static void ShowTakedowns(this Terminal terminal, IReadOnlyList<Takedown> takedowns, string none) =>
        terminal.Show(new { takedowns = takedowns.Select(ToJson) }, page =>
        {
            if (takedowns.Count == 0) page.Line($"{none}");
            foreach (var takedown in takedowns) Write(page, takedown);
        });

    /// <param name="sharedFate">What has happened to the files that others use too.</param>
    public static void ShowChange(this Terminal terminal, TakedownResult result, string sharedFate = "")
    {
        var takedown = result.Takedown is null ? null : ToJson(result.Takedown);
        terminal.Show(new { takedown, result.SharedFiles, result.UnconfirmedNodes, result.StillCoveredBy }, page =>
        {
            if (result.Takedown is null) page.Line($"Nothing is changed. Others use {result.SharedFiles.Count} of its files.");
            else Write(page, result.Takedown);
            foreach (var file in result.SharedFiles)
            {
                page.Line($"The file {file.Cid} {sharedFate}:");
                foreach (var user in file.UsedBy) page.Line($"  {user}");
            }

            foreach (var other in result.StillCoveredBy) page.Line($"The takedown of {other} still covers some of it.");
        });
        if (result.UnconfirmedNodes.Count == 0) return;
        terminal.WarnOfEffect(
            $"not confirmed by {string.Join(", ", result.UnconfirmedNodes)}. A node follows once it reaches the database");
    }

    public static void Write(Page page, Takedown takedown)
    {
        var state = (takedown.IsLifted ? "lifted" : "taken down") + (takedown.IsPurged ? ", purged" : "");
        page.Line($"{KebabCase.Of($"{takedown.Kind}")} {takedown.Target}: {state} (texts and files: {takedown.Files})");
        page.Quote(takedown.Reason);
        if (takedown.PostedMs > 0) page.Line($"  {UtcTime.Of(takedown.PostedMs)}  posted");
        foreach (var change in takedown.Log)
        {
            page.Line($"  {UtcTime.Of(change.AtMs)}  {change.Action} by {change.By}");
            if (change.Note.Length > 0 && change.Note != takedown.Reason) page.Quote(change.Note);
        }

        foreach (var appeal in takedown.Appeals)
        {
            page.Line($"  {UtcTime.Of(appeal.CreatedMs)}  appealed by {appeal.Author}");
            page.Quote(appeal.Text);
            if (appeal.Rejection.Length > 0) page.Line($"  rejected: {appeal.Rejection}");
        }
    }
}
