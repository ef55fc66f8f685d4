using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Filtering;

/// <summary><c>vivim mute|mute-word|follow-tag|preferences</c>. Only the called operator and the person's own learn of these.</summary>
internal static class PreferenceCommands
{
    public static Command Mute(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var undo = SocialArguments.Undo("End it");
        var command = new Command("mute", "Hide somebody from your feeds, counts, notifications and searches") { who, undo };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var isOn = !context.Arguments.GetValue(undo);
            await PreferAsync(context, V1.PreferenceKind.Mute, $"{did}", isOn ? "on" : "", cancellationToken);
            context.Terminal.ShowLine(new { did = $"{did}", isOn }, $"mute {did}: {(isOn ? "on" : "off")}");
            return ExitCodes.Success;
        });
    }

    public static Command MuteWord(CommandRunner vivim)
    {
        var words = new Argument<string[]>("WORD") { Description = "A word, a hashtag or a phrase", Arity = ArgumentArity.OneOrMore };
        var undo = SocialArguments.Undo("End it");
        var command = new Command("mute-word", "Hide the posts with a word from your feeds, notifications and searches") { words, undo };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var word = string.Join(' ', context.Arguments.GetRequiredValue(words)).Trim().ToLowerInvariant();
            var isOn = !context.Arguments.GetValue(undo);
            await PreferAsync(context, V1.PreferenceKind.MuteWord, word, isOn ? "on" : "", cancellationToken);
            context.Terminal.ShowLine(new { word, isOn }, $"mute-word {word}: {(isOn ? "on" : "off")}");
            return ExitCodes.Success;
        });
    }

    public static Command FollowTag(CommandRunner vivim)
    {
        var name = new Argument<string>("TAG") { Description = "A hashtag, with or without its #" };
        var undo = SocialArguments.Undo("End it");
        var command = new Command("follow-tag", "Get the posts with a hashtag in your feed. Only your operator learns it") { name, undo };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var tag = context.Arguments.GetRequiredValue(name).Trim().TrimStart('#', '＃').ToLowerInvariant();
            var isOn = !context.Arguments.GetValue(undo);
            await PreferAsync(context, V1.PreferenceKind.FollowTag, tag, isOn ? "on" : "", cancellationToken);
            context.Terminal.ShowLine(new { tag, isOn }, $"follow-tag #{tag}: {(isOn ? "on" : "off")}");
            return ExitCodes.Success;
        });
    }

    public static Command Build(CommandRunner vivim) => new("preferences", "What this cluster shows you")
    {
        vivim.Read(new Command("list", "List your preferences"), async (feeds, context, cancellationToken) =>
        {
            var preferences = (await feeds.PreferencesAsync(cancellationToken))
                .Select(one => new { kind = KebabCase.Of($"{one.Kind}"), one.Name, one.Value }).ToList();
            context.Terminal.Show(
                new { preferences }, page => preferences.ForEach(one => page.Line($"{one.kind,-6} {one.Name} {one.Value}")));
        }),
        Choose(vivim, V1.PreferenceKind.Notify, "Turn a kind of notification, such as reaction, on or off", "on", "off"),
        Choose(
            vivim, V1.PreferenceKind.Push, "Turn pushes on or off: message, call, mention, approval, a DID or circle:ID", "on", "off"),
        Choose(vivim, V1.PreferenceKind.Label, "Choose what a label, such as spam, does for you", "default", "hide", "warn", "show"),
    };

    /// <param name="values">The first one removes the preference.</param>
    private static Command Choose(CommandRunner vivim, V1.PreferenceKind kind, string description, params string[] values)
    {
        var name = new Argument<string>("NAME") { Description = "What your choice applies to" };
        var value = new Argument<string>("VALUE") { Description = "Your choice" }.AcceptOnlyFromAmong(values);
        return vivim.Run(new Command(KebabCase.Of($"{kind}"), description) { name, value }, async (context, cancellationToken) =>
        {
            var chosen = new { name = context.Arguments.GetRequiredValue(name), value = context.Arguments.GetRequiredValue(value) };
            await PreferAsync(context, kind, chosen.name, chosen.value == values[0] ? "" : chosen.value, cancellationToken);
            context.Terminal.ShowLine(chosen, $"{chosen.name}: {chosen.value}");
            return ExitCodes.Success;
        });
    }

    public static async Task PreferAsync(
        CommandContext context, V1.PreferenceKind kind, string name, string value, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        await context.Client.Feeds(key).PreferAsync(kind, name, value, cancellationToken);
        await new PreferenceCopy(context, key).NoteAsync(kind, name, cancellationToken);
    }
}
