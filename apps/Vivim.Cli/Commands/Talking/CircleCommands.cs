using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking;

/// <summary><c>vivim circle</c>: groups whose messages and posts only their members can read.</summary>
internal static class CircleCommands
{
    public static Command Build(CommandRunner vivim) =>
        new("circle", "Groups whose messages and posts only their members can read")
    {
        Create(vivim),
        ChangePersons(vivim, new Command("invite", "Invite people, who then join"), V1.RosterAction.Invite),
        Join(vivim),
        Leave(vivim),
        ChangePersons(
            vivim, new Command("remove", "As an admin: remove people, or their invitations"), V1.RosterAction.Remove),
        Role(vivim),
        Rename(vivim),
        Move(vivim),
        CircleViews.List(vivim),
        CircleViews.Show(vivim),
    };

    public static string Word<T>(T value) => KebabCase.Of($"{value}");

    private static Command Create(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "The circle's name. Operators can read it" };
        var about = new Option<string?>("--description")
        {
            Description = "What it is for. Operators can read it",
            HelpName = "TEXT",
        };
        var visibility = new Option<string>("--visibility")
        {
            Description = "public: listed, and anybody may join. invite: members invite. private: only admins invite",
            DefaultValueFactory = static _ => "private",
        }.AcceptOnlyFromAmong("public", "invite", "private");
        var command = new Command("create", "Create a circle") { name, about, visibility };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var chosen = ChooseName(device, context.Arguments.GetRequiredValue(name), id: "");
            var kind = Enum.Parse<V1.CircleKind>(context.Arguments.GetValue(visibility)!, ignoreCase: true);
            var id = await device.CreateCircleAsync(
                kind, chosen, context.Arguments.GetValue(about) ?? "", cancellationToken);
            context.Terminal.ShowLine(new { id, name = chosen, visibility = Word(kind) }, $"circle {id}");
        });
    }

    private static Command Rename(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        var name = new Argument<string>("NAME") { Description = "The new name. Operators can read it" };
        var command = new Command("rename", "As an admin: change a circle's name") { circle, name };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var id = device.FindCircle(context.Arguments.GetRequiredValue(circle)).Circle;
            var chosen = ChooseName(device, context.Arguments.GetRequiredValue(name), id);
            await device.RenameCircleAsync(id, chosen, cancellationToken);
            context.Terminal.ShowLine(new { id, name = chosen }, $"circle {id[..12]} is now called {chosen}");
        });
    }

    private static Command Move(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        var command = new Command("move", "As the owner: continue a circle at your operator, also if its own is gone")
        {
            circle,
        };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var former = device.FindCircle(context.Arguments.GetRequiredValue(circle));
            var id = await device.MoveCircleAsync(former.Circle, cancellationToken);
            context.Terminal.ShowLine(new { id, name = former.ShownName(), formerId = former.Circle }, $"circle {id}");
            context.Terminal.Remark($"Its members follow when they are next online.");
        });
    }

    /// <param name="id">The circle that is to get the name, if it exists.</param>
    private static string ChooseName(MessageDevice device, string text, string id)
    {
        var name = UnicodeText.Compose(PastedText.Trim(text));
        var others = device.ListCircles(V1.CircleRole.Member).Where(one => one.Circle != id);
        return others.Any(one => MessageNames.Matches(name, id: "", one.ShownName()))
            ? throw new CommandFailedException(
                "CIRCLE_EXISTS", $"you are already in a circle called '{name}'; choose another name")
            : name;
    }

    private static Command ChangePersons(CommandRunner vivim, Command command, V1.RosterAction action)
    {
        var circle = MessageNames.CircleArgument();
        var persons = new Argument<string[]>("WHO") { Description = "One or more people", Arity = ArgumentArity.OneOrMore };
        command.Add(circle);
        command.Add(persons);
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var id = device.FindCircle(context.Arguments.GetRequiredValue(circle)).Circle;
            var change = new V1.RosterChange { Action = action };
            foreach (var who in context.Arguments.GetRequiredValue(persons))
            {
                var did = $"{await context.ResolveAsync(who, cancellationToken)}";
                if (!change.Persons.Contains(did)) change.Persons.Add(did);
            }

            await ChangeAsync(context, device, id, change, cancellationToken);
        });
    }

    private static Command Join(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        var command = new Command("join", "Accept an invitation, or join a public circle") { circle };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var text = context.Arguments.GetRequiredValue(circle);
            var id = MessageNames.ParseCircleId(text) ?? await FindJoinableAsync(context, device, text, cancellationToken);
            await ChangeAsync(
                context, device, id, new V1.RosterChange { Action = V1.RosterAction.Join }, cancellationToken);
            await AskForBacklogAsync(context, device, cancellationToken);
        });
    }

    /// <summary>The person has joined whatever happens here, and their next command would ask too.</summary>
    private static async Task AskForBacklogAsync(
        CommandContext context, MessageDevice device, CancellationToken cancellationToken)
    {
        try
        {
            var report = await device.SyncAsync(MailboxClaim.None, cancellationToken);
            report.Warnings.ForEach(context.Terminal.Warn);
            if (report.Unreadable == 0) return;
            context.Terminal.Remark(
                $"Written since your invitation: {report.Unreadable}. Each comes once its writer's device is online.");
        }
        catch (VivimException e)
        {
            context.Terminal.Warn($"the circle's earlier messages are not yet asked for: {e.Message}");
        }
    }

    private static Command Leave(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        var command = new Command("leave", "Leave a circle, or decline an invitation") { circle };
        return vivim.Message(command, (device, context, cancellationToken) =>
        {
            var id = device.FindCircle(context.Arguments.GetRequiredValue(circle), V1.CircleRole.Invited).Circle;
            return ChangeAsync(
                context, device, id, new V1.RosterChange { Action = V1.RosterAction.Leave }, cancellationToken);
        });
    }

    private static Command Role(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        var who = IdentityCommands.Who();
        var role = new Argument<string>("ROLE") { Description = "A new owner makes you an admin" }.AcceptOnlyFromAmong(
            "member", "admin", "owner");
        var command = new Command("role", "As the owner: give a member a role") { circle, who, role };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var id = device.FindCircle(context.Arguments.GetRequiredValue(circle)).Circle;
            var change = new V1.RosterChange
            {
                Action = V1.RosterAction.SetRole,
                Persons = { $"{await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken)}" },
                Role = Enum.Parse<V1.CircleRole>(context.Arguments.GetRequiredValue(role), ignoreCase: true),
            };
            await ChangeAsync(context, device, id, change, cancellationToken);
        });
    }

    private static async Task ChangeAsync(
        CommandContext context,
        MessageDevice device,
        string id,
        V1.RosterChange change,
        CancellationToken cancellationToken)
    {
        await device.ChangeCircleAsync(id, change, cancellationToken);
        var done = change.Action switch
        {
            V1.RosterAction.Invite => "invited to",
            V1.RosterAction.Join => "joined",
            V1.RosterAction.Leave => "left",
            V1.RosterAction.Remove => "removed from",
            _ => $"made {Word(change.Role)} of",
        };
        var known = device.FindKnown(id);
        if (change.Action == V1.RosterAction.Invite)
        {
            context.Terminal.WarnOfUnreachable(await device.ListUnreachableAsync(id, change.Persons, cancellationToken));
        }

        var name = known?.Roster.ShownName();
        List<PrintableLine> lines = [];
        foreach (var person in change.Persons.DefaultIfEmpty("you"))
        {
            lines.Add($"{person}: {done} circle {id[..12]} ({name})");
        }

        context.Terminal.ShowLines(new { id, action = Word(change.Action), change.Persons }, lines);
        if (known is not { IsLeaving: true }) return;
        context.Terminal.Remark($"Its operator is away. Until it returns, the others and your other devices still list you.");
    }

    /// <summary>
    /// An invitation and a public circle with one name are ambiguous, or a stranger could divert the user.
    /// </summary>
    private static async Task<string> FindJoinableAsync(
        CommandContext context, MessageDevice device, string text, CancellationToken cancellationToken)
    {
        var listed = await CircleViews.ListPublicAsync(context, cancellationToken);
        var ids = device.ListCircles(V1.CircleRole.Invited).Select(CircleViews.Summarize).Concat(listed)
            .Where(one => MessageNames.Matches(text, one.Circle, one.ShownName()))
            .Select(one => one.Circle)
            .Distinct()
            .ToList();
        if (ids.Count > 0) return MessageNames.RequireOne(text, ids, id => id);
        throw new CommandFailedException(
            "CIRCLE_UNKNOWN",
            $"you are not invited to '{text}', and this operator lists no such public circle; "
            + "one of another operator needs its whole id");
    }
}
