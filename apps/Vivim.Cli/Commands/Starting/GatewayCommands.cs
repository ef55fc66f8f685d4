using System.CommandLine;
using Vivim.Cli.Gateway;
using Vivim.Cli.Output;

namespace Vivim.Cli.Commands.Starting;

/// <summary><c>vivim node</c> and <c>vivim config</c>. The gateway parses their arguments, even <c>--help</c>.</summary>
internal static class GatewayCommands
{
    /// <summary>Builds their entries for help and completion.</summary>
    public static Command[] Build() =>
    [
        Describe("node", "Run a node until Ctrl+C; without options, a network of one node in ./data"),
        Describe("config", "Check or show the settings that a node would get here"),
    ];

    /// <summary>Returns the gateway's arguments, or null if the line is another command.</summary>
    public static IEnumerable<string>? Match(IReadOnlyList<string> line) => line switch
    {
        ["node", ..] => line.Skip(1),
        ["config", ..] => line,
        _ => null,
    };

    /// <summary>Runs the gateway, and returns its exit code.</summary>
    public static async Task<int> RunAsync(IEnumerable<string> arguments, Terminal terminal)
    {
        try
        {
            return await ForegroundProcess.RunAsync(GatewayProgram.CreateStartInfo(GatewayProgram.Find(), arguments));
        }
        catch (CommandFailedException e)
        {
            terminal.Fail(e.Reason, e.Message);
            return ExitCodes.Failure;
        }
    }

    private static Command Describe(string name, string description)
    {
        var command = new Command(name, description) { TreatUnmatchedTokensAsErrors = false };
        // The parser sees the command only if an option precedes it.
        command.Validators.Add(result => result.AddError($"'{name}' must be the first argument"));
        return command;
    }
}
