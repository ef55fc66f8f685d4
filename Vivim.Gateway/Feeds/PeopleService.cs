using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Feeds;

/// <summary>vivim.v1.People. Its .proto file describes each call.</summary>
[SameOrigin]
internal sealed class PeopleService(
    Offered<PeopleQueries> people, Offered<FeedQueries> feeds, Offered<Preferences> preferences, Offered<IChain> chain,
    Offered<IFriendRequests> requests)
    : People.PeopleBase
{
    private const int MaxBatchSize = 100;

    /// <summary>A profile occupies at most about this much.</summary>
    private const long ProfileBytes = 9 << 10;

    public override async Task<BatchGetProfilesResponse> BatchGetProfiles(
        BatchGetProfilesRequest request, ServerCallContext context)
    {
        if (request.Dids.Count is 0 or > MaxBatchSize)
            throw ErrorReason.InvalidArgument.Because($"name 1 to {MaxBatchSize} DIDs, not {request.Dids.Count}");
        var persons = request.Dids.Select(did => RequestValues.RegisteredDid(did)).ToList();
        var viewer = await Prepare(request.MinHeight, persons.Count, context);
        var profiles = await people.Value.GetProfiles(viewer, persons, context.CancellationToken);
        return new BatchGetProfilesResponse { Profiles = { profiles.Select(FeedMessages.ToMessage) } };
    }

    public override async Task<SearchPeopleResponse> SearchPeople(SearchPeopleRequest request, ServerCallContext context)
    {
        var limit = FeedRequests.SizeOf(request.Limit);
        var viewer = await Prepare(request.MinHeight, limit, context);
        var profiles = await people.Value.Search(viewer, request.Query, limit, context.CancellationToken);
        return new SearchPeopleResponse { Profiles = { profiles.Select(FeedMessages.ToMessage) } };
    }

    public override async Task<ListFriendsResponse> ListFriends(ListFriendsRequest request, ServerCallContext context)
    {
        if (!Enum.IsDefined(request.State))
            throw ErrorReason.InvalidArgument.Because($"{(int)request.State} is not a state of a friendship");
        var state = request.State == FriendState.Unspecified ? FriendState.Friends : request.State;
        var person = RequestValues.RegisteredDid(request.Did);
        var size = FeedRequests.SizeOf(request.PageSize);
        var at = FeedRequests.CursorOf(request.PageToken);
        var viewer = await Prepare(request.MinHeight, size, context);
        var caller = context.Caller();
        var seesRequests = caller.Did == person && CallRight.FriendRequests.IsHeldBy(caller);
        if (state != FriendState.Friends && !seesRequests && await requests.Value.ArePrivate(caller.Origin, context.CancellationToken))
        {
            throw ErrorReason.SignerNotAuthorized.Because(
                "friend requests are private: list your own, with your signing key or a device with the permission 'friend'");
        }

        var page = await people.Value.ListFriends(viewer, person, state, at, size, context.CancellationToken);
        return new ListFriendsResponse
        {
            Profiles = { page.Items.Select(FeedMessages.ToMessage) },
            NextPageToken = $"{page.Next}",
        };
    }

    /// <summary>Waits for the requested height, and for room for the answer.</summary>
    private async Task<Viewer> Prepare(ulong minHeight, int profiles, ServerCallContext context)
    {
        var viewer = await preferences.Value.ViewerOf(context);
        await chain.Value.Reach(minHeight, prove: false, context);
        await feeds.Value.RequirePosts(minHeight, context.CancellationToken);
        await context.TakeBytes(profiles * ProfileBytes);
        return viewer;
    }
}
