using Vivim.Cli.Output;
using Vivim.Client;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary>The part of <c>vivim status</c> that a node tells only its operator.</summary>
/// <param name="Risks">Null if they are unknown.</param>
/// <param name="Lines">For people: the risks, or why they are unknown.</param>
internal sealed record RiskReport(IReadOnlyList<string>? Risks, IReadOnlyList<string> Lines)
{
    private const string NeedsKey = "for backups and the operators that the chain needs, add the operator's --key";

    /// <summary>Asks the node. A failure is part of the report, since anybody may read the rest of the status.</summary>
    public static async Task<RiskReport> ReadAsync(CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            if (!context.MayTryOperatorKey()) return Unknown(NeedsKey);

            using var key = context.OpenOperatorKey();
            using var client = context.ConnectAsOperator();
            var risks = (await client.Operate(key).ListRisksAsync(cancellationToken)).Risks;
            return new RiskReport(risks, risks.Count > 0 ? risks : ["none found"]);
        }
        catch (CommandFailedException e) when (e.Reason == "OPERATOR_KEY_NOT_FOUND")
        {
            return Unknown(NeedsKey);
        }
        catch (Exception e) when (e is VivimException or CommandFailedException or IOException or UnauthorizedAccessException)
        {
            return Unknown(e.Message);
        }
    }

    private static RiskReport Unknown(string cause) => new(Risks: null, [$"not checked: {cause}"]);
}
