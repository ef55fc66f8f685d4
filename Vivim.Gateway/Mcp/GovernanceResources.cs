using System.Globalization;
using Google.Protobuf;
using ModelContextProtocol.Protocol;
using Vivim.Chain.Governance.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Mcp;

/// <summary>The chain's parameters and proposals as resources. They are public, and the same for every grant.</summary>
internal static class GovernanceResources
{
    public const string Overview = "vivim://governance";
    public const string Proposals = $"{Overview}/proposals";

    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    /// <returns>Null if the URI is not one of these resources.</returns>
    public static async Task<TextResourceContents?> Read(
        Func<GovernanceQueries> queries, string caller, string uri, CancellationToken cancellation)
    {
        IMessage? answer = uri switch
        {
            Overview => await queries().GetOverview(caller, cancellation),
            Proposals => await queries().ListProposals(caller, new V1.ListProposalsRequest(), cancellation),
            _ when ParseId(uri) is { } id => await queries().GetProposal(caller, id, cancellation),
            _ => null,
        };
        return answer is null
            ? null
            : new TextResourceContents { Uri = uri, MimeType = "application/json", Text = Formatter.Format(answer) };
    }

    private static ulong? ParseId(string uri) =>
        uri.StartsWith($"{Proposals}/", StringComparison.Ordinal)
        && ulong.TryParse(uri.AsSpan(Proposals.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? id
            : null;
}
