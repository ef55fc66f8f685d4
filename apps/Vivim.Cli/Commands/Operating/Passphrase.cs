using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Commands.Operating;

/// <summary>Reads a passphrase from a file or a terminal. No option takes it, since others can read a command line.</summary>
internal static class Passphrase
{
    private const int MinLength = 12;

    public static Option<string?> File { get; } = new("--passphrase-file")
    {
        Description = "The file with the passphrase, readable only by you, or - for standard input; a terminal asks without it",
        HelpName = "FILE",
    };

    /// <summary>Reads a new passphrase. A terminal asks twice.</summary>
    /// <exception cref="CommandFailedException">BAD_PASSPHRASE.</exception>
    public static async Task<string> ChooseAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var passphrase = await ReadAsync(context, $"New passphrase, of at least {MinLength} characters", cancellationToken);
        if (passphrase.Length < MinLength) throw Refuse($"a passphrase needs at least {MinLength} characters");
        if (context.Arguments.GetValue(File) is not null) return passphrase;

        return await ReadAsync(context, "Repeat it", cancellationToken) == passphrase
            ? passphrase
            : throw Refuse("the two passphrases differ, so nothing was written");
    }

    /// <summary>Reads a passphrase, in one spelling whichever editor or keyboard it comes from.</summary>
    /// <exception cref="CommandFailedException">BAD_PASSPHRASE.</exception>
    public static async Task<string> ReadAsync(CommandContext context, string question, CancellationToken cancellationToken)
    {
        var terminal = context.Terminal;
        var text = context.Arguments.GetValue(File) switch
        {
            null or "-" when terminal.Input.IsInteractive => await terminal.AskSecretAsync($"{question}", cancellationToken),
            null => throw Refuse("there is no terminal to ask for the passphrase: add --passphrase-file FILE"),
            "-" => await terminal.Input.ReadToEndAsync(RegularFile.MaxSecretBytes, cancellationToken),
            var file => RegularFile.ReadSecret(file),
        };
        var passphrase = UnicodeText.Compose(PastedText.Trim(text));
        return passphrase.AsSpan().ContainsAny('\r', '\n') ? throw Refuse("a passphrase must be one line") : passphrase;
    }

    private static CommandFailedException Refuse(string cause) => new("BAD_PASSPHRASE", cause);
}
