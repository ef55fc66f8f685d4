using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>
/// The tools that read what an identity may see. Its own mutes apply, and it gets only its own notifications.
/// </summary>
internal sealed class ReadingTools(IChain chain, ISocialReader social)
{
    private const int PageSize = 20;
    private const int PeoplePageSize = 50;
    private const string Page = "page";

    private static readonly string[] Relations = ["following", "followers", "friends"];

    public IEnumerable<SocialTool> Create()
    {
        var page = Text("'next' of the previous page");
        var limit = new { type = "integer" };
        yield return new(
            SocialToolNames.ReadFeed,
            "Reads public posts, newest first: the user's home feed, everybody's, or one author's. "
                + "No tool reads posts to friends or circles.",
            CreateSchema(new { feed = Choice("home", "public"), author = Text("A DID"), page, limit }),
            Paged(ReadFeed, PageSize));
        yield return new(
            SocialToolNames.ReadThread,
            "Reads the conversation that a post belongs to, oldest first.",
            CreateSchema(new { post = Text(), page, limit }, "post"),
            Paged(ReadThread, PageSize));
        yield return new(
            SocialToolNames.ReadNotifications,
            "Reads the user's replies, mentions, reactions, new followers and friend requests, newest first.",
            CreateSchema(new { page, limit }),
            Paged(ReadNotifications, PageSize));
        yield return new(
            SocialToolNames.ReadProfile,
            "Reads a profile, by default the user's.",
            CreateSchema(new { did = Text() }),
            Paged(ReadProfile, 1));
        yield return new(
            SocialToolNames.ReadGraph,
            "Lists the followees, followers and friends of a person, by default the user.",
            CreateSchema(new { did = Text(), relation = Choice(Relations), page, limit }),
            Paged(ReadGraph, PeoplePageSize));
        yield return new(
            SocialToolNames.Search,
            "Finds posts with all the words, or people by name. Names are not unique.",
            CreateSchema(new { query = Text(), kind = Choice("posts", "people"), page, limit }, "query"),
            Paged(Search, PageSize));
        yield return new(
            SocialToolNames.ExplainPost,
            "Tells why a post is shown, hidden or labeled.",
            CreateSchema(new { post = Text() }, "post"),
            Paged(ExplainPost, int.MaxValue));
    }

    private static Func<SocialCall, CancellationToken, Task<object>> Paged(
        Func<SocialCall, CancellationToken, Task<object>> read, int maxSize) =>
        async (call, cancellation) => await ResultPages.Fit(
            size => read(call with { PageSize = size }, cancellation),
            call.Arguments.GetCount("limit", maxSize),
            call.MaxResultBytes);

    private static PageRequest GetPage(SocialCall call) => new(call.Arguments.FindCursor(Page), call.PageSize);

    private async Task<object> ReadFeed(SocialCall call, CancellationToken cancellation)
    {
        var kind = call.Arguments.GetText("feed") == "public" ? FeedKind.Public : FeedKind.Home;
        var author = call.Arguments.FindPerson("author");
        if (author is { } person)
        {
            await RequireRegistered(call, person, cancellation);
            kind = FeedKind.Profile;
        }

        return SocialJson.Describe(
            await social.ListPosts(call.Reader, kind, author?.Identifier ?? default, GetPage(call), cancellation));
    }

    private async Task<object> ReadThread(SocialCall call, CancellationToken cancellation)
    {
        var id = call.Arguments.GetPost("post");
        var request = GetPage(call);
        var page = await social.ListPosts(call.Reader, FeedKind.Thread, id, request, cancellation);

        // In a long thread, the post in question may be many pages away.
        var isShown = request.At is not null || page.Posts.Any(post => post.Id == $"{id}");
        var requested = isShown ? [] : await social.FindPosts(call.Reader, [id], cancellation);
        return new
        {
            Posts = page.Posts.Select(SocialJson.Describe),
            Next = page.NextPageToken.OrNull(),
            Requested = requested.Select(SocialJson.Describe).FirstOrDefault(),
        };
    }

    private async Task<object> ReadNotifications(SocialCall call, CancellationToken cancellation)
    {
        var page = call.ReadInbox is { } readInbox
            ? await readInbox(GetPage(call), cancellation)
            : await social.ListNotifications(call.Reader, GetPage(call), cancellation);
        var ids = page.Notifications.Where(one => one.Post.Length > 0).Select(one => Hash256.FromHex(one.Post)).Distinct();
        var posts = (await social.FindPosts(call.Reader, [.. ids], cancellation))
            .ToDictionary(post => post.Id, SocialJson.Describe);
        return new
        {
            Notifications = page.Notifications.Select(one => new
            {
                Kind = KebabCase.Of($"{one.Kind}"),
                one.Actor,
                ActorName = one.ActorName.OrNull(),
                ActorIsAgent = one.ActorIsAgent.OrNull(),
                IsRepost = (one.Reposted.Length > 0).OrNull(),
                Unread = !one.IsRead,
                Post = posts.GetValueOrDefault(one.Post),
                Cursor = call.ReadInbox is null ? null : one.Cursor,
            }),
            Next = page.NextPageToken.OrNull(),
        };
    }

