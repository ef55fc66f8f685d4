using System.CommandLine;
using Vivim.Cli.Output;

namespace Vivim.Cli.Commands.Talking.Assistants;

/// <summary>Asks before an assistant acts, or gets private text.</summary>
internal static class Consent
{
    public static Option<bool> Yes { get; } = new("--yes") { Description = "Do not ask first" };

    /// <exception cref="CommandFailedException">NOT_CONFIRMED.</exception>
    public static Task RequireAsync(CommandContext context, string tool, string json, CancellationToken cancellationToken)
    {
        // A question is cut if it is long, and the user must see all that they sign.
        if (!context.Arguments.GetValue(Yes)) context.Terminal.ShowForApproval(json);
        return RequireAsync(context, $"Run {tool} with these arguments?", cancellationToken);
    }

    /// <exception cref="CommandFailedException">NOT_CONFIRMED.</exception>
    public static async Task RequireAsync(CommandContext context, string question, CancellationToken cancellationToken)
    {
        if (context.Arguments.GetValue(Yes)) return;
        if (!context.Terminal.Input.IsInteractive)
        {
            throw new CommandFailedException("NOT_CONFIRMED", $"{question} If so, add --yes");
        }

        if (!await context.Terminal.ConfirmAsync($"{question}", cancellationToken))
        {
            throw new CommandFailedException("NOT_CONFIRMED", "nothing was done");
        }
    }
}
