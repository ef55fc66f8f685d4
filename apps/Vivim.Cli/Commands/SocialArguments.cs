using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>What the social commands share.</summary>
internal static class SocialArguments
{
    /// <summary>The argument that names a post or a person.</summary>
    public static Argument<string> Target() => new("TARGET") { Description = "A post's id or its start, or a person" };

    public static async Task<Hash256> TargetAsync(this CommandContext context, Argument<string> target, CancellationToken cancellationToken)
    {
        var text = context.Arguments.GetRequiredValue(target);
        return context.ParsePost(text) is { } post
            ? await post.ResolveAsync(context, cancellationToken)
            : (await context.ResolveAsync(text, cancellationToken)).Identifier;
    }

    /// <summary>Reads a target as a post's id or its start. Null if it names something else.</summary>
    public static TypedId? ParsePost(this CommandContext context, string text)
    {
        var digits = PastedText.CleanCode(text).TrimEnd('…');
        var isPost = IdArgument.IsId(digits) || (IdArgument.IsPrefix(digits) && !context.Keys.Contains(text));
        return isPost ? new TypedId(V1.IdKind.Post, digits) : null;
    }

    public static Option<bool> Undo(string description) => new("--undo") { Description = description };

    /// <summary>Shows where an action is on the chain.</summary>
    /// <param name="name">What the transaction's id names, such as "post".</param>
    public static void ShowReceipt(this Terminal terminal, V1.TransactionReceipt receipt, string name = "transaction") =>
        terminal.Show(new { receipt.TransactionId, receipt.Height }, (name, receipt.TransactionId), ("height", receipt.Height));
}
