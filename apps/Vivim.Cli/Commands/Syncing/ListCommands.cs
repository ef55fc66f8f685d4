using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim list add|remove|show</c>. They call no node.</summary>
internal static class ListCommands
{
    public static Command Build(CommandRunner vivim) =>
        new("list", "Lists that only your devices can read") { Add(vivim), Remove(vivim), Show(vivim) };

    private static Command Add(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "The list's name" };
        var items =
            new Argument<string[]>("ITEM") { Description = "Any text, such as a DID", Arity = ArgumentArity.OneOrMore };
        var command = new Command("add", "Add items to a list, which begins with its first") { name, items };
        return vivim.UseReplica(command, (replica, context) =>
        {
            var list = context.Arguments.GetRequiredValue(name);
            var added = context.Arguments.GetRequiredValue(items).Distinct().ToList();
            if (added.Contains("")) throw new CommandFailedException("MALFORMED", "an item is empty");
            replica.Write(added.Select(item => new EntryKey(Documents.Lists, list, item)), "");
            context.Terminal.ShowEdit(new { name = list, added }, $"added to {list}: {added.Count}");
        });
    }

    private static Command Remove(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "The list's name" };
        var items =
            new Argument<string[]>("ITEM") { Description = "The items to remove", Arity = ArgumentArity.ZeroOrMore };
        var all = new Option<bool>("--all") { Description = "Remove the whole list" };
        var command = new Command("remove", "Remove items from a list") { name, items, all };
        command.Validators.Add(result =>
        {
            var hasItems = result.GetResult(items) is { Tokens.Count: > 0 };
            if (hasItems == result.GetResult(all) is { Implicit: false }) result.AddError("give either items or --all");
        });
        return vivim.UseReplica(command, (replica, context) =>
        {
            var list = context.Arguments.GetRequiredValue(name);
            var present = Find(replica, list);
            var removed = context.Arguments.GetValue(all)
                ? present
                : [.. (context.Arguments.GetValue(items) ?? []).Distinct()];
            if (removed.Except(present).FirstOrDefault() is { } unknown)
            {
                throw new CommandFailedException(
                    "ITEM_UNKNOWN", $"the list '{list}' has no item '{unknown}', so nothing is removed");
            }

            replica.Write(removed.Select(item => new EntryKey(Documents.Lists, list, item)), value: null);
            context.Terminal.ShowEdit(new { name = list, removed }, $"removed from {list}: {removed.Count}");
        });
    }

    private static Command Show(CommandRunner vivim)
    {
        var name = new Argument<string?>("NAME") { Description = "Only this list", Arity = ArgumentArity.ZeroOrOne };
        return vivim.UseReplica(new Command("show", "Show your lists") { name }, (replica, context) =>
        {
            var wanted = context.Arguments.GetValue(name);
            var lists = replica.List(Documents.Lists).GroupBy(entry => entry.Key.Name, entry => entry.Key.Item)
                .Where(list => wanted is null || list.Key == wanted)
                .Select(list => new { name = list.Key, items = list.ToList() })
                .ToList();
            if (wanted is not null && lists.Count == 0) throw Unknown(wanted);
            context.Terminal.Show(new { lists }, page =>
            {
                foreach (var list in lists)
                {
                    page.Line($"list {list.name}");
                    list.items.ForEach(page.Quote);
                }

                if (lists.Count == 0) page.Line($"No lists.");
            });
        });
    }

    private static List<string> Find(Replica replica, string name)
    {
        var items = replica.List(Documents.Lists).Where(entry => entry.Key.Name == name).Select(entry => entry.Key.Item)
            .ToList();
        return items.Count > 0 ? items : throw Unknown(name);
    }

    private static CommandFailedException Unknown(string name) =>
        new("LIST_UNKNOWN", $"this device has no list '{name}'; see: vivim list show");
}
