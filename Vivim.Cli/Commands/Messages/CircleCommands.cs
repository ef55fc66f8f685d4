using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Messages;

/// <summary><c>vivim circle</c>: groups whose messages and posts only their members can read.</summary>
internal static class CircleCommands
{
    /// <summary>Bounds a search through the public circles, of which a page has 50.</summary>
    private const int MaxPages = 200;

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
        List(vivim),
        Show(vivim),
    };

    private static string Word<T>(T value) => KebabCase.Of($"{value}");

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
        return vivim.Message(new Command("create", "Create a circle") { name, about, visibility }, async (device, context, cancellationToken) =>
        {
            var chosen = UnicodeText.Compose(PastedText.Trim(context.Arguments.GetRequiredValue(name)));
            if (device.ListCircles(V1.CircleRole.Member).Any(one => MessageNames.Matches(chosen, id: "", one.Terms.Name)))
            {
                throw new CommandFailedException(
                    "CIRCLE_EXISTS", $"you are already in a circle called '{chosen}'; choose another name");
            }

            var kind = Enum.Parse<V1.CircleKind>(context.Arguments.GetValue(visibility)!, ignoreCase: true);
            var id = await device.CreateCircleAsync(
                kind, chosen, context.Arguments.GetValue(about) ?? "", cancellationToken);
            context.Terminal.ShowLine(new { id, name = chosen, visibility = Word(kind) }, $"circle {id}");
        });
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
        });
    }

    private static Command Leave(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        return vivim.Message(new Command("leave", "Leave a circle, or decline an invitation") { circle }, (device, context, cancellationToken) =>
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
        return vivim.Message(new Command("role", "As the owner: give a member a role") { circle, who, role }, async (device, context, cancellationToken) =>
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

    private static Command List(CommandRunner vivim)
    {
        var listed = new Option<bool>("--public") { Description = "The public circles that this operator knows" };
        return vivim.Message(new Command("list", "List your circles and invitations") { listed }, async (device, context, cancellationToken) =>
        {
            var rosters = device.ListCircles(V1.CircleRole.Invited).ToDictionary(roster => roster.Circle);
            var found = context.Arguments.GetValue(listed)
                ? await ListPublicAsync(context, cancellationToken)
                : rosters.Values.Select(one => new V1.PublicCircle { Circle = one.Circle, Terms = one.Terms, Members = (uint)one.ListJoined().Count() });
            var circles = found.OrderBy(one => one.Terms.Name, StringComparer.Ordinal).Select(one => new
            {
                id = one.Circle,
                one.Terms.Name,
                one.Terms.Description,
                visibility = Word(one.Terms.Kind),
                one.Members,
                role = rosters.TryGetValue(one.Circle, out var roster) ? Word(roster.RoleOf($"{device.Person}")) : "",
            }).ToList();
            context.Terminal.Show(new { circles }, page =>
            {
                if (circles.Count == 0) page.Line($"No circles.");
                else page.Table(["name", "visibility", "members", "you", "id"], circles.Select(one => (object[])[one.Name, one.visibility, one.Members, one.role, one.id[..12]]));
            });
        });
    }

    private static Command Show(CommandRunner vivim)
    {
        var circle = MessageNames.CircleArgument();
        return vivim.Message(
            new Command("show", "Show a circle and its members") { circle }, async (device, context, cancellationToken) =>
        {
            var roster = device.FindCircle(context.Arguments.GetRequiredValue(circle), V1.CircleRole.Invited);
            var output = await MessageOutput.CreateAsync(
                context, device, roster.Members.Select(one => one.Person), cancellationToken);
            var members = roster.Members.Select(
                one => new { did = one.Person, name = output.NameOf(one.Person), role = Word(one.Role) });
            var terms = roster.Terms;
            context.Terminal.Show(new { id = roster.Circle, terms.Name, terms.Description, visibility = Word(terms.Kind), terms.Home, members }, page =>
            {
                page.Fields([("circle", roster.Circle), ("name", terms.Name), ("visibility", Word(terms.Kind)), ("home", terms.Home)]);
                if (terms.Description.Length > 0) page.Quote(terms.Description);
                foreach (var member in members) page.Line($"{member.role,-8}{output.Label(member.did)}");
            });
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
        var name = device.ListCircles(V1.CircleRole.Unspecified).FirstOrDefault(roster => roster.Circle == id)?.Terms.Name;
        List<PrintableLine> lines = [];
        foreach (var person in change.Persons.DefaultIfEmpty("you"))
        {
            lines.Add($"{person}: {done} circle {id[..12]} ({name})");
        }

        context.Terminal.ShowLines(new { id, action = Word(change.Action), change.Persons }, lines);
    }

    /// <summary>
    /// An invitation and a public circle with one name are ambiguous, or a stranger could divert the user.
    /// </summary>
    private static async Task<string> FindJoinableAsync(
        CommandContext context, MessageDevice device, string text, CancellationToken cancellationToken)
    {
        var known = device.ListCircles(V1.CircleRole.Invited).Select(one => (Id: one.Circle, one.Terms.Name));
        var listed = (await ListPublicAsync(context, cancellationToken)).Select(one => (Id: one.Circle, one.Terms.Name));
        var ids = known.Concat(listed).Where(one => MessageNames.Matches(text, one.Id, one.Name)).Select(one => one.Id).Distinct().ToList();
        return ids.Count > 0 ? MessageNames.RequireOne(text, ids, id => id) : throw new CommandFailedException(
            "CIRCLE_UNKNOWN", $"you are not invited to '{text}', and this operator lists no such public circle; one of another operator needs its whole id");
    }

    private static async Task<List<V1.PublicCircle>> ListPublicAsync(
        CommandContext context, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        var service = context.Client.Messaging(key);
        List<V1.PublicCircle> circles = [];
        var token = "";
        for (var pages = 0; pages == 0 || (token.Length > 0 && pages < MaxPages); pages++)
        {
            var page = await service.ListPublicCirclesAsync(token, cancellationToken);
            circles.AddRange(
                page.Circles.Where(one => one.Terms is not null && CircleId.Derive(one.Terms, one.Creator) == one.Circle));
            token = page.NextPageToken;
        }

        return circles;
    }
}
