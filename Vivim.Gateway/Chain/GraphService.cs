using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Gateway.Chain;

/// <summary>Implements the gRPC service vivim.v1.Graph. Vivim.Protocol/protos/vivim/v1/graph.proto documents each call.</summary>
internal sealed class GraphService(Offered<IChain> chain, Offered<FeedQueries> feeds) : Graph.GraphBase
{
    /// <summary>About what a follow occupies in an answer without a proof.</summary>
    private const long NeighborBytes = 512;

    private GraphQueries Queries => chain.Value.Graph;

    public override async Task<GetEdgeResponse> GetEdge(GetEdgeRequest request, ServerCallContext context)
    {
        var (follower, followee) = (RequestValues.RegisteredDid(request.Follower), RequestValues.RegisteredDid(request.Followee));
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        var (edge, height, proof) =
            await Queries.Edge(context.Caller().Origin, follower, followee, request.Prove, context.CancellationToken);
        return new GetEdgeResponse
        {
            Found = edge is not null,
            Since = $"{edge?.Since}",
            TimeMs = edge is null ? 0 : chain.Value.Blocks.TimeOf(edge.Since.Height),
            Height = height,
            Proof = proof.ToMessage(),
        };
    }

    public override async Task<BatchGetEdgesResponse> BatchGetEdges(BatchGetEdgesRequest request, ServerCallContext context)
    {
        var (person, others) = (RequestValues.RegisteredDid(request.Did), RequestValues.Batch(request.Others, RequestValues.RegisteredDid));
        await Prepare(request.MinHeight, request.Prove, 2 * others.Count, context);
        var (edges, height, proof) = await Queries.Edges(context.Caller().Origin, person, others, request.Prove, context.CancellationToken);
        return new BatchGetEdgesResponse
        {
            Following = { await WithTimes(edges.Following, context) },
            Followers = { await WithTimes(edges.Followers, context) },
            Height = height,
            Proof = proof.ToMessage(),
        };
    }

    public override async Task<ListFollowersResponse> ListFollowers(ListFollowersRequest request, ServerCallContext context)
    {
        var (followee, after) = (RequestValues.RegisteredDid(request.Did), After(request.PageToken));
        var size = RequestValues.PageSize(request.PageSize, GraphQueries.LargestPage(request.Prove));
        await Prepare(request.MinHeight, request.Prove, size, context);
        var (page, height, proof) =
            await Queries.Followers(context.Caller().Origin, followee, after, size, request.Prove, context.CancellationToken);

        // A proof is of the state, which a private block leaves as it is.
        var blocked = request.Prove ? [] : await feeds.Value.ListBlocked(context.Caller().Origin, followee, context.CancellationToken);
        return new ListFollowersResponse
        {
            Followers = { await WithTimes([.. page.Neighbors.Where(one => !blocked.Contains(one.Did))], context) },
            NextPageToken = $"{page.Last}",
            Total = (await Count(followee, new(page.Total, 0), request.Prove, context)).Followers,
            Height = height,
            Proof = proof.ToMessage(),
        };
    }

    public override async Task<ListFollowingResponse> ListFollowing(ListFollowingRequest request, ServerCallContext context)
    {
        var (follower, after, caller) = (RequestValues.RegisteredDid(request.Did), After(request.PageToken), context.Caller().Origin);
        var size = RequestValues.PageSize(request.PageSize, GraphQueries.LargestPage(request.Prove));
        await Prepare(request.MinHeight, request.Prove, size, context);
        var candidates =
            await feeds.Value.Followees(caller, follower, after, size + 1, withBlockers: request.Prove, context.CancellationToken);
        var (page, height, proof) = await Queries.Following(caller, follower, candidates, size, request.Prove, context.CancellationToken);
        return new ListFollowingResponse
        {
            Following = { await WithTimes(page.Neighbors, context) },
            NextPageToken = $"{page.Last}",
            Total = (await Count(follower, new(0, page.Total), request.Prove, context)).Following,
            Height = height,
            Proof = proof.ToMessage(),
        };
    }

    private static Did? After(string pageToken) =>
        pageToken.Length == 0 ? null
        : Did.TryParse(pageToken, out var last) && last.Method == DidMethod.Vivim ? last
        : throw ErrorReason.InvalidArgument.Because("page_token must be the next_page_token of the previous page");

    /// <summary>Waits for the height, and then for the bytes of an answer with so many edges.</summary>
    private async Task Prepare(ulong minHeight, bool prove, int edges, ServerCallContext context)
    {
        await chain.Value.Reach(minHeight, prove, context);
        await context.TakeBytes(prove ? AnswerBytes.ProofBytes + (edges * AnswerBytes.ProvenKeyBytes) : edges * NeighborBytes);
    }

    private async Task<FollowCounts> Count(Did person, FollowCounts inState, bool prove, ServerCallContext context) =>
        prove ? inState : (await feeds.Value.CountShownFollows(context.Caller().Origin, [person], [inState], context.CancellationToken))[0];

    private async Task<IEnumerable<Neighbor>> WithTimes(IReadOnlyList<FoundNeighbor> neighbors, ServerCallContext context)
    {
        var heights = neighbors.Select(one => one.Since.Height);
        var times = await chain.Value.Blocks.TimesOf(context.Caller().Origin, heights, context.CancellationToken);
        return neighbors.Select(one => new Neighbor { Did = $"{one.Did}", Since = $"{one.Since}", TimeMs = times[one.Since.Height] });
    }
}
