using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Errors;
using Vivim.Social.WebPush.Subscriptions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.WebPush;

/// <summary>vivim.v1.WebPush. Its .proto file describes each call.</summary>
[SameOrigin]
internal sealed class WebPushService(Offered<SubscriptionRegistry> registry) : V1.WebPush.WebPushBase
{
    public override Task<V1.GetPushKeyResponse> GetPushKey(V1.GetPushKeyRequest request, ServerCallContext context) =>
        registry.Value.GetPublicKey(context.CancellationToken);

    public override Task<V1.SetPushSubscriptionResponse> SetPushSubscription(
        V1.PushSubscription request, ServerCallContext context) =>
        registry.Value.Set(SubscriberOf(context), request, NameSite(context), context.CancellationToken);

    public override async Task<V1.RemovePushSubscriptionResponse> RemovePushSubscription(
        V1.RemovePushSubscriptionRequest request, ServerCallContext context)
    {
        await registry.Value.Remove(SubscriberOf(context), context.CancellationToken);
        return new V1.RemovePushSubscriptionResponse();
    }

    private static Subscriber SubscriberOf(ServerCallContext context) =>
        new(context.Person(), context.Caller().Device?.Key, context.Caller().Origin);

    /// <summary>Only a browser's host is known to be one of the node's names.</summary>
    private static string NameSite(ServerCallContext context)
    {
        var host = new HostString(context.GetHttpContext().Request.Headers.Host.ToString()).Host;
        return Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? throw ErrorReason.InvalidArgument.Because("the request names no host")
            : host;
    }
}
