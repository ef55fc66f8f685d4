using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Agents.Reputation;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>vivim.v1.Reputation, for operators. Its .proto file describes each call.</summary>
internal sealed class ReputationService(Offered<ReputationQueries> reputation, TimeProvider clock)
    : V1.Reputation.ReputationBase
{
    /// <summary>Less than a client waits for an answer. The search in a large graph takes longer.</summary>
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(20);

    public override Task<V1.ReputationScore> GetReputation(V1.GetReputationRequest request, ServerCallContext context) =>
        Await(token => reputation.Value.Explain(RequestValues.Did(request.Did), request.MaxSources, token), context);

    public override Task<V1.ListRingsResponse> ListRings(V1.ListRingsRequest request, ServerCallContext context) =>
        Await(token => reputation.Value.ListRings(ReputationQueries.MaxAccounts, token), context);

    private async Task<T> Await<T>(Func<CancellationToken, Task<T>> query, ServerCallContext context)
    {
        using var timer = new CancellationTokenSource(SearchTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, context.CancellationToken);
        try
        {
            return await query(either.Token);
        }
        catch (OperationCanceledException) when (timer.IsCancellationRequested)
        {
            throw ErrorReason.NotReady.Because("the node is still searching for rings, and goes on: ask again");
        }
    }
}
