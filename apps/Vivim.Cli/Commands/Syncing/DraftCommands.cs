using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim draft set|show|list|remove</c>. They call no node.</summary>
internal static class DraftCommands
{
    public static Command Build(CommandRunner vivim) => new("draft", "Texts that only your devices can read")
    {
        Set(vivim),
        Show(vivim),
        vivim.UseReplica(new Command("list", "List your drafts, the latest first"), (replica, context) =>
        {
            var drafts = replica.List(Documents.Drafts).OrderByDescending(draft => draft.ChangedMs).ToList();
            context.Terminal.Show(new { drafts = drafts.Select(ToJson) }, page =>
            {
                drafts.ForEach(draft => Print(page, draft));
                if (drafts.Count == 0) page.Line($"No drafts.");
            });
        }),
        Remove(vivim),
    };

    private static Argument<string> NameArgument() =>
        new("NAME") { Description = "The draft's name. The web app calls that of a new post 'new'" };

    private static Command Set(CommandRunner vivim)
    {
        var name = NameArgument();
        var text = new Argument<string>("TEXT") { Description = $"At most 64 KiB; {TextArgument.Hint}" };
        var command = new Command("set", "Create a draft, or replace its text") { name, text };
        return vivim.UseReplica(command, async (replica, context, cancellationToken) =>
        {
            var key = new EntryKey(Documents.Drafts, context.Arguments.GetRequiredValue(name));
            replica.Write([key], await context.ReadTextAsync(context.Arguments.GetRequiredValue(text), cancellationToken));
            context.Terminal.ShowEdit(new { key.Name }, $"saved the draft {key.Name}");
        });
    }

    private static Command Show(CommandRunner vivim)
    {
        var name = NameArgument();
        return vivim.UseReplica(new Command("show", "Show a draft") { name }, (replica, context) =>
        {
            var draft = Find(replica, context.Arguments.GetRequiredValue(name));
            context.Terminal.Show(ToJson(draft), page => Print(page, draft));
        });
    }

    private static Command Remove(CommandRunner vivim)
    {
        var name = NameArgument();
        return vivim.UseReplica(new Command("remove", "Remove a draft") { name }, (replica, context) =>
        {
            var key = Find(replica, context.Arguments.GetRequiredValue(name)).Key;
            replica.Write([key], value: null);
            context.Terminal.ShowEdit(new { key.Name }, $"removed the draft {key.Name}");
        });
    }

    private static Entry Find(Replica replica, string name) =>
        replica.Find(new EntryKey(Documents.Drafts, name))
        ?? throw new CommandFailedException("DRAFT_UNKNOWN", $"this device has no draft '{name}'; see: vivim draft list");

    private static object ToJson(Entry draft) =>
        new { draft.Key.Name, text = draft.Value, draft.ChangedMs, draft.IsPending };

    private static void Print(Page page, Entry draft)
    {
        page.Line($"draft {draft.Key.Name}, of {UtcTime.Of(draft.ChangedMs)}{(draft.IsPending ? ", not yet sent" : "")}");
        page.Quote(draft.Value);
    }
}
