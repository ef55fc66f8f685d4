using System.Collections.Frozen;
using Vivim.Actors.Parts;
using Vivim.Protocol.V1;
using Vivim.Residents;

namespace Vivim.Gateway.Callers;

/// <summary>
/// The methods by which a person stores something here or uses a model. Reading and unpinning are not among them, so that
/// a removed person can leave with their data. Sync and MCP check for themselves.
/// </summary>
internal static class ResidentMethods
{
    private const string PublishKeyPackage = "/vivim.v1.Messaging/PublishKeyPackage";

    public static readonly FrozenSet<string> All =
    [
        "/vivim.v1.Content/CreateUploadSession",
        "/vivim.v1.Content/CompleteUpload",
        "/vivim.v1.Content/AddPin",
        "POST /tus",
        "/vivim.v1.Social/SetPreference",
        PublishKeyPackage,
        "/vivim.v1.Messaging/AnswerContact",
        "/vivim.v1.Messaging/AppendEntries",
        "/vivim.v1.Messaging/AppendEntry",
        "/vivim.v1.Messaging/GetIceServers",
        "/vivim.v1.Ai/Remember",
        "/vivim.v1.Chat/SendChatMessage",
        "/vivim.v1.Chat/ApproveChatTool",
        "/vivim.v1.Chat/CloseChatTool",
        "/vivim.v1.Chat/Consult",
        "/vivim.v1.Grants/CreateGrant",
        "/vivim.v1.Grants/ApproveGrantDecision",
        "/vivim.v1.WebPush/SetPushSubscription",
    ];

    /// <summary>Refuses a person who calls one of these methods and may not live here.</summary>
    public static async ValueTask Require(Offers offers, string method, Caller caller, CancellationToken cancellation)
    {
        if (caller is not { Kind: CallerKind.Person, Did: { } person } || !All.Contains(method)) return;
        var registry = offers.Require<ResidentRegistry>();

        // A new device publishes before it reads, and a removed person may need one for their export.
        if (method == PublishKeyPackage && await registry.Read(person, cancellation) is { State: ResidenceState.Removed })
            return;
        await registry.Require(person, cancellation);
    }
}
