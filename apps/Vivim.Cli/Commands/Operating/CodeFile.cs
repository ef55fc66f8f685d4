using System.CommandLine;
using Vivim.Protocol;
using Vivim.Storage.Backups;

namespace Vivim.Cli.Commands.Operating;

/// <summary>Reads a backup code from a file or a terminal. No option takes it, since others can read a command line.</summary>
internal static class CodeFile
{
    public static Option<string?> Option { get; } = new("--code")
    {
        Description = "The file with the backup code, which opens the backup's keys, or - to type or pipe the code",
        HelpName = "FILE",
    };

    /// <summary>Reads the code, or returns null if the option is not given.</summary>
    /// <exception cref="BackupException">It is no code.</exception>
    public static async Task<BackupCode?> ReadAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Arguments.GetValue(Option) is not { } file) return null;
        if (file != "-") return BackupCode.Read(file);

        var terminal = context.Terminal;
        var text = terminal.Input.IsInteractive
            ? await terminal.AskSecretAsync($"Backup code", cancellationToken)
            : await terminal.Input.ReadToEndAsync(RegularFile.MaxSecretBytes, cancellationToken);
        return BackupCode.Parse(text, "the input");
    }
}
