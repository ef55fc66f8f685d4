using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Governance.Queries;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Governing;

/// <summary>vivim.v1.Stake. Its .proto file describes each call.</summary>
internal sealed class StakeService(
    Offered<IChain> chain, Offered<StakeQueries> queries, Offered<EvidenceSubmissions> evidence)
    : V1.Stake.StakeBase
{
    public override async Task<V1.ListCandidatesResponse> ListCandidates(
        V1.ListCandidatesRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await queries.Value.ListCandidates(context.Caller().Origin, context.CancellationToken);
    }

    public override async Task<V1.GetStakeResponse> GetStake(V1.GetStakeRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await queries.Value.GetStake(context.Caller().Origin, did, context.CancellationToken);
    }

    public override Task<V1.SlashResponse> Slash(V1.SlashRequest request, ServerCallContext context) =>
        evidence.Value.Submit(context.Caller().Origin, request.Evidence.Memory, context.CancellationToken);
}
