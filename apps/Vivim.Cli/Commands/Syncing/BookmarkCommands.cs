using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim bookmark add|list|remove</c>. Only completing an id for <c>add</c> calls a node.</summary>
internal static class BookmarkCommands
{
    public static Command Build(CommandRunner vivim) => new("bookmark", "Posts to find again. Only your devices know which")
    {
        Add(vivim),
        vivim.UseReplica(new Command("list", "List your bookmarks, the latest first"), (replica, context) =>
        {
            var bookmarks = replica.List(Documents.Bookmarks).OrderByDescending(entry => entry.ChangedMs)
                .Select(entry => new { post = entry.Key.Name, note = entry.Value, entry.ChangedMs, entry.IsPending })
                .ToList();
            context.Terminal.Show(new { bookmarks }, page =>
            {
                foreach (var bookmark in bookmarks)
                {
                    page.Line($"post {bookmark.post}");
                    if (bookmark.note.Length > 0) page.Quote(bookmark.note);
                }

                if (bookmarks.Count == 0) page.Line($"No bookmarks.");
            });
        }),
        Remove(vivim),
    };

    private static Command Add(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var note = new Option<string?>("--note") { Description = "Why you keep it", HelpName = "TEXT" };
        var command = new Command("add", "Bookmark a post") { post, note };
        return vivim.UseReplica(command, async (replica, context, cancellationToken) =>
        {
            var key = new EntryKey(Documents.Bookmarks, $"{await context.ResolveIdAsync(post, cancellationToken)}");
            replica.Write([key], context.Arguments.GetValue(note) ?? replica.Find(key)?.Value ?? "");
            context.Terminal.ShowEdit(new { post = key.Name }, $"bookmarked {key.Name}");
        });
    }

    private static Command Remove(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        return vivim.UseReplica(new Command("remove", "Remove a bookmark") { post }, (replica, context) =>
        {
            var digits = context.Arguments.GetRequiredValue(post).Digits;
            var found = replica.List(Documents.Bookmarks)
                .Where(entry => entry.Key.Name.StartsWith(digits, StringComparison.OrdinalIgnoreCase))
                .ToList();
            var key = found switch
            {
                [var only] => only.Key,
                [] => throw new CommandFailedException(
                    "ID_UNKNOWN", $"this device has no bookmark whose id begins with {digits}"),
                _ => throw new CommandFailedException(
                    "ID_AMBIGUOUS", $"more than one bookmark has an id that begins with {digits}"),
            };
            replica.Write([key], value: null);
            context.Terminal.ShowEdit(new { post = key.Name }, $"removed the bookmark {key.Name}");
        });
    }
}
