using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Starting;

/// <summary><c>vivim resident terms|join|status</c>, and what <c>id register</c> tells a newcomer.</summary>
internal static class JoinCommands
{
    public static IEnumerable<Command> Build(CommandRunner vivim) => [Terms(vivim), Join(vivim), Status(vivim)];

    /// <summary>Tells a newcomer if the operator would refuse them. Without a link they may go on: the chain is shared.</summary>
    public static async Task CheckNewcomerAsync(
        CommandContext context, string? invitation, CancellationToken cancellationToken)
    {
        try
        {
            await context.Client.Residents().CheckMoveInAsync(invitation ?? "", cancellationToken);
        }
        catch (VivimException e) when (invitation is null && e.Reason != VivimException.Unreachable)
        {
            // Any other refusal says nothing against a registration.
            if (e.Reason == ErrorReason.NotAResident.Name || e.Reason == ErrorReason.ResidentsLimited.Name)
                await context.Terminal.ConfirmOrWarnAsync(e.Message, cancellationToken);
        }
    }

    public static void Show(Terminal terminal, Residence residence) => terminal.Show(
        ToJson(residence),
        ("person", residence.Person),
        ("state", NameState(residence)),
        ("since", residence.SinceMs > 0 ? UtcTime.Of(residence.SinceMs) : null),
        ("reason", NullIfEmpty(residence.Reason)));

    public static object ToJson(Residence residence) =>
        new { residence.Person, state = NameState(residence), residence.SinceMs, residence.Invitation, residence.Reason };

    public static string NameState(Residence residence) =>
        residence.State == ResidenceState.Unspecified ? "visitor" : KebabCase.Of($"{residence.State}");

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;

    private static Command Terms(CommandRunner vivim)
    {
        var command = new Command("terms", "Show the operator's name, contact, policy and rules");
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var terms = await context.Client.Residents().GetTermsAsync(cancellationToken);
            var policy = KebabCase.Of($"{terms.Policy}");
            context.Terminal.Show(new { terms.Name, terms.Contact, policy, terms.Rules }, page =>
            {
                page.Fields([("name", NullIfEmpty(terms.Name)), ("contact", NullIfEmpty(terms.Contact)), ("policy", policy)]);
                if (terms.Rules.Length > 0) page.Quote(terms.Rules);
            });
            return ExitCodes.Success;
        });
    }

    private static Command Join(CommandRunner vivim)
    {
        var link = new Argument<string>("LINK") { Description = "The invitation link, or its code" };
        var command = new Command("join", "Accept an invitation with the identity that you have") { link };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var invitation = context.Arguments.GetRequiredValue(link);
            Show(context.Terminal, await context.Client.Residents(key).MoveInAsync(invitation, cancellationToken));
            return ExitCodes.Success;
        });
    }

    private static Command Status(CommandRunner vivim) =>
        vivim.Run(new Command("status", "Show whether you live at this operator"), async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            Show(context.Terminal, await context.Client.Residents(key).GetOwnAsync(cancellationToken));
            return ExitCodes.Success;
        });
}
