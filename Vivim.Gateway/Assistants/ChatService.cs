using Grpc.Core;
using Microsoft.AspNetCore.Mvc;
using Vivim.Actors.Parts;
using Vivim.Agents.Assistants.Calls;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Assistants;

/// <summary>Implements the gRPC service vivim.v1.Chat. chat.proto documents each call.</summary>
[SameOrigin]
internal sealed class ChatService(
    Offered<NodeChat> chat, Offered<ThreadReader> threads, Offered<Consultant> consultant, IHostApplicationLifetime host)
    : Chat.ChatBase
{
    /// <summary>Above the limits of the calls, so that those name the cause.</summary>
    private const int MaxMessageBytes = 2 * Consultant.MaxBytes;

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<ChatService>(options => options.MaxReceiveMessageSize = MaxMessageBytes);

    /// <summary>JSON may escape each letter.</summary>
    public static void Map(IEndpointRouteBuilder app) =>
        app.MapGrpcService<ChatService>().WithMetadata(new RequestSizeLimitAttribute(2 * MaxMessageBytes));

    public override Task<GetChatConfigResponse> GetChatConfig(GetChatConfigRequest request, ServerCallContext context) =>
        chat.Value.GetConfig(context.Person(), context.CancellationToken);

    public override async Task<ListChatThreadsResponse> ListChatThreads(
        ListChatThreadsRequest request, ServerCallContext context)
    {
        var person = context.Person();
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await threads.Value.List(person, context.CancellationToken);
    }

    public override async Task<ReadChatThreadResponse> ReadChatThread(
        ReadChatThreadRequest request, ServerCallContext context)
    {
        var person = context.Person();
        await context.TakeBytes(ThreadReader.PageBytes);
        return await threads.Value.Read(person, request, context.CancellationToken);
    }

    public override Task WatchChatThread(
        WatchChatThreadRequest request, IServerStreamWriter<ChatUpdate> responseStream, ServerCallContext context)
    {
        var person = context.Person();
        return responseStream.Send(
            token => threads.Value.Watch(person, request, token),
            update => update,
            context.CancellationToken,
            host.ApplicationStopping);
    }

    public override Task<ChatThread> SendChatMessage(SendChatMessageRequest request, ServerCallContext context) =>
        chat.Value.Ask(context.Person(), request, context.CancellationToken);

    public override Task<ChatThread> StopChatAnswer(StopChatAnswerRequest request, ServerCallContext context) =>
        chat.Value.Stop(context.Person(), request, context.CancellationToken);

    public override async Task<DeleteChatThreadResponse> DeleteChatThread(
        DeleteChatThreadRequest request, ServerCallContext context)
    {
        await chat.Value.Delete(context.Person(), request, context.CancellationToken);
        return new DeleteChatThreadResponse();
    }

    public override Task<ChatThread> ApproveChatTool(ApproveChatToolRequest request, ServerCallContext context)
    {
        var caller = context.Caller();
        var reader = new Reader(context.Person(), caller.Origin);
        return chat.Value.Approve(reader, caller.Device?.Key, request, context.CancellationToken);
    }

    public override Task<ChatThread> CloseChatTool(CloseChatToolRequest request, ServerCallContext context) =>
        chat.Value.Close(context.Person(), request, context.CancellationToken);

    public override async Task Consult(
        ConsultRequest request, IServerStreamWriter<ConsultUpdate> responseStream, ServerCallContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, host.ApplicationStopping);
        var result = await consultant.Value.Consult(
            context.Person(),
            request,
            text => responseStream.WriteAsync(new ConsultUpdate { AppendedText = text }, end.Token),
            end.Token);
        await responseStream.WriteAsync(new ConsultUpdate { Result = result }, end.Token);
    }

    public override Task<ChatAllowance> SetChatBudget(SetChatBudgetRequest request, ServerCallContext context)
    {
        var person = RequestValues.Did(request.Person);
        if (person.Method != DidMethod.Vivim) throw ErrorReason.InvalidArgument.Because("name the person by a did:vivim");
        return chat.Value.SetBudget(person, request, context.Caller().Origin, context.CancellationToken);
    }
}
