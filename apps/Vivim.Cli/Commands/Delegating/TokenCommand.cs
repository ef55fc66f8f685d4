using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.Tokens;

namespace Vivim.Cli.Commands.Delegating;

/// <summary><c>vivim token</c>: a caller token for other programs.</summary>
internal static class TokenCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var asOperator = new Option<bool>("--operator") { Description = "Sign with the operator's key" };
        var command = new Command("token", "Print a token for curl or grpcurl. It is valid at this node for five minutes")
        {
            asOperator,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.Arguments.GetValue(asOperator) ? context.OpenOperatorKey() : context.OpenKey();
            var status = await context.Client.GetStatusAsync(cancellationToken);
            var nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
            var node = context.Client.Node;
            if (context.Nodes.Count > 1) context.Terminal.Remark($"The token is for {node.OriginalString}.");
            var signed = CallerToken.Sign(status.ChainId, CallerToken.NodeOf(node), key, nowMs, CallerToken.MaxLifetime);
            var token = signed.ToText();
            context.Terminal.ShowLine(new { token, signed.ExpiresAtMs }, $"{token}");
            return ExitCodes.Success;
        });
    }
}
