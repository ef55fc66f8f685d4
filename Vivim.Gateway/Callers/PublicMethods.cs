using System.Collections.Frozen;
using Grpc.AspNetCore.Server;

namespace Vivim.Gateway.Callers;

/// <summary>What anybody may call. Every other method and page needs a token, also one that nobody has thought of here.</summary>
internal static class PublicMethods
{
    /// <summary>A gRPC method stands for its JSON routes too.</summary>
    public static readonly FrozenSet<string> All =
    [
        "/vivim.v1.Chain/GetStatus",
        "/vivim.v1.Chain/GetGenesis",
        "/vivim.v1.Chain/Submit",
        "/vivim.v1.Chain/SubmitMany",
        "/vivim.v1.Chain/Simulate",
        "/vivim.v1.Chain/GetNonce",
        "/vivim.v1.Chain/GetTransaction",
        "/vivim.v1.Chain/CompleteId",
        "/vivim.v1.Chain/GetBlock",
        "/vivim.v1.Chain/StreamBlocks",
        "/vivim.v1.Chain/ListValidators",
        "/vivim.v1.Chain/SubscribeEvents",
        "/vivim.v1.Chain/ListHistory",
        "/vivim.v1.Mining/WatchHeads",
        "/vivim.v1.Mining/ListHeaders",
        "/vivim.v1.Identity/GetIdentity",
        "/vivim.v1.Identity/BatchGetIdentities",
        "/vivim.v1.Identity/ResolveDid",
        "/vivim.v1.Identity/ListKeyOperations",
        "/vivim.v1.Identity/GetDeviceProof",
        "/vivim.v1.Identity/CompleteDid",
        "/vivim.v1.Identity/GetAccount",
        "/vivim.v1.Identity/BatchGetAccounts",
        "/vivim.v1.Graph/GetEdge",
        "/vivim.v1.Graph/BatchGetEdges",
        "/vivim.v1.Graph/ListFollowers",
        "/vivim.v1.Graph/ListFollowing",
        "/vivim.v1.Governance/GetGovernance",
        "/vivim.v1.Governance/GetBalance",
        "/vivim.v1.Governance/ListProposals",
        "/vivim.v1.Governance/GetProposal",
        "/vivim.v1.Governance/UpdateParameter",
        "/vivim.v1.Governance/DistributeRewards",
        "/vivim.v1.Stake/ListCandidates",
        "/vivim.v1.Stake/GetStake",
        "/vivim.v1.Stake/Slash",
        "/vivim.v1.Trust/GetScore",
        "/vivim.v1.Trust/GetClaims",
        "/vivim.v1.Trust/ResolveDomain",
        "/vivim.v1.Residents/GetOperatorTerms",
        "/vivim.v1.Residents/CheckMoveIn",
        "/vivim.v1.Social/ReadFacts",
        "/vivim.v1.Social/ListPosts",
        "/vivim.v1.Social/BatchGetPosts",
        "/vivim.v1.People/BatchGetProfiles",
        "/vivim.v1.People/SearchPeople",
        "/vivim.v1.People/ListFriends",
        "/grpc.health.v1.Health/Check",
        "/grpc.health.v1.Health/Watch",
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
        "GET,HEAD /ipfs/{cid}",
        "GET,HEAD /v1/files/{cid}",
        "GET,HEAD /v1/media/{cid}",
        "OPTIONS /tus",
        // These need a virtual key instead of a token, which OpenAiRoutes checks before it reads the request.
        "POST /v1/chat/completions",
        "POST /v1/responses",
        "POST /v1/embeddings",
        "GET /v1/models",
        "GET /v1/models/{**id}",
        // This needs a grant's token, which McpEndpoint checks before it reads the request.
        "ANY /mcp",
        // OAuth for MCP. What needs a secret checks it itself.
        "GET /.well-known/oauth-protected-resource",
        "GET /.well-known/oauth-protected-resource/mcp",
        "GET /.well-known/oauth-authorization-server",
        "POST /oauth/register",
        "GET /oauth/authorize",
        "POST /oauth/describe",
        "POST /oauth/approve",
        "POST /oauth/deny",
        "POST /oauth/token",
        "GET /",
        .. WebRoutes.Views.Select(route => $"GET,HEAD {route}"),
        .. WebRoutes.Files.Select(route => $"GET {route}"),
        $"GET,HEAD {WebRoutes.Feed}",
        "GET,HEAD /robots.txt",
        "GET /status",
        "GET /status.css",
        "GET /status.js",
        "GET /events/status",
        "GET /metrics",
        "GET /healthz",
        "ANY /readyz",
        "GET /servez",
    ];

    /// <summary>An endpoint as the list spells it; null for the framework's answer to a method that does not exist.</summary>
    public static string? NameOf(Endpoint? endpoint)
    {
        if (endpoint is null or { DisplayName: "405 HTTP Method Not Supported" }) return null;
        if (endpoint is not RouteEndpoint { RoutePattern: var route }) return $"{endpoint}";
        if (route.RawText?.EndsWith("/{unimplementedMethod:grpcunimplemented}", StringComparison.Ordinal) == true) return null;
        if (endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is { } grpc) return grpc.Method.FullName;
        return $"{string.Join(',', endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["ANY"])} {route.RawText}";
    }
}
