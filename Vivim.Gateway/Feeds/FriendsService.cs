using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Feeds;

/// <summary>vivim.v1.Friends. Its .proto file describes each call.</summary>
[SameOrigin]
internal sealed class FriendsService(Offered<IFriendRequests> requests, Offered<IChain> chain) : Friends.FriendsBase
{
    public override async Task<Friendship> GetFriendship(GetFriendshipRequest request, ServerCallContext context)
    {
        var other = RequestValues.RegisteredDid(request.Person);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await requests.Value.GetFriendship(ReaderOf(context), other, context.CancellationToken);
    }

    public override async Task<SendFriendRequestResponse> SendFriendRequest(FriendConsent request, ServerCallContext context)
    {
        await requests.Value.Send(ReaderOf(context), request, context.CancellationToken);
        return new SendFriendRequestResponse();
    }

    public override async Task<CloseFriendRequestResponse> CloseFriendRequest(
        CloseFriendRequestRequest request, ServerCallContext context)
    {
        await requests.Value.Close(ReaderOf(context), RequestValues.RegisteredDid(request.Person), context.CancellationToken);
        return new CloseFriendRequestResponse();
    }

    private static Reader ReaderOf(ServerCallContext context) => new(context.Person(), context.Caller().Origin);
}
