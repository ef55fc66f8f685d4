using Grpc.Core;
using Microsoft.AspNetCore.Mvc;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;

namespace Vivim.Gateway.Mailboxes;

/// <summary>Implements the gRPC service vivim.v1.Messaging. messaging.proto documents each call.</summary>
[SameOrigin]
internal sealed class MessagingService(Offered<NodeMessaging> messaging, IHostApplicationLifetime host)
    : Protocol.V1.Messaging.MessagingBase
{
    private const int MaxMessageBytes = CircleEntry.MaxBytes + (1 << 10);

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<MessagingService>(options => options.MaxReceiveMessageSize = MaxMessageBytes);

    /// <summary>JSON carries an entry in base64.</summary>
    public static void Map(IEndpointRouteBuilder app) =>
        app.MapGrpcService<MessagingService>().WithMetadata(new RequestSizeLimitAttribute(MaxMessageBytes * 3 / 2));

    public override async Task<GetMailboxResponse> GetMailbox(GetMailboxRequest request, ServerCallContext context)
    {
        var reader = ReaderOf(context);
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await messaging.Value.GetMailbox(reader, request, context.CancellationToken);
    }

    public override Task WatchMailbox(
        WatchMailboxRequest request, IServerStreamWriter<MailboxSignal> responseStream, ServerCallContext context)
    {
        var person = context.Person();
        return responseStream.Send(
            token => messaging.Value.WatchMailbox(
                person, token), signal => signal, context.CancellationToken, host.ApplicationStopping);
    }

    public override async Task<AnswerContactResponse> AnswerContact(AnswerContactRequest request, ServerCallContext context)
    {
        await messaging.Value.AnswerContact(context.Person(), request, context.CancellationToken);
        return new AnswerContactResponse();
    }

    public override async Task<PublishKeyPackageResponse> PublishKeyPackage(
        PublishKeyPackageRequest request, ServerCallContext context)
    {
        await messaging.Value.PublishKeyPackage(context.Person(), request, context.CancellationToken);
        return new PublishKeyPackageResponse();
    }

    public override async Task<ListKeyPackagesResponse> ListKeyPackages(
        ListKeyPackagesRequest request, ServerCallContext context)
    {
        await context.TakeBytes(2 * AnswerBytes.PageBytes);
        return await messaging.Value.ListKeyPackages(context.Caller().Origin, request, context.CancellationToken);
    }

    public override Task<AppendEntryResponse> AppendEntry(AppendEntryRequest request, ServerCallContext context) =>
        messaging.Value.AppendEntry(ReaderOf(context), request, context.CancellationToken);

    public override async Task<AppendAndReadResponse> AppendAndRead(AppendAndReadRequest request, ServerCallContext context)
    {
        var caller = ReaderOf(context);
        await context.TakeBytes(NodeMessaging.PageBytes);
        return await messaging.Value.AppendAndRead(caller, request, context.CancellationToken);
    }

    public override Task<AppendEntriesResponse> AppendEntries(AppendEntriesRequest request, ServerCallContext context) =>
        messaging.Value.AppendEntries(ReaderOf(context), request, context.CancellationToken);

    public override async Task<RestoreEntriesResponse> RestoreEntries(
        RestoreEntriesRequest request, ServerCallContext context)
    {
        var caller = ReaderOf(context);
        await context.TakeBytes(NodeMessaging.PageBytes);
        return await messaging.Value.RestoreEntries(caller, request, context.CancellationToken);
    }

    public override async Task<ReadEntriesResponse> ReadEntries(ReadEntriesRequest request, ServerCallContext context)
    {
        var reader = ReaderOf(context);
        await context.TakeBytes(NodeMessaging.PageBytes);
        return await messaging.Value.ReadEntries(reader, request, context.CancellationToken);
    }

    public override Task<PublicCircle> GetPublicCircle(GetPublicCircleRequest request, ServerCallContext context) =>
        messaging.Value.GetPublicCircle(request, context.CancellationToken);

    public override async Task<ListPublicCirclesResponse> ListPublicCircles(
        ListPublicCirclesRequest request, ServerCallContext context)
    {
        await context.TakeBytes(AnswerBytes.PageBytes);
        return await messaging.Value.ListPublicCircles(request, context.CancellationToken);
    }

    public override Task<GetIceServersResponse> GetIceServers(
        GetIceServersRequest request, ServerCallContext context) =>
        Task.FromResult(messaging.Value.GetIceServers(context.Person()));

    private static Reader ReaderOf(ServerCallContext context) => new(context.Person(), context.Caller().Origin);
}
