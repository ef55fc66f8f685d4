using Grpc.Core;
using Microsoft.AspNetCore.Mvc;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Logs;
using Vivim.Sync.Logs;

namespace Vivim.Gateway.Syncing;

/// <summary>Implements the gRPC service vivim.v1.Sync. sync.proto documents each call.</summary>
[SameOrigin]
internal sealed class SyncService(Offered<OperatorReplicas> replicas) : Protocol.V1.Sync.SyncBase
{
    private const int MaxMessageBytes = Batch.MaxBytes + (1 << 10);

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<SyncService>(options => options.MaxReceiveMessageSize = MaxMessageBytes);

    /// <summary>JSON carries operations in base64.</summary>
    public static void Map(IEndpointRouteBuilder app) =>
        app.MapGrpcService<SyncService>().WithMetadata(new RequestSizeLimitAttribute(2 * MaxMessageBytes));

    public override Task<StateExchange> ExchangeState(ExchangeStateRequest request, ServerCallContext context) =>
        replicas.Value.ExchangeState(OwnerOf(context), request, context.CancellationToken);

    public override async Task<ChangeSet> GetChanges(GetChangesRequest request, ServerCallContext context)
    {
        var owner = OwnerOf(context);
        await context.TakeBytes(Batch.MaxBytes);
        return await replicas.Value.GetChanges(owner, request, context.CancellationToken);
    }

    public override Task<ApplyChangesResponse> ApplyChanges(ChangeSet request, ServerCallContext context) =>
        replicas.Value.ApplyChanges(OwnerOf(context), request, context.CancellationToken);

    public override Task<ResolveConflictsResponse> ResolveConflicts(
        ResolveConflictsRequest request, ServerCallContext context) =>
        replicas.Value.ResolveConflicts(OwnerOf(context), request, context.CancellationToken);

    public override async Task<CrdtState> MergeCrdt(MergeCrdtRequest request, ServerCallContext context)
    {
        var owner = OwnerOf(context);
        await context.TakeBytes(Batch.MaxBytes);
        return await replicas.Value.MergeCrdt(owner, request, context.CancellationToken);
    }

    public override async Task<SyncPacket> Exchange(SyncPacket request, ServerCallContext context)
    {
        var owner = OwnerOf(context);
        if (request.Head is null && request.Object is null) await context.TakeBytes(Batch.MaxBytes);
        return await replicas.Value.Exchange(owner, request, context.CancellationToken);
    }

    private static LogOwner OwnerOf(ServerCallContext context) =>
        new(context.Person(), HasSigningKey: context.Caller().Device is null, context.Caller().Origin);
}
