using Google.Protobuf;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>Implements the gRPC service vivim.v1.Mining. Its .proto file documents each call.</summary>
internal sealed class MiningService(Offered<IChain> chain, IHostApplicationLifetime lifetime) : V1.Mining.MiningBase
{
    /// <summary>About what a header occupies, decoded and encoded.</summary>
    private const long HeaderBytes = 1_024;

    private HeadQueries Heads => chain.Value.Heads ?? throw ErrorReason.NotMined.Because();

    public override Task WatchHeads(
        V1.WatchHeadsRequest request, IServerStreamWriter<V1.WatchHeadsResponse> responseStream, ServerCallContext context) =>
        responseStream.Send(Heads.Watch, MiningMessages.ToMessage, context.CancellationToken, lifetime.ApplicationStopping);

    public override async Task<V1.ListHeadersResponse> ListHeaders(V1.ListHeadersRequest request, ServerCallContext context)
    {
        var heads = Heads;
        if (request.Limit > WorkMessage.MaxHeaders)
        {
            throw ErrorReason.InvalidArgument.Because($"limit is at most {WorkMessage.MaxHeaders}");
        }

        var limit = request.Limit == 0 ? WorkMessage.MaxHeaders : (int)request.Limit;
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await context.TakeBytes(limit * HeaderBytes);
        var from = Math.Max(1, request.FromHeight);
        var writer = new CanonicalWriter();
        BlockHeader.EncodeList(
            await heads.ListHeaders(context.Caller().Origin, from, limit, context.CancellationToken), writer);
        return new V1.ListHeadersResponse { Headers = ByteString.CopyFrom(writer.Written) };
    }

    public override async Task<V1.KeepBranchResponse> KeepBranch(V1.KeepBranchRequest request, ServerCallContext context)
    {
        var choices = await Heads.Keep(context.Caller().Name, context.CancellationToken);
        return new V1.KeepBranchResponse { Conflict = choices.ToMessage() };
    }

    public override async Task<V1.AdoptBranchResponse> AdoptBranch(V1.AdoptBranchRequest request, ServerCallContext context)
    {
        var choices = await Heads.Adopt(request.RivalId.Trim(), context.Caller().Name, context.CancellationToken);
        return new V1.AdoptBranchResponse { Conflict = choices.ToMessage() };
    }
}
