using System.Collections.Frozen;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Authorization;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;
using static Vivim.Gateway.Callers.CallRight;

namespace Vivim.Gateway.Callers;

/// <summary>
/// Who may make each call. <see cref="CallerGate"/> enforces this table, so a service checks only whose data a request names.
/// </summary>
/// <remarks>
/// A call by which a person stores something here or uses a model needs residence. Reading and removing do not, so that a
/// removed person can leave with their data. Sync and MCP ask for residence themselves, as only some of their requests store.
/// </remarks>
internal static class CallRights
{
    /// <summary>A gRPC method stands for its JSON routes too.</summary>
    private static readonly Dictionary<string, CallRight> Methods = new()
    {
        ["/vivim.v1.Admissions/Admit"] = Operator,
        ["/vivim.v1.Admissions/ListAdmissions"] = Operator,
        ["/vivim.v1.Admissions/RevokeAdmission"] = Operator,
        ["/vivim.v1.Admissions/GetOwnAdmission"] = AnyKey,

        ["/vivim.v1.Agents/ListAgents"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/GetAgent"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/DefineAgent"] = Operator,
        ["/vivim.v1.Agents/RemoveAgent"] = Operator,
        ["/vivim.v1.Agents/StartAgent"] = Operator,
        ["/vivim.v1.Agents/StopAgent"] = Operator,
        ["/vivim.v1.Agents/StopAllAgents"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/ResumeAgents"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/ListDecisions"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/GetDecision"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/ApproveDecision"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/DenyDecision"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/OverrideDecision"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/RateDecision"] = Admitted(OperatorRight.OverseeAgents),
        ["/vivim.v1.Agents/ReadDecisionLog"] = Operator,
        ["/vivim.v1.Agents/ListIncidents"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/GetIncident"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Agents/AssignTask"] = Operator,
        ["/vivim.v1.Agents/GetAssignment"] = Operator,
        ["/vivim.v1.Agents/AuditAgents"] = Operator,
        ["/vivim.v1.Agents/ListLogSegments"] = Operator,
        ["/vivim.v1.Agents/ReadLogSegment"] = Operator,

        ["/vivim.v1.Ai/Ask"] = Operator,
        ["/vivim.v1.Ai/ListModels"] = Operator,
        ["/vivim.v1.Ai/ListProviders"] = Operator,
        ["/vivim.v1.Ai/RunTool"] = Operator,
        ["/vivim.v1.Ai/AddToolServer"] = Operator,
        ["/vivim.v1.Ai/ListToolServers"] = Operator,
        ["/vivim.v1.Ai/GetToolServer"] = Operator,
        ["/vivim.v1.Ai/RemoveToolServer"] = Operator,
        ["/vivim.v1.Ai/ApproveServerTool"] = Operator,
        ["/vivim.v1.Ai/WithdrawServerTool"] = Operator,
        ["/vivim.v1.Ai/Remember"] = Private.OrOperator().AsResident(),
        ["/vivim.v1.Ai/Recall"] = Private.OrOperator(),
        ["/vivim.v1.Ai/Forget"] = Private.OrOperator(),
        ["/vivim.v1.Ai/SubmitBatch"] = Operator,
        ["/vivim.v1.Ai/GetBatch"] = Operator,

        ["/vivim.v1.Chain/GetStatus"] = Anybody,
        ["/vivim.v1.Chain/GetGenesis"] = Anybody,
        ["/vivim.v1.Chain/Submit"] = Anybody,
        ["/vivim.v1.Chain/SubmitMany"] = Anybody,
        ["/vivim.v1.Chain/Simulate"] = Anybody,
        ["/vivim.v1.Chain/GetNonce"] = Anybody,
        ["/vivim.v1.Chain/GetTransaction"] = Anybody,
        ["/vivim.v1.Chain/CompleteId"] = Anybody,
        ["/vivim.v1.Chain/GetBlock"] = Anybody,
        ["/vivim.v1.Chain/StreamBlocks"] = Anybody,
        ["/vivim.v1.Chain/ListValidators"] = Anybody,
        ["/vivim.v1.Chain/SubscribeEvents"] = Anybody,
        ["/vivim.v1.Chain/ListHistory"] = Anybody,

        ["/vivim.v1.Chat/GetChatConfig"] = Private,
        ["/vivim.v1.Chat/ListChatThreads"] = Private,
        ["/vivim.v1.Chat/ReadChatThread"] = Private,
        ["/vivim.v1.Chat/WatchChatThread"] = Private,
        ["/vivim.v1.Chat/SendChatMessage"] = Private.AsResident(),
        ["/vivim.v1.Chat/StopChatAnswer"] = Private,
        ["/vivim.v1.Chat/DeleteChatThread"] = Private,
        ["/vivim.v1.Chat/ApproveChatTool"] = Private.AsResident(),
        ["/vivim.v1.Chat/CloseChatTool"] = Private.AsResident(),
        ["/vivim.v1.Chat/Consult"] = Private.AsResident(),
        ["/vivim.v1.Chat/SetChatBudget"] = Operator,

        ["/vivim.v1.Cluster/Show"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/Status"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/Leader"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/Leave"] = Operator,
        ["/vivim.v1.Cluster/Down"] = Operator,
        ["/vivim.v1.Cluster/DownUnreachable"] = Operator,
        ["/vivim.v1.Cluster/ListNodes"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/ListRisks"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/ShowStorage"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Cluster/ForgetNode"] = Operator,

        ["/vivim.v1.Content/Publish"] = Person.OrOperator().AsResident(),
        ["/vivim.v1.Content/CreateUploadSession"] = Person.OrOperator().AsResident(),
        ["/vivim.v1.Content/GetUploadSession"] = Person.OrOperator(),
        ["/vivim.v1.Content/ListUploadSessions"] = Private.OrOperator(),
        ["/vivim.v1.Content/UploadChunk"] = Person.OrOperator(),
        ["/vivim.v1.Content/UploadChunks"] = Person.OrOperator(),
        ["/vivim.v1.Content/CompleteUpload"] = Person.OrOperator().AsResident(),
        ["/vivim.v1.Content/AbortUpload"] = Person.OrOperator(),
        ["/vivim.v1.Content/CreateDownloadSession"] = Person.OrOperator(),
        ["/vivim.v1.Content/DownloadChunk"] = Person.OrOperator(),
        ["/vivim.v1.Content/DownloadChunks"] = Person.OrOperator(),
        ["/vivim.v1.Content/ProveLeaf"] = Person.OrOperator(),
        ["/vivim.v1.Content/VerifyDownload"] = Person.OrOperator(),
        ["/vivim.v1.Content/AddPin"] = Person.OrOperator().AsResident(),
        ["/vivim.v1.Content/RemovePin"] = Messages.OrDeviceWith(Permission.Post).OrOperator(),
        // Whoever knows a CID can read the file.
        ["/vivim.v1.Content/ListPins"] = Private.OrOperator(),

        ["/vivim.v1.Friends/GetFriendship"] = FriendRequests,
        ["/vivim.v1.Friends/SendFriendRequest"] = FriendRequests.AsResident(),
        ["/vivim.v1.Friends/CloseFriendRequest"] = FriendRequests,

        ["/vivim.v1.Governance/GetGovernance"] = Anybody,
        ["/vivim.v1.Governance/GetBalance"] = Anybody,
        ["/vivim.v1.Governance/ListProposals"] = Anybody,
        ["/vivim.v1.Governance/GetProposal"] = Anybody,
        ["/vivim.v1.Governance/UpdateParameter"] = Anybody,
        ["/vivim.v1.Governance/DistributeRewards"] = Anybody,

        ["/vivim.v1.Grants/CreateGrant"] = Private.AsResident(),
        ["/vivim.v1.Grants/ListGrants"] = Private,
        ["/vivim.v1.Grants/RevokeGrant"] = Private,
        ["/vivim.v1.Grants/ListGrantDecisions"] = Private,
        ["/vivim.v1.Grants/GetGrantDecision"] = Private,
        ["/vivim.v1.Grants/ApproveGrantDecision"] = Private.AsResident(),
        ["/vivim.v1.Grants/DenyGrantDecision"] = Private,

        ["/vivim.v1.Graph/GetEdge"] = Anybody,
        ["/vivim.v1.Graph/BatchGetEdges"] = Anybody,
        ["/vivim.v1.Graph/ListFollowers"] = Anybody,
        ["/vivim.v1.Graph/ListFollowing"] = Anybody,

        ["/vivim.v1.Identity/GetIdentity"] = Anybody,
        ["/vivim.v1.Identity/BatchGetIdentities"] = Anybody,
        ["/vivim.v1.Identity/ResolveDid"] = Anybody,
        ["/vivim.v1.Identity/ListKeyOperations"] = Anybody,
        ["/vivim.v1.Identity/GetDeviceProof"] = Anybody,
        ["/vivim.v1.Identity/CompleteDid"] = Anybody,
        ["/vivim.v1.Identity/GetAccount"] = Anybody,
        ["/vivim.v1.Identity/BatchGetAccounts"] = Anybody,

        ["/vivim.v1.Keys/CreateApiKey"] = Operator,
        ["/vivim.v1.Keys/ListApiKeys"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Keys/RotateApiKey"] = Operator,
        ["/vivim.v1.Keys/RevokeApiKey"] = Operator,
        ["/vivim.v1.Keys/SetLimits"] = Operator,
        ["/vivim.v1.Keys/UnlockApiKey"] = Operator,
        ["/vivim.v1.Keys/Reseal"] = Operator,
        ["/vivim.v1.Keys/GetCostReport"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Keys/ListAiCalls"] = Operator,
        ["/vivim.v1.Keys/SettleAiCall"] = Operator,
        ["/vivim.v1.Keys/GetPrices"] = Operator,
        ["/vivim.v1.Keys/AllocateApiKey"] = Operator,
        ["/vivim.v1.Keys/OptimizeAllocations"] = Operator,

        ["/vivim.v1.Logs/Tail"] = Operator,

        ["/vivim.v1.Messaging/GetMailbox"] = Messages,
        ["/vivim.v1.Messaging/WatchMailbox"] = Messages,
        ["/vivim.v1.Messaging/AnswerContact"] = Messages.AsResident(),
        // A new device publishes before it reads, and a removed person may need one for their export.
        ["/vivim.v1.Messaging/PublishKeyPackage"] = Messages with { Residence = ResidenceNeed.PresentOrFormer },
        ["/vivim.v1.Messaging/ListKeyPackages"] = Messages,
        ["/vivim.v1.Messaging/AppendEntry"] = Messages.AsResident(),
        ["/vivim.v1.Messaging/AppendAndRead"] = Messages.AsResident(),
        ["/vivim.v1.Messaging/AppendEntries"] = Messages.AsResident(),
        ["/vivim.v1.Messaging/RestoreEntries"] = Messages,
        ["/vivim.v1.Messaging/ReadEntries"] = Messages,
        ["/vivim.v1.Messaging/GetPublicCircle"] = Messages,
        ["/vivim.v1.Messaging/ListPublicCircles"] = Messages,
        ["/vivim.v1.Messaging/GetIceServers"] = Messages.AsResident(),

        ["/vivim.v1.Mining/WatchHeads"] = Anybody,
        ["/vivim.v1.Mining/ListHeaders"] = Anybody,
        ["/vivim.v1.Mining/KeepBranch"] = Operator,
        ["/vivim.v1.Mining/AdoptBranch"] = Operator,

        ["/vivim.v1.Moderation/SubmitReport"] = Private.OrDeviceWith(Permission.Moderate).AsResident(),
        ["/vivim.v1.Moderation/ListOwnTakedowns"] = Private.OrDeviceWith(Permission.Moderate).OrOperator(),
        ["/vivim.v1.Moderation/AppealTakedown"] = Private.OrDeviceWith(Permission.Moderate),
        ["/vivim.v1.Moderation/AddTakedown"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/LiftTakedown"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/PurgeTakedown"] = Operator,
        ["/vivim.v1.Moderation/ListTakedowns"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/ListQueue"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/DismissReports"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/RejectAppeal"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/DecideProposal"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/ListClosedDecisions"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/UndoDecision"] = Admitted(OperatorRight.Moderate),
        ["/vivim.v1.Moderation/ReadEvidence"] = Admitted(OperatorRight.Moderate),

        ["/vivim.v1.Peers/ListPeers"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Peers/ShowPeer"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Peers/ConnectPeer"] = Operator,
        ["/vivim.v1.Peers/DisconnectPeer"] = Operator,
        ["/vivim.v1.Peers/BanPeer"] = Operator,
        ["/vivim.v1.Peers/UnbanPeer"] = Operator,
        ["/vivim.v1.Peers/ExplainPeer"] = Operator,
        ["/vivim.v1.Peers/CheckTransports"] = Operator,

        ["/vivim.v1.People/BatchGetProfiles"] = Reader,
        ["/vivim.v1.People/SearchPeople"] = Reader,
        ["/vivim.v1.People/ListFriends"] = Reader,

        ["/vivim.v1.Pool/ListSenders"] = Operator,
        ["/vivim.v1.Pool/DropSender"] = Operator,

        ["/vivim.v1.Reputation/GetReputation"] = Operator,
        ["/vivim.v1.Reputation/ListRings"] = Operator,

        ["/vivim.v1.Residents/GetOperatorTerms"] = Anybody,
        ["/vivim.v1.Residents/CheckMoveIn"] = Anybody,
        ["/vivim.v1.Residents/MoveIn"] = Person,
        ["/vivim.v1.Residents/GetOwnResidence"] = Person,
        ["/vivim.v1.Residents/CreateInvitation"] = Operator,
        ["/vivim.v1.Residents/ListInvitations"] = Operator,
        ["/vivim.v1.Residents/RevokeInvitation"] = Operator,
        ["/vivim.v1.Residents/ListResidents"] = Operator,
        ["/vivim.v1.Residents/AddResident"] = Operator,
        ["/vivim.v1.Residents/RemoveResident"] = Operator,
        ["/vivim.v1.Residents/ListTotals"] = Operator,

        ["/vivim.v1.Social/ListPosts"] = Reader,
        ["/vivim.v1.Social/BatchGetPosts"] = Reader,
        ["/vivim.v1.Social/FeedEvents"] = Person.OrOperator(),
        // An explanation names the reader's mutes and blocks.
        ["/vivim.v1.Social/ExplainPost"] = Messages.OrOperator(),
        ["/vivim.v1.Social/MakeLinkCard"] = Person.OrOperator().AsResident(),
        ["/vivim.v1.Social/ListNotifications"] = Person.OrOperator(),
        ["/vivim.v1.Social/ListPreferences"] = Messages.OrOperator(),
        ["/vivim.v1.Social/SetPreference"] = Private.OrOperator().AsResident(),
        ["/vivim.v1.Social/ReadFacts"] = Anybody,

        ["/vivim.v1.Stake/ListCandidates"] = Anybody,
        ["/vivim.v1.Stake/GetStake"] = Anybody,
        ["/vivim.v1.Stake/Slash"] = Anybody,

        ["/vivim.v1.Supervision/Watch"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Supervision/ActorHierarchy"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Supervision/RegionStats"] = Admitted(OperatorRight.View),

        ["/vivim.v1.Sync/ExchangeState"] = Private,
        ["/vivim.v1.Sync/GetChanges"] = Private,
        ["/vivim.v1.Sync/ApplyChanges"] = Private,
        ["/vivim.v1.Sync/ResolveConflicts"] = Private,
        ["/vivim.v1.Sync/MergeCrdt"] = Private,
        ["/vivim.v1.Sync/Exchange"] = Private,

        ["/vivim.v1.Trust/GetScore"] = Anybody,
        ["/vivim.v1.Trust/GetClaims"] = Anybody,
        ["/vivim.v1.Trust/ResolveDomain"] = Anybody,

        ["/vivim.v1.WebPush/GetPushKey"] = Person.OrOperator(),
        ["/vivim.v1.WebPush/SetPushSubscription"] = Person.ExceptAgents().AsResident(),
        ["/vivim.v1.WebPush/RemovePushSubscription"] = Person.ExceptAgents(),

        ["/vivim.v1.Workers/List"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Workers/Show"] = Admitted(OperatorRight.View),
        ["/vivim.v1.Workers/Restart"] = Admitted(OperatorRight.RestartWorkers),
        ["/vivim.v1.Workers/Crash"] = Operator,
        ["/vivim.v1.Workers/Scale"] = Operator,
        ["/vivim.v1.Workers/Ping"] = Operator,
        ["/vivim.v1.Workers/ListTasks"] = Operator,
        ["/vivim.v1.Workers/SubmitTask"] = Operator,
        ["/vivim.v1.Workers/ResolveTask"] = Operator,

        ["/grpc.health.v1.Health/Check"] = Anybody,
        ["/grpc.health.v1.Health/Watch"] = Anybody,
        ["/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"] = Anybody,
        ["/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"] = Anybody,
    };

    private static readonly Dictionary<string, CallRight> Routes = new()
    {
        ["GET,HEAD /ipfs/{cid}"] = Anybody,
        ["GET,HEAD /v1/files/{cid}"] = Anybody,
        ["GET,HEAD /v1/media/{cid}"] = Anybody,
        ["OPTIONS /tus"] = Anybody,
        ["POST /tus"] = Person.OrOperator().AsResident(),
        ["PATCH,HEAD,DELETE,POST /tus/{id}"] = Person.OrOperator(),

        // A virtual key, which OpenAiRoutes checks.
        ["POST /v1/chat/completions"] = OwnCredential,
        ["POST /v1/responses"] = OwnCredential,
        ["POST /v1/embeddings"] = OwnCredential,
        ["GET /v1/models"] = OwnCredential,
        ["GET /v1/models/{**id}"] = OwnCredential,

        // A grant's token, which McpEndpoint checks. The grant names its tools.
        ["ANY /mcp"] = OwnCredential,

        // OAuth's steps check their codes, tokens and verifiers.
        ["GET /.well-known/oauth-protected-resource"] = OwnCredential,
        ["GET /.well-known/oauth-protected-resource/mcp"] = OwnCredential,
        ["GET /.well-known/oauth-authorization-server"] = OwnCredential,
        ["POST /oauth/register"] = OwnCredential,
        ["GET /oauth/authorize"] = OwnCredential,
        ["POST /oauth/describe"] = OwnCredential,
        ["POST /oauth/approve"] = OwnCredential,
        ["POST /oauth/deny"] = OwnCredential,
        ["POST /oauth/token"] = OwnCredential,
        ["POST /oauth/revoke"] = OwnCredential,

        ["GET /"] = Anybody,
        [$"GET,HEAD {WebRoutes.Feed}"] = Anybody,
        ["GET,HEAD /robots.txt"] = Anybody,
        ["GET,HEAD /openapi.json"] = Anybody,
        ["GET /status"] = Anybody,
        ["GET /status.css"] = Anybody,
        ["GET /status.js"] = Anybody,
        ["GET /events/status"] = Anybody,
        ["GET /metrics"] = Anybody,
        ["GET /healthz"] = Anybody,
        ["ANY /readyz"] = Anybody,
        ["GET /servez"] = Anybody,
    };

    /// <summary>The right of each call, by its <see cref="NameOf">name</see>.</summary>
    public static FrozenDictionary<string, CallRight> All { get; } = WebRoutes.Views.Select(route => $"GET,HEAD {route}")
        .Concat(WebRoutes.Files.Select(route => $"GET {route}"))
        .Select(page => KeyValuePair.Create(page, Anybody))
        .Concat(Methods)
        .Concat(Routes)
        .ToFrozenDictionary();

    /// <summary>A call that nobody has thought of here is for operators.</summary>
    public static CallRight Of(string name) => All.GetValueOrDefault(name, Operator);

    /// <summary>The right of an endpoint that has a name. An extension opens a route with <c>AllowAnonymous</c>.</summary>
    public static CallRight Of(Endpoint endpoint, string name) =>
        name.Contains(" /extensions/", StringComparison.Ordinal) && endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null
            ? Anybody
            : Of(name);

    /// <summary>An endpoint as the table spells it; null for the framework's answer to a method that does not exist.</summary>
    public static string? NameOf(Endpoint? endpoint)
    {
        if (endpoint is null or { DisplayName: "405 HTTP Method Not Supported" }) return null;
        if (endpoint is not RouteEndpoint { RoutePattern: var route }) return $"{endpoint}";
        if (route.RawText?.EndsWith("/{unimplementedMethod:grpcunimplemented}", StringComparison.Ordinal) == true) return null;
        if (endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is { } grpc) return grpc.Method.FullName;
        return $"{string.Join(',', endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["ANY"])} {route.RawText}";
    }
}
