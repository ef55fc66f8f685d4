using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Vivim.Cli.Commands;
using Vivim.Cli.Demo;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;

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
        foreach (var command in BuildCommands(runner)) root.Add(command);
        root.Options.Add(GlobalOptions.Json);
        root.Options.Add(GlobalOptions.Node);
        root.Options.Add(GlobalOptions.Key);
    }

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
        var configuration = new InvocationConfiguration
        {
            Output = PrintableWriter.Of(output),
            Error = PrintableWriter.Of(error),
            EnableDefaultExceptionHandler = false,
        };
        var isGroup = parsed.CommandResult.Command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0
            && !parsed.CommandResult.Children.OfType<ArgumentResult>().Any(argument => argument.Tokens.Count > 0);
        if (isGroup && !parsed.GetValue(GlobalOptions.Json)) parsed = root.Parse([.. arguments, "--help"], NoResponseFiles);
        if (parsed.Errors.Count > 0 && parsed.Action is not HelpAction) return Misused(parsed);
        try
        {
            return await parsed.InvokeAsync(configuration, cancellationToken);
        }
        catch (IOException e)
        {
            // Help is printed by the parser, past the body of any command.
            TerminalOf(parsed).Fail("IO_ERROR", e.Message);
            return ExitCodes.Failure;
        }
    }

    private static Command[] BuildCommands(CommandRunner runner) =>
    [
        .. GatewayCommands.Build(),
        KeyCommands.Build(runner),
        IdentityCommands.Build(runner),
        DeviceCommands.Build(runner),
        TokenCommand.Build(runner),
        GraphCommands.Follow(runner),
        GraphCommands.Unfollow(runner),
        GraphCommands.Followers(runner),
        PostCommands.Post(runner),
        PostCommands.Edit(runner),
        PostCommands.Delete(runner),
        PostCommands.React(runner),
        FeedCommands.Feed(runner),
        FeedCommands.Thread(runner),
        FeedCommands.Search(runner),
        PeopleCommand.Build(runner),
        FeedCommands.Notifications(runner),
        FeedCommands.Why(runner),
        PersonCommands.Profile(runner),
        PersonCommands.Friend(runner),
        PreferenceCommands.Mute(runner),
        PreferenceCommands.Build(runner),
        ModerationCommands.Report(runner),
        ModerationCommands.Label(runner),
        ModerationCommands.Appeal(runner),
        AnchorCommand.Build(runner),
        ContentCommands.Build(runner),
        ChainCommands.Status(runner),
        EventsCommand.Build(runner),
        ChainCommands.Transaction(runner),
        PreferenceCommands.Block(runner, ChainCommands.ShowBlock(runner)),
        ValidatorCommands.Build(runner),
        ClusterCommands.Build(runner),
        NodeCommands.Build(runner),
        OperatorCommands.Build(runner),
        SupervisionCommands.Build(runner),
        LogCommands.Build(runner),
        ActorCommands.Actor(runner),
        ActorCommands.ClusterSharding(runner),
        WorkerCommands.Build(runner),
        ApiKeyCommands.Build(runner),
        AiCommands.Build(runner),
        AgentCommands.Build(runner),
        McpCommands.Build(runner),
        AuditCommand.Build(runner),
        PoolCommands.Build(runner),
        ReputationCommands.Build(runner),
        PeerCommands.Build(runner),
        BackupCommands.Build(runner),
        ProofCommands.Build(runner),
        ChainVerifyCommand.Build(runner),
        GenesisCommand.Build(runner),
        LoadCommand.Build(runner),
        DemoCommand.Build(runner, Open),
        CompletionCommand.Build(runner),
    ];

    private Terminal TerminalOf(ParseResult parsed) => new(parsed.GetValue(GlobalOptions.Json), output, error);

    private int Misused(ParseResult parsed)
    {
        var names = new List<string>();
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as CommandResult)
            names.Insert(0, result.Command.Name);
        names[0] = "vivim";
        TerminalOf(parsed).Fail("USAGE", (names.Count, parsed.UnmatchedTokens) is (1, ["init", ..])
            ? "that command belongs to the node; see: vivim node init --help"
            : $"{parsed.Errors[0].Message.TrimEnd('.')}; see: {string.Join(' ', names)} --help");
        return ExitCodes.Usage;
    }
}
