using System.CommandLine;
using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim net doctor</c>: tests one node's transports.</summary>
internal static class NetCommands
{
    public static Command Build(CommandRunner vivim) =>
        new("net", "One node's transports, for its operator") { Doctor(vivim) };

    private static Command Doctor(CommandRunner vivim)
    {
        var command = new Command(
            "doctor", "Test each transport and whether peers reach the node. Exits with 1 if a transport is failing");
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenOperatorKey();
            using var client = context.ConnectAsOperator();
            var checks = await client.OperatePeers(key).CheckTransportsAsync(cancellationToken);
            TransportOutput.ShowChecks(context.Terminal, checks);
            return checks.Transports.Any(check => check.Health == V1.TransportHealth.Failing)
                ? ExitCodes.Failure
                : ExitCodes.Success;
        });
    }
}
