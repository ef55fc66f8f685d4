using Vivim.Gateway.Callers;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>Which kinds of caller each method and route lets in. It is written apart from the product's table.</summary>
internal sealed class ExpectedRights
{
    public const string Visitor = "visitor";
    public const string Grant = "grant";
    public const string Operator = "operator";

    public static readonly string[] Private = ["signing key", "device for messages"];
    public static readonly string[] Messages = [.. Private, "AI's device for messages"];

    /// <summary>Each has the permission <c>token</c> too, or it could not call at all.</summary>
    public static readonly string[] Scripts =
    [
        "device with Follow", "device with Invite", "device with Token", "device with Post", "device with React",
        "device with Friend", "device with Anchor", "device with Moderate",
    ];

    public static readonly string[] Human = [.. Private, .. Scripts];
    public static readonly string[] Person = [.. Messages, .. Scripts, "AI's device"];

    public static readonly string[] AnyKey =
    [
        .. Person, "unregistered key", "revoked key", "device without tokens", Operator,
        "admitted to View", "admitted to RestartWorkers", "admitted to OverseeAgents", "admitted to Moderate",
    ];

    public static readonly string[] Everybody = [.. AnyKey, Visitor, Grant];

    public ExpectedRights()
    {
        AddMethods();
        AddRoutes();
    }

    /// <summary>The callers of each call, by its name in <see cref="CallRights"/>.</summary>
    public Dictionary<string, string[]> Callers { get; } = [];

    private void AddMethods()
    {
        Allow(Everybody, """
            Chain: GetStatus GetGenesis Submit SubmitMany Simulate GetNonce GetTransaction CompleteId GetBlock
            Chain: StreamBlocks ListValidators SubscribeEvents ListHistory
            Governance: GetGovernance GetBalance ListProposals GetProposal UpdateParameter DistributeRewards
            Graph: GetEdge BatchGetEdges ListFollowers ListFollowing
            Identity: GetIdentity BatchGetIdentities ResolveDid ListKeyOperations GetDeviceProof CompleteDid GetAccount
            Identity: BatchGetAccounts
            Mining: WatchHeads ListHeaders
            Residents: GetOperatorTerms CheckMoveIn
            Social: ReadFacts
            Stake: ListCandidates GetStake Slash
            Trust: GetScore GetClaims ResolveDomain
            """);
        Allow(AnyKey, """
            Admissions: GetOwnAdmission
            """);
        Allow(Human, """
            WebPush: SetPushSubscription RemovePushSubscription
            """);
        Allow(Messages, """
            Messaging: GetMailbox WatchMailbox AnswerContact PublishKeyPackage ListKeyPackages AppendEntry AppendEntries AppendAndRead
            Messaging: RestoreEntries ReadEntries GetPublicCircle ListPublicCircles GetIceServers
            """);
        Allow(Person, """
            Residents: MoveIn GetOwnResidence
            """);
        Allow(Private, """
            Chat: GetChatConfig ListChatThreads ReadChatThread WatchChatThread SendChatMessage StopChatAnswer
            Chat: DeleteChatThread ApproveChatTool CloseChatTool Consult
            Grants: CreateGrant ListGrants RevokeGrant ListGrantDecisions GetGrantDecision ApproveGrantDecision
            Grants: DenyGrantDecision
            Sync: ExchangeState GetChanges ApplyChanges ResolveConflicts MergeCrdt Exchange
            """);
        Allow([.. Messages, "device with Post", Operator], """
            Content: RemovePin
            """);
        Allow([.. Messages, Operator], """
            Social: ExplainPost ListPreferences
            """);
        Allow([.. Person, Operator], """
            Content: Publish CreateUploadSession GetUploadSession UploadChunk UploadChunks CompleteUpload AbortUpload
            Content: CreateDownloadSession DownloadChunk DownloadChunks ProveLeaf VerifyDownload AddPin
            Social: FeedEvents ListNotifications MakeLinkCard
            WebPush: GetPushKey
            """);
        Allow([.. Private, "device with Moderate", Operator], """
            Moderation: ListOwnTakedowns
            """);
        Allow([.. Private, "device with Friend"], """
            Friends: GetFriendship SendFriendRequest CloseFriendRequest
            """);
        Allow([.. Private, "device with Moderate"], """
            Moderation: SubmitReport AppealTakedown
            """);
        Allow([.. Private, Operator], """
            Content: ListUploadSessions ListPins
            Ai: Remember Recall Forget
            Social: SetPreference
            """);
        Allow([Visitor, .. Person, Operator], """
            People: BatchGetProfiles SearchPeople ListFriends
            Social: ListPosts BatchGetPosts
            """);
        Allow([Operator, "admitted to Moderate"], """
            Moderation: AddTakedown LiftTakedown ListTakedowns ListQueue DismissReports RejectAppeal DecideProposal
            Moderation: ListClosedDecisions UndoDecision ReadEvidence
            """);
        Allow([Operator, "admitted to OverseeAgents"], """
            Agents: StopAllAgents ResumeAgents ApproveDecision DenyDecision OverrideDecision RateDecision
            """);
        Allow([Operator, "admitted to RestartWorkers"], """
            Workers: Restart
            """);
        Allow([Operator, "admitted to View"], """
            Agents: ListAgents GetAgent ListDecisions GetDecision ListIncidents GetIncident
            Cluster: Show Status Leader ListNodes ListRisks ShowStorage
            Keys: ListApiKeys GetCostReport
            Peers: ListPeers ShowPeer
            Supervision: Watch ActorHierarchy RegionStats
            Workers: List Show
            """);
        Allow([Operator], """
            Admissions: Admit ListAdmissions RevokeAdmission
            Agents: DefineAgent RemoveAgent StartAgent StopAgent ReadDecisionLog
            Agents: AssignTask GetAssignment AuditAgents ListLogSegments ReadLogSegment
            Ai: Ask ListModels ListProviders RunTool SubmitBatch GetBatch
            Ai: AddToolServer ListToolServers GetToolServer RemoveToolServer ApproveServerTool WithdrawServerTool
            Chat: SetChatBudget
            Cluster: Leave Down DownUnreachable ForgetNode
            Keys: CreateApiKey RotateApiKey RevokeApiKey SetLimits UnlockApiKey Reseal ListAiCalls SettleAiCall
            Keys: GetPrices AllocateApiKey OptimizeAllocations
            Logs: Tail
            Mining: KeepBranch AdoptBranch
            Moderation: PurgeTakedown
            Peers: ConnectPeer DisconnectPeer BanPeer UnbanPeer ExplainPeer CheckTransports
            Pool: ListSenders DropSender
            Reputation: GetReputation ListRings
            Residents: CreateInvitation ListInvitations RevokeInvitation ListResidents AddResident RemoveResident
            Residents: ListTotals
            Workers: Crash Scale Ping ListTasks SubmitTask ResolveTask
            """);
    }

