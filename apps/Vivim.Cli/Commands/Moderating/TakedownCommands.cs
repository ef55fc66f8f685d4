using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Moderating;

/// <summary><c>vivim takedown add|list|lift|purge|reject-appeal</c> for operators, and <c>mine|appeal</c> for authors.</summary>
internal static class TakedownCommands
{
    public static Command Build(CommandRunner vivim) => new("takedown", "What this operator no longer serves, and appeals")
    {
        Add(vivim),
        List(vivim),
        Lift(vivim),
        Purge(vivim),
        RejectAppeal(vivim),
        ListOwn(vivim),
        Appeal(vivim),
    };

    /// <summary>Points an author to their takedowns, since a post that is taken down just vanishes from the feeds.</summary>
    public static async Task RemarkOwnAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Terminal.IsJson) return;
        using var key = context.OpenKey();
        try
        {
            var own = await context.Client.Moderation(key).ListOwnTakedownsAsync(cancellationToken);
            if (own.Count > 0) context.Terminal.Remark($"This operator has taken something of yours down: vivim takedown mine");
        }
        catch (VivimException e) when (e.Reason == ErrorReason.SignerNotAuthorized.Name)
        {
            // The person hears of it on a device that may know.
        }
    }

    private static Command Add(CommandRunner vivim)
    {
        var target = ModerationArguments.Target();
        var reason = ModerationArguments.Reason("Why. The author sees it");
        var keepShared = new Option<bool>("--keep-shared") { Description = "Go on serving the files that others use too" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only name the files that others use too" };
        var command = new Command("add", "Stop serving and fetching a post, a file or a person, on all nodes")
        {
            target, reason, keepShared, dryRun,
        };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var request = new AddTakedownRequest
            {
                Target = await context.ResolveTargetAsync(target, cancellationToken),
                Reason = context.Arguments.GetRequiredValue(reason),
                KeepSharedFiles = context.Arguments.GetValue(keepShared),
                DryRun = context.Arguments.GetValue(dryRun),
            };
            var fate = request.KeepSharedFiles ? "is left out, because of" : "is now also missing from";
            var result = await moderation.AddTakedownAsync(request, cancellationToken);
            context.Terminal.ShowChange(result, request.DryRun ? "is used by" : fate);
        });
    }

    private static Command List(CommandRunner vivim)
    {
        var all = new Option<bool>("--all") { Description = "Also list the lifted ones" };
        var command = new Command("list", "List the takedowns with their logs, newest first") { all };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var request = new ListTakedownsRequest { IncludeLifted = context.Arguments.GetValue(all), Before = long.MaxValue };
            List<Takedown> takedowns = [];
            while (request.Before > 0)
            {
                var page = await moderation.ListTakedownsAsync(request, cancellationToken);
                takedowns.AddRange(page.Takedowns);
                request.Before = page.Next < request.Before ? page.Next : 0;
            }

            context.Terminal.ShowTakedowns(takedowns, "Nothing is taken down.");
        });
    }

    private static Command Lift(CommandRunner vivim)
    {
        var target = ModerationArguments.Target();
        var note = new Option<string>("--reason") { Description = "Why, for the log", HelpName = "TEXT" };
        var command = new Command("lift", "End a takedown, which also grants its appeal") { target, note };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var request = new LiftTakedownRequest
            {
                Target = await context.ResolveTargetAsync(target, cancellationToken),
                Note = context.Arguments.GetValue(note) ?? "",
            };
            var result = await moderation.LiftTakedownAsync(request, cancellationToken);
            context.Terminal.ShowChange(result);
            if (result.Takedown is { IsPurged: true })
            {
                context.Terminal.WarnOfEffect("its texts and files were purged, so they return only if another operator has them");
            }
        });
    }

    private static Command Purge(CommandRunner vivim)
    {
        var target = ModerationArguments.Target();
        var shared = new Option<bool>("--include-shared") { Description = "Also erase the files that others use too" };
        var command = new Command("purge", "Erase the texts, files and reports of a takedown, for good") { target, shared };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var request = new PurgeTakedownRequest
            {
                Target = await context.ResolveTargetAsync(target, cancellationToken),
                IncludeSharedFiles = context.Arguments.GetValue(shared),
            };
            await context.Terminal.ConfirmOrWarnAsync(
                "a purge cannot be undone, and reaches neither earlier backups nor other operators", cancellationToken);
            context.Terminal.ShowChange(await moderation.PurgeTakedownAsync(request, cancellationToken), "is also erased from");
        });
    }

    private static Command RejectAppeal(CommandRunner vivim)
    {
        var target = ModerationArguments.Target();
        var reason = ModerationArguments.Reason("Why. The author sees it");
        var command = new Command("reject-appeal", "Keep a takedown despite its appeal") { target, reason };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var request = new RejectAppealRequest
            {
                Target = await context.ResolveTargetAsync(target, cancellationToken),
                Reason = context.Arguments.GetRequiredValue(reason),
            };
            context.Terminal.ShowChange(new() { Takedown = await moderation.RejectAppealAsync(request, cancellationToken) });
        });
    }

    private static Command ListOwn(CommandRunner vivim) =>
        vivim.Run(new Command("mine", "Show what of yours is taken down here, and why"), async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var own = await context.Client.Moderation(key).ListOwnTakedownsAsync(cancellationToken);
            context.Terminal.ShowTakedowns(own, "Nothing of yours is taken down at this operator.");
            if (own.Any(one => one.Appeals.Count == 0)) context.Terminal.Remark($"To appeal: vivim takedown appeal TARGET --reason TEXT");
            return ExitCodes.Success;
        });

    private static Command Appeal(CommandRunner vivim)
    {
        var target = ModerationArguments.Target();
        var reason = ModerationArguments.Reason("Why the takedown is wrong. Only the moderators see it");
        var command = new Command("appeal", "Ask the moderators to lift a takedown of yours") { target, reason };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var request = new AppealTakedownRequest
            {
                Target = await context.ResolveTargetAsync(target, cancellationToken),
                Text = context.Arguments.GetRequiredValue(reason),
            };
            var appealed = await context.Client.Moderation(key).AppealTakedownAsync(request, cancellationToken);
            context.Terminal.ShowChange(new() { Takedown = appealed });
            return ExitCodes.Success;
        });
    }
}
