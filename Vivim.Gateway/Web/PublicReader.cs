using Vivim.Actors.Parts;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Takedowns;

namespace Vivim.Gateway.Web;

/// <summary>
/// Reads what other sites may show of a post or a person. They cannot warn their readers, so any label hides.
/// Refuses as <see cref="FeedQueries"/> does.
/// </summary>
internal sealed class PublicReader(
    Offered<FeedQueries> feeds, Offered<PeopleQueries> people, Offered<PersonLabels> labels, Offered<Preferences> preferences,
    Offered<ITakedownFilter> takedowns)
{
    /// <summary>The most posts in a list.</summary>
    public const int MaxPosts = 20;

    /// <summary>A list looks no further for posts that may show.</summary>
    private const int MaxPages = 10;

    /// <summary>Finds a post, or a repost's original. Returns null if it is unknown or must not show.</summary>
    /// <param name="origin">Whose turn the read takes.</param>
    public async Task<FeedPost?> FindPost(string origin, Hash256 id, CancellationToken cancellation)
    {
        var viewer = await preferences.Value.ViewerOf(null, origin, cancellation);
        var posts = await feeds.Value.FindPosts(viewer, [id], cancellation);
        return (await Show(viewer, posts.Select(post => post.Original ?? post), cancellation)).SingleOrDefault();
    }

    /// <summary>Finds a person's profile. Returns null if there is none, or it must not show.</summary>
    public async Task<PersonProfile?> FindProfile(string origin, Did person, CancellationToken cancellation)
    {
        var viewer = await preferences.Value.ViewerOf(null, origin, cancellation);
        var profile = (await people.Value.GetProfiles(viewer, [person], cancellation)).SingleOrDefault();
        if (profile?.Document is null || await labels.Value.HasAny(viewer, person, cancellation)) return null;
        var shown = profile.ToMessage();
        return IsTakenDown(shown.Picture) ? new PersonProfile(shown) { Picture = "", PictureMediaType = "" } : shown;
    }

    /// <summary>Lists those of a person's newest posts that may show.</summary>
    public async Task<List<FeedPost>> ListPosts(string origin, Did person, CancellationToken cancellation)
    {
        var viewer = await preferences.Value.ViewerOf(null, origin, cancellation);
        var feed = new Feed(FeedKind.Profile, person.Identifier) { OmitsReposts = true };
        List<PostView> found = [];
        EventCursor? at = null;
        for (var pages = 0; pages < MaxPages && found.Count < MaxPosts; pages++)
        {
            var page = await feeds.Value.Posts(viewer, feed, at, MaxPosts, cancellation);
            found.AddRange(page.Items.Where(MayShow));
            at = page.Next;
            if (at is null) break;
        }

        return await Show(viewer, found.Take(MaxPosts), cancellation);
    }

    private static bool MayShow(PostView post) =>
        post is { Document: not null, Record.IsDeleted: false, IsRepost: false, Labels.Count: 0 };

    private bool IsTakenDown(string file) => Cid.TryParse(file, out var cid) && takedowns.Value.Current.Files.Contains(cid);

    private async Task<List<FeedPost>> Show(Viewer viewer, IEnumerable<PostView> posts, CancellationToken cancellation)
    {
        var named = await people.Value.NameAuthors(viewer, [.. posts.Where(MayShow)], cancellation);
        foreach (var post in named)
        {
            // Another site cannot fold a text, so it gets only the warning.
            var isFolded = post.ContentWarning.Length > 0;
            if (isFolded)
            {
                post.Text = $"Content warning: {post.ContentWarning}";
                post.Tags.Clear();
            }

            foreach (var file in post.Attachments.Where(one => isFolded || IsTakenDown(one.Cid)).ToList())
            {
                post.Attachments.Remove(file);
            }
        }

        return named;
    }
}
