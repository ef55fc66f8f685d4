using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Rpc;

/// <summary>Implements the gRPC service vivim.v1.Graph. Vivim.Protocol/protos/vivim/v1/graph.proto documents each call.</summary>
internal sealed class GraphService(Offered<IChain> chain) : Graph.GraphBase
{
    private const int DefaultPage = 100;

    /// <summary>About what a follower occupies in an answer, and with a proof.</summary>
    private const long FollowerBytes = 512;
    private const long ProvenFollowerBytes = 4_096;

    public override async Task<GetEdgeResponse> GetEdge(GetEdgeRequest request, ServerCallContext context)
    {
        var (follower, followee) = (RequestValues.RegisteredDid(request.Follower), RequestValues.RegisteredDid(request.Followee));
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        var (edge, height, proof) =
            await chain.Value.Graph.Edge(context.Caller().Origin, follower, followee, request.Prove, context.CancellationToken);
        return new() { Found = edge is not null, Since = edge?.Since.ToString() ?? "", Height = height, Proof = proof.ToMessage() };
    }

    public override async Task<ListFollowersResponse> ListFollowers(ListFollowersRequest request, ServerCallContext context)
    {
        var followee = RequestValues.RegisteredDid(request.Did);
        var max = GraphQueries.LargestPage(request.Prove);
        if (request.PageSize > max)
            throw ErrorReason.InvalidArgument.Because($"a page has at most {max} followers{(request.Prove ? " with proofs" : "")}");
        var size = request.PageSize == 0 ? Math.Min(DefaultPage, max) : (int)request.PageSize;
        Did? after = request.PageToken.Length == 0 ? null : RequestValues.RegisteredDid(request.PageToken);
        await context.TakeBytes(request.Prove ? AnswerBytes.ProofBytes + (size * ProvenFollowerBytes) : size * FollowerBytes);
        var (page, height, proof) =
            await chain.Value.Graph.Followers(context.Caller().Origin, followee, after, size, request.Prove, context.CancellationToken);
        return new ListFollowersResponse
        {
            Followers = { page.Followers.Select(edge => new Follower { Did = edge.Follower.ToString(), Since = edge.Since.ToString() }) },
            NextPageToken = page.HasMore ? page.Followers[^1].Follower.ToString() : "",
            Total = page.Total,
            Height = height,
            Proof = proof.ToMessage(),
        };
    }
}