    private void AddRoutes()
    {
        Add(
            Everybody,
            "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch",
            "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            "GET,HEAD /ipfs/{cid}", "GET,HEAD /v1/files/{cid}", "GET,HEAD /v1/media/{cid}", "OPTIONS /tus",
            "GET /", "GET,HEAD /robots.txt", "GET,HEAD /openapi.json", "GET,HEAD /profile/{did}/feed.atom",
            "GET /status", "GET /status.css", "GET /status.js", "GET /events/status",
            "GET /metrics", "GET /healthz", "ANY /readyz", "GET /servez",
            "GET /.well-known/oauth-protected-resource", "GET /.well-known/oauth-protected-resource/mcp",
            "GET /.well-known/oauth-authorization-server", "POST /oauth/register", "GET /oauth/authorize",
            "POST /oauth/describe", "POST /oauth/approve", "POST /oauth/deny", "POST /oauth/token", "POST /oauth/revoke");
        Add(Everybody, [.. WebRoutes.Views.Select(route => $"GET,HEAD {route}")]);
        Add(Everybody, [.. WebRoutes.Files.Select(route => $"GET {route}")]);
        Add([.. Person, Operator], "POST /tus", "PATCH,HEAD,DELETE,POST /tus/{id}");
        Add([Grant], "ANY /mcp");

        // These take only a virtual key.
        Add([], "POST /v1/chat/completions", "POST /v1/responses", "POST /v1/embeddings", "GET /v1/models", "GET /v1/models/{**id}");
    }

    /// <param name="methods">Lines of a service, a colon and some of its methods.</param>
    private void Allow(string[] callers, string methods)
    {
        foreach (var line in methods.Split('\n').Select(line => line.Split(": ")))
        {
            Add(callers, [.. line[1].Split(' ').Select(method => $"/vivim.v1.{line[0]}/{method}")]);
        }
    }

    private void Add(string[] callers, params string[] names)
    {
        foreach (var name in names) Callers.Add(name, callers);
    }
}
