using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>Where a command finds a secret. No option takes the secret itself, since other users can read a command line.</summary>
internal static class SecretOptions
{
    public static readonly Option<string?> FromEnvironment =
        new("--from-env") { Description = "The environment variable that holds the secret", HelpName = "VARIABLE" };

    public static readonly Option<string?> FromFile =
        new("--from-file") { Description = "The file that holds the secret, readable only by you", HelpName = "FILE" };

    /// <summary>Returns the secret, or an empty text without either option. No message quotes a mistaken one.</summary>
    public static string Read(ParseResult given)
    {
        if (given.GetValue(FromFile) is { } file) return PastedText.Trim(RegularFile.ReadSecret(file));
        if (given.GetValue(FromEnvironment) is not { } variable) return "";
        return PastedText.Trim(ReadVariable(variable)) is { Length: > 0 } secret
            ? secret
            : throw new CommandFailedException("SECRET_NOT_FOUND", "that environment variable is empty: give its name, and export it");
    }

    private static string ReadVariable(string name)
    {
        try
        {
            return EnvironmentText.Read(name) ?? "";
        }
        catch (FormatException e)
        {
            throw new CommandFailedException("MALFORMED", e.Message, e);
        }
    }
}
