using System.Text.Json;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// The remedies for links and deliveries. Each acts only while its problem exists, so a late approval or a
/// second run does no harm.
/// </summary>
internal sealed class RemedyTools(ClusterAccess cluster)
{
    private static readonly JsonElement LinkSchema = JsonElement.Parse("""
        {
          "type": "object",
          "properties": { "node": { "type": "string", "maxLength": 128 }, "peer": { "type": "string", "maxLength": 128 } },
          "required": ["node", "peer"],
          "additionalProperties": false
        }
        """);

    private static readonly JsonElement DeliverySchema = JsonElement.Parse("""
        {
          "type": "object",
          "properties": { "node": { "type": "string", "maxLength": 128 }, "operator": { "type": "string", "maxLength": 256 } },
          "required": ["node", "operator"],
          "additionalProperties": false
        }
        """);

    public IEnumerable<Tool> Create() =>
    [
        CreateLinkTool(Remedy.ReconnectPeer, "Has a node dial a wanted peer now.") with { Verify = VerifyLink },
        CreateLinkTool(Remedy.LiftBan, "Lifts a node's automatic ban of a wanted peer, and dials the peer.") with
        {
            Effect = V1.ToolEffect.Reversible,
            Opposite = NodeEndpoint.RestoreBan,
            Verify = VerifyLink,
            Undo = (arguments, result) =>
                result.GetProperty("changed").GetBoolean() ? Proposal.CreateCall(NodeEndpoint.RestoreBan, arguments) : null,
        },
        CreateLinkTool(NodeEndpoint.RestoreBan, "Has a node ban a peer for as long as an automatic ban lasts."),
        new Tool(
            Remedy.RetryDelivery,
            "Has a node search for another operator now, and push the overdue messages.",
            DeliverySchema,
            (arguments, _, cancellation) => ChangeLink(Remedy.RetryDelivery, arguments, cancellation))
        {
            Effect = V1.ToolEffect.Compensable,
            IsIdempotent = true,
            DependsOnOthers = true,
            Timeout = TimeSpan.FromSeconds(20),
            Verify = (arguments, _, cancellation) => Check(NodeEndpoint.CheckDelivery, arguments, cancellation),
        },
    ];

    private Tool CreateLinkTool(string name, string description) =>
        new(name, description, LinkSchema, (arguments, _, cancellation) => ChangeLink(name, arguments, cancellation))
        {
            Effect = V1.ToolEffect.Compensable,
            IsIdempotent = true,
            DependsOnOthers = true,
        };

    private async Task<string> ChangeLink(string type, JsonElement arguments, CancellationToken cancellation)
    {
        var answer = await AskAboutLink(type, arguments, cancellation);
        if (answer.Problem is { } problem) throw new NothingDoneException(problem);
        return JsonSerializer.Serialize(new { changed = answer.Changed });
    }

    private Task<string?> VerifyLink(JsonElement arguments, JsonElement result, CancellationToken cancellation) =>
        Check(NodeEndpoint.CheckLink, arguments, cancellation);

    private async Task<string?> Check(string type, JsonElement arguments, CancellationToken cancellation)
    {
        try
        {
            return (await AskAboutLink(type, arguments, cancellation)).Problem;
        }
        catch (WorkerRequestException e)
        {
            return e.Message;
        }
    }

    private Task<LinkAnswer> AskAboutLink(string type, JsonElement arguments, CancellationToken cancellation)
    {
        var other = GetText(arguments, type is Remedy.RetryDelivery or NodeEndpoint.CheckDelivery ? "operator" : "peer");
        return cluster.AskAboutLink(GetText(arguments, "node"), type, other, cancellation);
    }

    private static string GetText(JsonElement arguments, string name) => arguments.GetProperty(name).GetString()!;
}
