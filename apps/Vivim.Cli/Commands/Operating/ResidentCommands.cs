using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim resident</c>, with the operator's commands.</summary>
internal static class ResidentCommands
{
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromDays(7);

    public static Command Build(CommandRunner vivim)
    {
        var command = new Command("resident", "Who may store files, keep a mailbox and use AI here")
        {
            Invite(vivim), Invitations(vivim), Revoke(vivim), List(vivim), Add(vivim), Remove(vivim), Totals(vivim),
        };
        foreach (var forPeople in JoinCommands.Build(vivim)) command.Add(forPeople);
        return command;
    }

    private static Command Invite(CommandRunner vivim)
    {
        var uses = new Option<uint?>("--uses") { Description = "How many people may use it (default 1)", HelpName = "N" };
        var lifetime = AiAmounts.Duration("--for", "How long it lasts (default 7d, at most 365d)");
        var note = new Option<string>("--note") { Description = "Whom it is for, for the list", HelpName = "TEXT" };
        var command = new Command("invite", "Make an invitation link") { uses, lifetime, note };
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var policy = (await residents.GetTermsAsync(cancellationToken)).Policy;
            var created = await residents.InviteAsync(
                arguments.GetValue(uses) ?? 1,
                arguments.GetValue(lifetime) ?? DefaultLifetime,
                arguments.GetValue(note) ?? "",
                cancellationToken);
            var invitation = created.Invitation ?? new ResidentInvitation();
            context.Terminal.Show(new { created.Link, created.Code, invitation = ToJson(invitation) }, page =>
            {
                page.Line($"{created.Link}");
                page.Fields([("id", invitation.Id), ("uses", invitation.MaxUses), ("until", UtcTime.Of(invitation.ExpiresAtMs))]);
            });
            if (created.Link.StartsWith('/'))
                context.Terminal.Warn("the node has no public-url: put the web app's address in front of the link");
            if (policy != ResidentPolicy.Invitation)
                context.Terminal.Warn("the link has no effect until residents.policy is invitation");
        });
    }

    private static Command Invitations(CommandRunner vivim) =>
        Operate(vivim, new Command("invitations", "List the invitations"), async (residents, context, cancellationToken) =>
        {
            var all = (await residents.ListInvitationsAsync(cancellationToken)).Invitations;
            context.Terminal.Show(new { invitations = all.Select(ToJson) }, page =>
            {
                if (all.Count == 0) page.Line($"There is no invitation.");
                foreach (var one in all)
                {
                    var end = one.IsRevoked ? "revoked" : $"until {UtcTime.Of(one.ExpiresAtMs)}";
                    page.Line($"{one.Id}  {one.Uses} of {one.MaxUses} used  {end}  {one.Note}");
                }
            });
        });

    private static Command Revoke(CommandRunner vivim)
    {
        var id = new Argument<string>("INVITATION") { Description = "Its id, its link or its code" };
        var command = new Command("revoke", "End an invitation. Those who have used it stay") { id };
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var revoked = await residents.RevokeAsync(context.Arguments.GetRequiredValue(id), cancellationToken);
            context.Terminal.Show(ToJson(revoked), ("revoked", revoked.Id), ("uses", revoked.Uses));
        });
    }

    private static Command List(CommandRunner vivim)
    {
        var limit = LimitOption.Of("How many to list", usual: 100, most: 1_000);
        var token = LimitOption.Page();
        var command = new Command("list", "List present and removed residents") { limit, token };
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var found = await residents.ListAsync(
                (uint)arguments.GetValue(limit), arguments.GetRequiredValue(token), cancellationToken);
            context.Terminal.Show(new { residents = found.Residents.Select(JoinCommands.ToJson), found.NextPageToken }, page =>
            {
                if (found.Residents.Count == 0) page.Line($"Nobody lives here.");
                foreach (var one in found.Residents)
                {
                    var state = JoinCommands.NameState(one);
                    page.Line($"{one.Person}  {state} since {UtcTime.Of(one.SinceMs)}  {one.Invitation}  {one.Reason}");
                }

                if (found.NextPageToken.Length > 0) page.Line($"More: --page {found.NextPageToken}");
            });
        });
    }

    private static Command Add(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var command = new Command("add", "Let somebody live here, under any policy") { who };
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var person = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            JoinCommands.Show(context.Terminal, await residents.AddAsync(person, cancellationToken));
        });
    }

    private static Command Remove(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var reason = new Option<string>("--reason") { Description = "The person sees it", HelpName = "TEXT", Required = true };
        var unpin = new Option<bool>("--unpin") { Description = "Also free their texts and files, for good" };
        var command = new Command("remove", "Let somebody store nothing more here") { who, reason, unpin };
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var person = await context.ResolveAsync(arguments.GetRequiredValue(who), cancellationToken);
            var removed = await residents.RemoveAsync(
                person, arguments.GetRequiredValue(reason), arguments.GetValue(unpin), cancellationToken);
            JoinCommands.Show(context.Terminal, removed);
        });
    }

    private static Command Totals(CommandRunner vivim)
    {
        var command = new Command("totals", "Show what all people use together");
        return Operate(vivim, command, async (residents, context, cancellationToken) =>
        {
            var totals = (await residents.ListTotalsAsync(cancellationToken)).Totals;
            context.Terminal.Show(
                new { totals = totals.Select(one => new { one.Setting, one.Used, one.Limit }) },
                page => page.Table(
                    ["setting", "used", "limit"], totals.Select(object[] (one) => [one.Setting, one.Used, one.Limit])));
        });
    }

    private static Command Operate(
        CommandRunner vivim, Command command, Func<ResidentClient, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.Residents(key), body);

    private static object ToJson(ResidentInvitation one) =>
        new { one.Id, one.Note, one.Uses, one.MaxUses, one.ExpiresAtMs, one.IsRevoked };
}
