using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Vivim.Cli.Commands;
using Vivim.Cli.Commands.Operating;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Demo;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Protocol;

namespace Vivim.Cli;

/// <summary>The command <c>vivim</c>.</summary>
public sealed class VivimCommand
{
    /// <summary>The parser would take "@name" for a file of arguments, read it without a limit, and quote it in errors.</summary>
    private static readonly ParserConfiguration NoResponseFiles = new() { ResponseFileTokenReplacer = null };

    private readonly TextWriter output;
    private readonly TextWriter error;
    private readonly RootCommand root;

    /// <param name="readerGone">Cancelled when nobody reads the output any more: commands that print as they go end then.</param>
    public VivimCommand(KeyStore keys, TextWriter output, TextWriter error, CancellationToken readerGone = default)
    {
        this.output = output;
        this.error = error;
        var runner = new CommandRunner(keys, TerminalOf, readerGone);
        root = new RootCommand("VIVIM: a social network's transport layer with its own chain.");
        var groups = CommandGroups.Build(runner, Open);
        foreach (var command in groups.SelectMany(group => group.Commands)) root.Add(command);
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelp(groups);
        root.Options.Add(GlobalOptions.Json);
        root.Options.Add(GlobalOptions.Node);
        root.Options.Add(GlobalOptions.Key);
    }

    /// <summary>What commands read as their standard input.</summary>
    public UserInput Input { get; init; } = UserInput.None;

    /// <summary>Makes another command line, for the demo.</summary>
    internal static OpenCommandLine Open => static (keys, output, error) => new VivimCommand(keys, output, error).RunAsync;

    /// <summary>All commands.</summary>
    internal Command Root => root;

    /// <summary>Runs one command line.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken = default)
    {
        if (GatewayCommands.Match(arguments) is { } gatewayArguments)
            return await GatewayCommands.RunAsync(gatewayArguments, new Terminal(json: false, output, error));

        var parsed = root.Parse(arguments, NoResponseFiles);
        if (PathArguments.ExpandHome(parsed, arguments) is var expanded && expanded != arguments)
        {
            arguments = expanded;
            parsed = root.Parse(arguments, NoResponseFiles);
        }

        var configuration = new InvocationConfiguration
        {
            Output = PrintableWriter.Of(output),
            Error = PrintableWriter.Of(error),
            EnableDefaultExceptionHandler = false,
        };
        if (BackupCommands.Restores(parsed)) configuration.ProcessTerminationTimeout = TimeSpan.FromMinutes(1);
        var version = root.Options.OfType<VersionOption>().Single();
        var isGroup = parsed.CommandResult.Command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0
            && parsed.CommandResult.Command is not DefaultCommand
            && parsed.GetResult(version) is not { Implicit: false }
            && !parsed.CommandResult.Children.OfType<ArgumentResult>().Any(argument => argument.Tokens.Count > 0);
        if (isGroup && !parsed.GetValue(GlobalOptions.Json)) parsed = root.Parse([.. arguments, "--help"], NoResponseFiles);
        if (UsageErrors.Find(parsed, arguments) is { } mistake)
        {
            TerminalOf(parsed).Fail("USAGE", mistake);
            return ExitCodes.Usage;
        }

        try
        {
            if (parsed.Action != version.Action) return await parsed.InvokeAsync(configuration, cancellationToken);

            // The parser's own answer would lack the commit.
            await configuration.Output.WriteLineAsync(ProgramVersion.Full, cancellationToken);
            return ExitCodes.Success;
        }
        catch (IOException e)
        {
            // Help is printed by the parser, past the body of any command.
            TerminalOf(parsed).Fail("IO_ERROR", e.Message);
            return ExitCodes.Failure;
        }
    }

    private Terminal TerminalOf(ParseResult parsed) => new(parsed.GetValue(GlobalOptions.Json), output, error)
    {
        Input = Input,
        FileNames = [.. PathArguments.List(parsed)],
    };
}
