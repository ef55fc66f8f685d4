using Vivim.Cli.Output;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Commands;

/// <summary>A text that is given on the command line, or as <c>-</c> on standard input.</summary>
internal static class TextArgument
{
    /// <summary>Ends the description of such an argument.</summary>
    public const string Hint = "- reads standard input";

    private const int MaxInputBytes = 1 << 20;

    /// <summary>Returns the text, with line feeds as its only line breaks.</summary>
    /// <exception cref="CommandFailedException">MALFORMED: the input is no text.</exception>
    public static async Task<string> ReadTextAsync(
        this CommandContext context, string given, CancellationToken cancellationToken)
    {
        if (given != "-") return PastedText.NormalizeLines(given);
        if (context.Terminal.Input.IsInteractive) context.Terminal.Remark($"Type the text, and end it with Ctrl+D.");
        var input = await context.Terminal.Input.ReadToEndAsync(MaxInputBytes, cancellationToken);
        return PastedText.NormalizeLines(input).TrimEnd('\n');
    }
}
