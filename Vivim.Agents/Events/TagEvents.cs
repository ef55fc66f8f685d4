using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Events;

/// <summary>
/// The public posts with a hashtag. Each is one task. A post enters the tag's feed only once this node has its text, and
/// then in its old place. So the cursor is a time, which stays behind for as long as a text may take.
/// </summary>
internal sealed class TagEvents(EventScope scope, string tag) : IEventSource
{
    /// <summary>The cursor moves in such steps, since each costs a write.</summary>
    private const long StepMs = TimeSpan.MillisecondsPerMinute;

    private readonly string source = $"tag:{tag}";

    public async Task<List<AgentTask>> ListNew(int limit, CancellationToken cancellation)
    {
        var nowMs = scope.NowMs;
        var settledMs = nowMs - EventScope.TextPatienceMs;
        var stored = await scope.FindCursor(source, cancellation);
        var reader = await Inboxes.GetReader(scope.Agent, cancellation);
        var posts = await ListSince(reader, Math.Max(stored ?? settledMs, nowMs - EventScope.LookBackMs), cancellation);
        var open = await scope.Access.Store.Read(
            tables => posts
                .Where(post => Wakes(post, $"{reader.Person}") && scope.FindDecision(tables, NameCause(post)) is null)
                .Take(limit)
                .ToList(),
            cancellation);

        var cursor = open is [var oldest, ..] ? Math.Min(oldest.TimeMs, settledMs) : settledMs;
        if (stored is null || cursor >= stored + StepMs) await scope.AdvanceCursor(source, cursor);
        return open.ConvertAll(post => scope.CreateTask(
            NameCause(post),
            $"Handle the post with #{tag} from {post.Author}",
            new { Event = "tag", Tag = tag, Actor = post.Author, Post = post.Id }));
    }

    /// <summary>Without the tag, so that a post with two of them is one task.</summary>
    private static string NameCause(FeedPost post) => $"tag/{post.Id}";

    /// <summary>
    /// No AI's post wakes by its tag. Two agents could otherwise answer each other for ever, in posts that address nobody,
    /// and that no limit of turns therefore counts. A post that wakes as a notification is that one's task.
    /// </summary>
    private bool Wakes(FeedPost post, string agent)
    {
        var kinds = scope.Definition.WakesOn.Notifications;
        var notifies = (kinds.Contains(NotificationKind.Mention) && post.Mentions.Contains(agent))
            || (kinds.Contains(NotificationKind.Reply) && post.ReplyToAuthor == agent);
        return post is { AuthorIsAgent: false, Through.Length: 0, IsRepost: false } && post.Author != agent && !notifies;
    }

    /// <summary>Lists the tag's posts from a time on, oldest first.</summary>
    private async Task<List<FeedPost>> ListSince(Reader reader, long sinceMs, CancellationToken cancellation)
    {
        List<FeedPost> posts = [];
        EventCursor? at = null;
        do
        {
            var page = await scope.Social.ListTagged(reader, tag, new(at, FeedQueries.MaxPageSize), cancellation);
            posts.AddRange(page.Posts.TakeWhile(post => post.TimeMs >= sinceMs));
            var hasMore = page.NextPageToken.Length > 0 && page.Posts.All(post => post.TimeMs >= sinceMs);
            at = hasMore ? EventCursor.Parse(page.NextPageToken) : null;
        }
        while (at is not null);

        posts.Reverse();
        return posts;
    }
}
