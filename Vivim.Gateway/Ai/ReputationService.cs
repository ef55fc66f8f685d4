using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Agents.Reputation;
using Vivim.Gateway.Rpc;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>vivim.v1.Reputation, for operators. Its .proto file describes each call.</summary>
internal sealed class ReputationService(Offered<ReputationQueries> reputation) : V1.Reputation.ReputationBase
{
    public override Task<V1.ReputationScore> GetReputation(V1.GetReputationRequest request, ServerCallContext context) =>
        reputation.Value.Explain(RequestValues.Did(request.Did), request.MaxSources, context.CancellationToken);

    public override Task<V1.ListRingsResponse> ListRings(V1.ListRingsRequest request, ServerCallContext context) =>
        reputation.Value.ListRings(ReputationQueries.MaxAccounts, context.CancellationToken);
}
