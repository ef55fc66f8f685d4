using System.CommandLine;
using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Input;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Moderating;

/// <summary>What the commands for reports and takedowns share.</summary>
internal static class ModerationArguments
{
    public static Argument<string> Target() =>
        new("TARGET") { Description = "A post's id or its start, a file's CID, a person, or a link to one of them" };

    public static Option<string> Reason(string description) =>
        new("--reason") { Description = description, HelpName = "TEXT", Required = true };

    /// <summary>Returns the whole id, the CID or the DID. A notice usually names a link, so that counts too.</summary>
    public static async Task<string> ResolveTargetAsync(
        this CommandContext context, Argument<string> target, CancellationToken cancellationToken)
    {
        var text = context.Arguments.GetRequiredValue(target);
        if (Uri.TryCreate(PastedText.CleanCode(text), UriKind.Absolute, out var link) && link.Scheme is "http" or "https")
        {
            text = Uri.UnescapeDataString(link.Segments[^1].TrimEnd('/'));
        }

        if (Cid.TryParse(PastedText.CleanCode(text), out var file)) return $"{file}";
        return context.ParsePost(text) is { } post
            ? $"{await post.ResolveAsync(context, cancellationToken)}"
            : $"{await context.ResolveAsync(text, cancellationToken)}";
    }

    /// <summary>Gives a command a body that moderates with an operator's key.</summary>
    public static Command Moderate(
        this CommandRunner vivim, Command command, Func<ModerationClient, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.Moderation(key), body);
}
