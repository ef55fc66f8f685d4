using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Ai.Workers;
using Vivim.Gateway.Callers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>vivim.v1.Ai. Its .proto file describes each call. Only operators may spend money or run tools.</summary>
internal sealed class AiService(
    Offered<AiRequests> requests, Offered<AiCalls> calls, Offered<AiBatches> batches, Offered<ToolServerControl> servers)
    : V1.Ai.AiBase
{
    public override Task<V1.AskResponse> Ask(V1.AskRequest request, ServerCallContext context) =>
        requests.Value.Ask(request, CallerOf(context), context.CancellationToken);

    public override async Task<V1.ListModelsResponse> ListModels(V1.ListModelsRequest request, ServerCallContext context) =>
        new() { Models = { await calls.Value.Models(new("", context.Caller().Name, CallPurpose.Ask), context.CancellationToken) } };

    public override async Task<V1.ListProvidersResponse> ListProviders(V1.ListProvidersRequest request, ServerCallContext context) =>
        new() { Providers = { await calls.Value.Providers(context.CancellationToken) } };

    public override Task<V1.ToolRun> RunTool(V1.RunToolRequest request, ServerCallContext context) =>
        requests.Value.RunTool(request, CallerOf(context), context.CancellationToken);

    public override Task<V1.ToolServer> AddToolServer(V1.AddToolServerRequest request, ServerCallContext context) =>
        servers.Value.Add(request, context.Caller().Name, context.CancellationToken);

    public override async Task<V1.ListToolServersResponse> ListToolServers(
        V1.ListToolServersRequest request, ServerCallContext context) =>
        new() { Servers = { await servers.Value.List(context.CancellationToken) } };

    public override Task<V1.ToolServer> GetToolServer(V1.GetToolServerRequest request, ServerCallContext context) =>
        servers.Value.Get(request.Name, context.CancellationToken);

    public override async Task<V1.RemoveToolServerResponse> RemoveToolServer(
        V1.RemoveToolServerRequest request, ServerCallContext context)
    {
        await servers.Value.Remove(request.Name, context.Caller().Name, context.CancellationToken);
        return new();
    }

    public override Task<V1.ServerTool> ApproveServerTool(V1.ApproveServerToolRequest request, ServerCallContext context) =>
        servers.Value.Approve(request, context.Caller().Name, context.CancellationToken);

    public override async Task<V1.WithdrawServerToolResponse> WithdrawServerTool(
        V1.WithdrawServerToolRequest request, ServerCallContext context)
    {
        await servers.Value.Withdraw(request, context.Caller().Name, context.CancellationToken);
        return new();
    }

    public override Task<V1.Note> Remember(V1.RememberRequest request, ServerCallContext context) =>
        requests.Value.Remember(request, CallerOf(context), context.CancellationToken);

    public override async Task<V1.RecallResponse> Recall(V1.RecallRequest request, ServerCallContext context) =>
        new() { Notes = { await requests.Value.Recall(request, CallerOf(context), context.CancellationToken) } };

    public override Task<V1.ForgetResponse> Forget(V1.ForgetRequest request, ServerCallContext context) =>
        requests.Value.Forget(request, CallerOf(context), context.CancellationToken);

    public override Task<V1.AiBatch> SubmitBatch(V1.SubmitBatchRequest request, ServerCallContext context) =>
        batches.Value.Submit(request, context.Caller().Name, context.CancellationToken);

    public override Task<V1.AiBatch> GetBatch(V1.GetBatchRequest request, ServerCallContext context) =>
        batches.Value.Get(request, context.CancellationToken);

    private static AiCaller CallerOf(ServerCallContext context) => new(context.Caller().Name, context.Caller().Kind == CallerKind.Operator);
}
