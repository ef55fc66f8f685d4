using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Governing;

/// <summary>vivim.v1.Trust. Its .proto file describes each call.</summary>
internal sealed class TrustService(Offered<IChain> chain, Offered<ScoreQueries> scores, Offered<ClaimQueries> claims)
    : V1.Trust.TrustBase
{
    public override async Task<V1.ReputationScore> GetScore(V1.GetScoreRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        if (request.MaxSources > 0) await context.TakeBytes(AnswerBytes.PageBytes);
        return await scores.Value.Explain(
            context.Caller().Origin, did, request.MaxSources, request.MinHeight, context.CancellationToken);
    }

    public override async Task<V1.GetClaimsResponse> GetClaims(V1.GetClaimsRequest request, ServerCallContext context)
    {
        var person = RequestValues.RegisteredDid(request.Did);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await claims.Value.GetClaims(context.Caller().Origin, person, context.CancellationToken);
    }

    public override async Task<V1.ResolveDomainResponse> ResolveDomain(
        V1.ResolveDomainRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await claims.Value.Resolve(context.Caller().Origin, request.Domain, context.CancellationToken);
    }
}
