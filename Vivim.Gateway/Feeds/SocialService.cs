using System.Runtime.CompilerServices;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Json;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using static Vivim.Gateway.Feeds.FeedRequests;

namespace Vivim.Gateway.Feeds;

/// <summary>Implements the gRPC service vivim.v1.Social. Vivim.Protocol/protos/vivim/v1/social.proto documents each call.</summary>
internal sealed class SocialService(
    Offered<FeedQueries> feeds, Offered<PeopleQueries> people, Offered<Preferences> preferences, Offered<IChain> chain,
    Offered<ILinkCards> cards, IHostApplicationLifetime host)
    : Protocol.V1.Social.SocialBase
{
    /// <summary>A post occupies at most about this much.</summary>
    private const long PostBytes = 20 << 10;

    /// <summary>Small, because a stream holds these posts while its reader is slow.</summary>
    private const int StreamPageSize = 20;

    private const int MaxFacts = PostRecord.MaxRevisions;

    public override async Task<ListPostsResponse> ListPosts(ListPostsRequest request, ServerCallContext context)
    {
        var (size, at, viewer) = (SizeOf(request.PageSize), CursorOf(request.PageToken), await ViewerOf(context));
        await ReachPosts(request.MinHeight, context);
        var feed = await FeedOf(request.Feed, request.Subject, viewer, context.CancellationToken);
        await context.TakeBytes(size * PostBytes);
        var page = await people.Value.ListPosts(viewer, feed, at, size, context.CancellationToken);
        var http = context.GetHttpContext();
        return context.Caller().Did is null && CallForm.IsJson(http) ? await SharedJson.Answer(http, page) : page;
    }

    [SameOrigin]
    public override async Task<BatchGetPostsResponse> BatchGetPosts(BatchGetPostsRequest request, ServerCallContext context)
    {
        if (request.Ids.Count is 0 or > FeedQueries.MaxPageSize)
            throw ErrorReason.InvalidArgument.Because($"name 1 to {FeedQueries.MaxPageSize} posts, not {request.Ids.Count}");
        var ids = request.Ids.Select(id => RequestValues.Hash(id)).ToList();
        var viewer = await ViewerOf(context);
        await ReachPosts(request.MinHeight, context);
        await context.TakeBytes(ids.Count * PostBytes);
        var posts = await feeds.Value.FindPosts(viewer, ids, context.CancellationToken);
        return new BatchGetPostsResponse { Posts = { await ToMessages(posts, viewer, context.CancellationToken) } };
    }

    public override Task FeedEvents(FeedEventsRequest request, IServerStreamWriter<FeedEvent> responseStream, ServerCallContext context) =>
        request.Feed == FeedKind.Search
            ? throw ErrorReason.InvalidArgument.Because("a search cannot be streamed")
            : responseStream.Send(
                token => Events(request, context, token), item => item, context.CancellationToken, host.ApplicationStopping);

    public override async Task<ExplainPostResponse> ExplainPost(ExplainPostRequest request, ServerCallContext context)
    {
        var (id, cancellation) = (RequestValues.Hash(request.Id), context.CancellationToken);
        await ReachPosts(request.MinHeight, context);
        if (await feeds.Value.Explain(await ViewerOf(context), id, cancellation) is { } known) return known.ToMessage();
        var (values, height, _) = await chain.Value.State.Get(context.Caller().Origin, [SocialKey.Post(id)], cancellation);
        var why = values[0] is null ? NotExecuted(height, await chain.Value.Status.Read(cancellation)) : feeds.Value.NotProjected();
        return why.ToMessage();
    }

    public override async Task<PostCard> MakeLinkCard(MakeLinkCardRequest request, ServerCallContext context) =>
        (await cards.Value.Get(request.Url, context.Caller().Name, context.CancellationToken)).ToMessage();

    public override async Task<ListNotificationsResponse> ListNotifications(ListNotificationsRequest request, ServerCallContext context)
    {
        var (size, at, viewer) = (SizeOf(request.PageSize), CursorOf(request.PageToken), await ViewerOf(context));
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await feeds.Value.RequireNotifications(request.MinHeight, context.CancellationToken);
        var withRequests = CallRight.FriendRequests.IsHeldBy(context.Caller());
        return await people.Value.ListNotifications(viewer, withRequests, new PageRequest(at, size), context.CancellationToken);
    }

    public override async Task<ListPreferencesResponse> ListPreferences(ListPreferencesRequest request, ServerCallContext context)
    {
        await context.TakeBytes(AnswerBytes.PageBytes * (request.WithChanges ? 2 : 1));
        var own = request.WithChanges
            ? await preferences.Value.ListChanges(context.Person(), context.Caller().Origin, context.CancellationToken)
            : await preferences.Value.List(context.Person(), context.Caller().Origin, context.CancellationToken);
        return new ListPreferencesResponse { Preferences = { own }, HasChanges = request.WithChanges };
    }

    public override async Task<SetPreferenceResponse> SetPreference(Preference request, ServerCallContext context)
    {
        await preferences.Value.Set(context.Person(), context.Caller().Origin, request, context.CancellationToken);
        return new SetPreferenceResponse();
    }

    public override async Task<ReadFactsResponse> ReadFacts(ReadFactsRequest request, ServerCallContext context)
    {
        if (request.Keys.Count is 0 or > MaxFacts
            || !request.Keys.All(key => SocialKey.IsSocial(key.Span) || StateKey.IsOfPerson(key.Span) || key.Span.SequenceEqual(StateKey.Pace)))
            throw ErrorReason.InvalidArgument.Because($"name 1 to {MaxFacts} state keys of docs/spec/social.md, or of persons");
        await chain.Value.Reach(request.MinHeight, prove: true, context);
        await context.TakeBytes(AnswerBytes.ProofBytes + AnswerBytes.PageBytes);
        var proof = await chain.Value.State.Prove(
            context.Caller().Origin, [.. request.Keys.Select(key => key.ToByteArray())], context.CancellationToken);
        return new ReadFactsResponse { Proof = proof.ToMessage() };
    }

    private static Explanation NotExecuted(ulong height, ChainStatus status)
    {
        var outlook = status.Sync switch
        {
            null or { IsLevel: true } => "it knows of no later block",
            { Remaining: { } eta } sync => $"others are at {sync.NetworkHeight}, which it will reach in about {eta.TotalSeconds:0} s",
            var sync => $"others are at {sync.NetworkHeight}",
        };
        return Explanation.Hidden("NOT_EXECUTED", $"this node has executed no such post up to height {height}; {outlook}");
    }

    /// <summary>Reads the preferences anew for each page, so a mute also holds in a stream that is already open.</summary>
    private async IAsyncEnumerable<FeedEvent> Events(
        FeedEventsRequest request, ServerCallContext context, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var from = RequestValues.Cursor(request.From);
        // A cursor of another chain would otherwise give an empty feed that looks healthy.
        if (from.Height > 0) await chain.Value.Blocks.Require(from.Height - 1, cancellation);
        await context.TakeBytes(StreamPageSize * PostBytes);
        while (true)
        {
            var viewer = await ViewerOf(context);
            var feed = await FeedOf(request.Feed, request.Subject, viewer, cancellation);
            var (posts, next, end) = await feeds.Value.Since(viewer, feed, from, StreamPageSize, cancellation);
            foreach (var post in await ToMessages(posts, viewer, cancellation)) yield return new FeedEvent { Post = post };
            from = next ?? (end > from ? end : from);
            if (next is not null) continue;
            yield return new FeedEvent { Progress = $"{from}" };
            if (!request.Watch) yield break;
            await feeds.Value.WaitFor(from, EventQuery.KeepAlive, cancellation);
        }
    }

    private async Task<Feed> FeedOf(FeedKind kind, string subject, Viewer viewer, CancellationToken cancellation) => kind switch
    {
        FeedKind.Home => new Feed(kind, viewer.RequirePerson().Identifier),
        FeedKind.Public => new Feed(kind),
        FeedKind.Profile => new Feed(kind, RequestValues.RegisteredDid(subject).Identifier),
        FeedKind.Thread => await feeds.Value.ThreadOf(viewer, RequestValues.Hash(subject), cancellation),
        FeedKind.Search => FeedQueries.Search(subject),
        FeedKind.Tag => FeedQueries.Tag(subject),
        _ => throw ErrorReason.InvalidArgument.Because("name a feed: FEED_KIND_HOME, _PUBLIC, _PROFILE, _THREAD, _SEARCH or _TAG"),
    };

    private Task<List<FeedPost>> ToMessages(
        IReadOnlyList<PostView> posts, Viewer viewer, CancellationToken cancellation) =>
        people.Value.NameAuthors(viewer, posts, cancellation);

    private async Task ReachPosts(ulong minHeight, ServerCallContext context)
    {
        await chain.Value.Reach(minHeight, prove: false, context);
        await feeds.Value.RequirePosts(minHeight, context.CancellationToken);
    }

    private Task<Viewer> ViewerOf(ServerCallContext context) => preferences.Value.ViewerOf(context);
}
