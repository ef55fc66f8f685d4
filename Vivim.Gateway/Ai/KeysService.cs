using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Agents.Ai.Keys;
using Vivim.Gateway.Callers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>vivim.v1.Keys, for operators. Its .proto file describes each call.</summary>
internal sealed class KeysService(Offered<ApiKeys> keys, Offered<Allocations> allocations) : V1.Keys.KeysBase
{
    public override Task<V1.ApiKeyResponse> CreateApiKey(V1.CreateApiKeyRequest request, ServerCallContext context) =>
        keys.Value.Create(request.Key ?? new(), request.Secret, context.CancellationToken);

    public override async Task<V1.ListApiKeysResponse> ListApiKeys(V1.ListApiKeysRequest request, ServerCallContext context) =>
        new() { Keys = { await keys.Value.List(context.CancellationToken) } };

    public override Task<V1.ApiKeyResponse> RotateApiKey(V1.RotateApiKeyRequest request, ServerCallContext context) =>
        keys.Value.Rotate(request, context.CancellationToken);

    public override async Task<V1.ApiKeyResponse> RevokeApiKey(V1.RevokeApiKeyRequest request, ServerCallContext context) =>
        new() { Key = await keys.Value.Revoke(request.Name, request.Reason, context.CancellationToken) };

    public override async Task<V1.ApiKeyResponse> SetLimits(V1.SetLimitsRequest request, ServerCallContext context) =>
        new() { Key = await keys.Value.SetLimits(request, context.CancellationToken) };

    public override async Task<V1.ApiKeyResponse> UnlockApiKey(V1.UnlockApiKeyRequest request, ServerCallContext context) =>
        new() { Key = await keys.Value.Unlock(request.Name, context.Caller().Name, context.CancellationToken) };

    public override async Task<V1.ListApiKeysResponse> Reseal(V1.ResealRequest request, ServerCallContext context) =>
        new() { Keys = { await keys.Value.Reseal(context.CancellationToken) } };

    public override Task<V1.CostReport> GetCostReport(V1.GetCostReportRequest request, ServerCallContext context) =>
        keys.Value.Report(request, context.CancellationToken);

    public override async Task<V1.ListAiCallsResponse> ListAiCalls(V1.ListAiCallsRequest request, ServerCallContext context) =>
        new() { Calls = { await keys.Value.Calls(request, context.CancellationToken) } };

    public override async Task<V1.ApiKeyResponse> SettleAiCall(V1.SettleAiCallRequest request, ServerCallContext context) =>
        new() { Key = await keys.Value.Settle(request, context.CancellationToken) };

    public override Task<V1.PriceTable> GetPrices(V1.GetPricesRequest request, ServerCallContext context) =>
        Task.FromResult(keys.Value.Prices);

    public override async Task<V1.ApiKeyResponse> AllocateApiKey(V1.AllocateApiKeyRequest request, ServerCallContext context) =>
        new() { Key = await allocations.Value.Allocate(request.WorkerType, request.Model, context.CancellationToken) };

    public override async Task<V1.OptimizeAllocationsResponse> OptimizeAllocations(
        V1.OptimizeAllocationsRequest request, ServerCallContext context) =>
        new() { Moves = { await allocations.Value.Optimize(request.Apply, context.CancellationToken) } };
}
