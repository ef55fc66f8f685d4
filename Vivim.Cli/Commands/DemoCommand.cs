using System.CommandLine;
using Spectre.Console;
using Vivim.Cli.Demo;
using Vivim.Cli.Output;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim demo</c>: see <see cref="DemoRun"/> and <see cref="SocialDemo"/>.</summary>
internal static class DemoCommand
{
    public static Command Build(CommandRunner vivim, OpenCommandLine open)
    {
        var gateway = new Option<FileInfo?>("--gateway")
        {
            Description = "The gateway to run, Vivim.Gateway.dll or an executable, instead of the one built beside this program",
            HelpName = "PATH",
        };
        var which = new Argument<string?>("social")
        {
            Description = "Instead, show posts and their proofs on the running node that --node names. It registers two persons there",
            Arity = ArgumentArity.ZeroOrOne,
        }.AcceptOnlyFromAmong("social");
        var reader = new Option<Uri?>("--reader-node")
        {
            Description = "With 'social': another node of the cluster, at which the reader reads",
            HelpName = "URI",
            CustomParser = GlobalOptions.ParseNode,
        };
        var command = new Command(
            "demo",
            "Start a node, load a graph, kill the node, go on, prove what it holds: each step with its command and time")
        {
            which, gateway, reader,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var file = context.Arguments.GetValue(gateway);
            if (file is { Exists: false })
                throw new CommandFailedException(
                    "GATEWAY_NOT_FOUND", $"there is no file {file}; build it with: dotnet build Vivim.Gateway");
            using DemoScript demo = context.Arguments.GetValue(which) is null
                ? new DemoRun(file?.FullName ?? GatewayProcess.Find(), open, step => Show(context.Terminal, step))
                : new SocialDemo(
                    context.Node, context.Arguments.GetValue(reader) ?? context.Node, open, step => Show(context.Terminal, step));
            return await context.PrintAsync(demo.RunAsync, cancellationToken) ? ExitCodes.Success : ExitCodes.Failure;
        });
    }

    private static void Show(Terminal terminal, DemoStep step) => terminal.Show(step, text =>
    {
        text.Line(
            $"",
            $"{(step.Passed ? "PASS" : "FAIL")}",
            $"{step.Seconds,7:N2} s  {step.Title}: {step.Detail}",
            step.Passed ? Color.Green : Color.Red);
        text.Line($"               $ {step.Command}", $"", $"", Color.Default);
    });
}
