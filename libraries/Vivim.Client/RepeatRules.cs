using Grpc.Core;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>Which calls may go to another node when their outcome is unknown. An unlisted method may not.</summary>
internal static class RepeatRules
{
    private static readonly string[] ReadPrefixes = ["Get", "BatchGet", "List", "Read", "Show", "Explain", "Search"];

    /// <summary>The other reads, and the writes that have the same effect and answer a second time.</summary>
    internal static readonly HashSet<string> Idempotent = new(StringComparer.Ordinal)
    {
        "ActorHierarchy", "AuditAgents", "CheckMoveIn", "CompleteDid", "CompleteId", "ExchangeState", "Leader", "MakeLinkCard",
        "Ping", "ProveLeaf", "Recall", "RegionStats", "ResolveConflicts", "ResolveDid", "ResolveDomain", "Simulate", "Status",

        "AddPin", "AddResident", "AddTakedown", "AddToolServer", "Admit", "AnswerContact", "AppendAndRead", "AppendEntries",
        "AppendEntry", "ApplyChanges", "CompleteUpload", "DefineAgent",
        "Exchange", "MergeCrdt", "MoveIn", "Publish", "PublishKeyPackage", "RestoreEntries", "RevokeGrant", "SetChatBudget",
        "SetLimits", "SetPreference", "StopAgent", "StopAllAgents", "StopChatAnswer", "Submit", "SubmitReport",
        "SubmitTask",

        // A session that nobody uses expires.
        "CreateDownloadSession", "CreateUploadSession",
    };

    /// <summary>These change the called node, or act on its view of the cluster.</summary>
    internal static readonly HashSet<string> NodeBound = new(StringComparer.Ordinal)
    {
        "AdoptBranch", "BanPeer", "ConnectPeer", "DisconnectPeer", "DownUnreachable", "KeepBranch", "UnbanPeer",
    };

    public static bool NeedsOneNode(IMethod method) => NodeBound.Contains(method.Name);

    public static bool IsRepeatable(IMethod method, object request) =>
        HasIdempotencyKey(request)
        || Idempotent.Contains(method.Name)
        || ReadPrefixes.Any(prefix => method.Name.StartsWith(prefix, StringComparison.Ordinal));

    private static bool HasIdempotencyKey(object request) => request
        is V1.AskRequest { Id.Length: > 0 }
        or V1.AssignTaskRequest { Id.Length: > 0 }
        or V1.RunToolRequest { Id.Length: > 0 }
        or V1.SendChatMessageRequest { Id.Length: > 0 };
}
