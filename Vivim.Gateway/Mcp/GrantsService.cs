using Grpc.Core;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Vivim.Actors.Parts;
using Vivim.Agents.Grants;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Mcp;

/// <summary>vivim.v1.Grants. Its .proto file describes each call.</summary>
[SameOrigin]
internal sealed class GrantsService(Offered<GrantControl> control, Offered<GrantReview> review, IServer server)
    : V1.Grants.GrantsBase
{
    public override async Task<V1.CreateGrantResponse> CreateGrant(
        V1.CreateGrantRequest request, ServerCallContext context)
    {
        var created = await control.Value.Create(
            request, context.Person(), context.Caller().Origin, context.CancellationToken);
        if (created.Url.Length == 0) created.Url = GuessUrl(context.GetHttpContext().Request);
        return created;
    }

    public override Task<V1.ListGrantsResponse> ListGrants(V1.ListGrantsRequest request, ServerCallContext context) =>
        control.Value.List(context.Person(), context.Caller().Origin, context.CancellationToken);

    public override Task<V1.Grant> RevokeGrant(V1.RevokeGrantRequest request, ServerCallContext context) =>
        control.Value.Revoke(request.Id, context.Person(), context.Caller().Origin, context.CancellationToken);

    public override async Task<V1.ListGrantDecisionsResponse> ListGrantDecisions(
        V1.ListGrantDecisionsRequest request, ServerCallContext context)
    {
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await review.Value.List(request, context.Person(), context.CancellationToken);
    }

    public override Task<V1.GrantDecision> GetGrantDecision(
        V1.GetGrantDecisionRequest request, ServerCallContext context) =>
        review.Value.Get(request.Id, context.Person(), context.CancellationToken);

    public override Task<V1.GrantDecision> ApproveGrantDecision(
        V1.ApproveGrantDecisionRequest request, ServerCallContext context) =>
        review.Value.Approve(request, context.Person(), context.Caller().Device, context.CancellationToken);

    public override Task<V1.GrantDecision> DenyGrantDecision(
        V1.DenyGrantDecisionRequest request, ServerCallContext context) =>
        review.Value.Deny(request.Id, context.Person());

    /// <summary>The host that the caller has reached, with the HTTP port, which is bound first.</summary>
    private string GuessUrl(HttpRequest request)
    {
        var bound = new Uri(server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.First());
        return $"http://{request.Host.Host}:{bound.Port}{McpEndpoint.Path}";
    }
}