    private async Task<object> ReadProfile(SocialCall call, CancellationToken cancellation)
    {
        var (user, origin) = call.Reader;
        var person = call.Arguments.FindPerson("did") ?? user;
        await RequireRegistered(call, person, cancellation);
        var profile = (await social.GetProfiles(call.Reader, [person], cancellation))[0];
        var account = (await chain.Identities.Account(origin, person, prove: false, cancellation)).Value.Record;
        var counts = await social.CountShownFollows(call.Reader, person, new(account.Followers, account.Following), cancellation);
        var edges = person == user
            ? null
            : (await chain.Graph.Edges(origin, user, [person], prove: false, cancellation)).Value;
        return new
        {
            profile.Did,
            Name = profile.Name.OrNull(),
            About = profile.About.OrNull(),
            IsAgent = profile.IsAgent.OrNull(),
            counts.Followers,
            counts.Following,
            YouFollow = edges is null ? (bool?)null : edges.Following.Count > 0,
            FollowsYou = edges is null ? (bool?)null : edges.Followers.Count > 0,
        };
    }

    private async Task<object> ReadGraph(SocialCall call, CancellationToken cancellation)
    {
        var person = call.Arguments.FindPerson("did") ?? call.Reader.Person;
        await RequireRegistered(call, person, cancellation);
        var wanted = call.Arguments.GetText("relation");
        if (wanted.Length == 0 && call.Arguments.GetText(Page).Length > 0) throw Reject("relation", "given with a page");

        var graph = new Dictionary<string, object> { ["did"] = $"{person}" };
        foreach (var relation in wanted.Length > 0 ? [wanted] : Relations)
        {
            graph[relation] = relation == "friends"
                ? await ListFriends(call, person, cancellation)
                : await ListFollows(call, person, isOutgoing: relation == "following", cancellation);
        }

        return graph;
    }

    private async Task<object> ListFriends(SocialCall call, Did person, CancellationToken cancellation)
    {
        var page = await social.ListFriends(call.Reader, person, GetPage(call), cancellation);
        return new { People = page.Profiles.Select(SocialJson.Describe), Next = page.NextPageToken.OrNull() };
    }

    private async Task<object> ListFollows(SocialCall call, Did person, bool isOutgoing, CancellationToken cancellation)
    {
        Did? after = call.Arguments.GetText(Page) switch
        {
            "" => null,
            var text when Did.TryParse(text, out var last) && last.Method == DidMethod.Vivim => last,
            _ => throw RejectPage(Page),
        };
        var origin = call.Reader.Origin;
        StateAnswer<NeighborPage> found;
        if (isOutgoing)
        {
            var candidates = await social.ListFollowees(call.Reader, person, after, call.PageSize + 1, cancellation);
            found = await chain.Graph.Following(origin, person, candidates, call.PageSize, prove: false, cancellation);
        }
        else
        {
            found = await chain.Graph.Followers(origin, person, after, call.PageSize, prove: false, cancellation);
        }

        var blocked = isOutgoing ? [] : await social.ListBlocked(call.Reader, person, cancellation);
        var profiles = await social.GetProfiles(
            call.Reader, [.. found.Value.Neighbors.Select(one => one.Did).Except(blocked)], cancellation);
        var counts = await social.CountShownFollows(call.Reader, person, new(found.Value.Total, found.Value.Total), cancellation);
        var total = isOutgoing ? counts.Following : counts.Followers;
        return new { Total = total, People = profiles.Select(SocialJson.Describe), Next = found.Value.Last?.ToString() };
    }

    private async Task<object> Search(SocialCall call, CancellationToken cancellation)
    {
        var query = call.Arguments.GetText("query");
        if (call.Arguments.GetText("kind") != "people")
        {
            return SocialJson.Describe(await social.SearchPosts(call.Reader, query, GetPage(call), cancellation));
        }

        var people = await social.SearchPeople(call.Reader, query, call.PageSize, cancellation);
        return new { People = people.Select(SocialJson.Describe) };
    }

    private async Task<object> ExplainPost(SocialCall call, CancellationToken cancellation)
    {
        var why = await social.ExplainPost(call.Reader, call.Arguments.GetPost("post"), cancellation);
        var findings = why.Findings.Take(call.PageSize).Select(finding => new { finding.Reason, finding.Detail });
        return new { Shown = why.IsShown, Findings = findings };
    }

    /// <summary>An empty answer would hide a mistyped DID.</summary>
    private async Task RequireRegistered(SocialCall call, Did person, CancellationToken cancellation)
    {
        if (person == call.Reader.Person) return;
        var found = await chain.Identities.Find(call.Reader.Origin, person, prove: false, cancellation);
        if (found.Value.Record is null) throw ErrorReason.PersonNotFound.Because($"nobody is registered as {person}");
    }
}
