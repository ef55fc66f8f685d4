using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Governance.Queries;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Governing;

/// <summary>vivim.v1.Governance. Its .proto file describes each call.</summary>
internal sealed class GovernanceService(Offered<IChain> chain, Offered<GovernanceQueries> queries)
    : V1.Governance.GovernanceBase
{
    public override async Task<V1.GetGovernanceResponse> GetGovernance(
        V1.GetGovernanceRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await queries.Value.GetOverview(context.Caller().Origin, context.CancellationToken);
    }

    public override async Task<V1.GetBalanceResponse> GetBalance(V1.GetBalanceRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        return await queries.Value.GetBalance(context.Caller().Origin, did, request.Prove, context.CancellationToken);
    }

    public override async Task<V1.ListProposalsResponse> ListProposals(
        V1.ListProposalsRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await queries.Value.ListProposals(context.Caller().Origin, request, context.CancellationToken);
    }

    public override async Task<V1.GetProposalResponse> GetProposal(V1.GetProposalRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await queries.Value.GetProposal(context.Caller().Origin, request.Id, context.CancellationToken);
    }

    public override Task<V1.UpdateParameterResponse> UpdateParameter(
        V1.UpdateParameterRequest request, ServerCallContext context) =>
        throw ErrorReason.OnlyByProposal.Because(
            "only a proposal changes a parameter: vivim gov propose parameter NAME VALUE");

    public override Task<V1.DistributeRewardsResponse> DistributeRewards(
        V1.DistributeRewardsRequest request, ServerCallContext context) =>
        throw ErrorReason.OnlyByProposal.Because("only a proposal spends the treasury: vivim gov propose rewards WHO=VIV");
}
