using System.Data;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Social.Tables;

/// <summary>The projection of who is to hear of what. A cause has one row, so applying a fact again notifies nobody again.</summary>
internal static class NotificationTable
{
    /// <summary>
    /// Kind 4 is a reaction. The state does not name the recipient of a reaction that was taken back, so it needs an index.
    /// </summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS notification (
          recipient INTEGER, actor INTEGER, kind INTEGER, post INTEGER, cursor INTEGER NOT NULL, PRIMARY KEY (recipient, actor, kind, post))
          WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS notification_by_cursor ON notification (recipient, cursor);
        CREATE INDEX IF NOT EXISTS notification_of_reaction ON notification (post, actor) WHERE kind = 4;
        """;

    /// <summary>Kind 3 is a mention. The state does not name those whom an edit has dropped.</summary>
    internal const string MentionIndex = "CREATE INDEX notification_of_mention ON notification (post) WHERE kind = 3;";

    public static void Clear(FeedConnection feeds) => feeds.Execute("DELETE FROM notification");

    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        switch (fact)
        {
            case SocialFact.Post post:
                PutPost(feeds, post.Id, post.Record);
                break;
            case SocialFact.LateMention late:
                Set(feeds, late.Person, late.Author, NotificationKind.Mention, late.PostId, late.Since);
                break;
            case SocialFact.Edge edge:
                Set(feeds, edge.Followee, edge.Follower, NotificationKind.Follow, null, edge.Since);
                break;
            case SocialFact.Reaction { Record: { } reaction } given:
                Set(feeds, reaction.Author, given.Person, NotificationKind.Reaction, given.PostId, reaction.Since);
                break;
            case SocialFact.Reaction taken:
                feeds.Execute(
                    "DELETE FROM notification WHERE post = $0 AND actor = $1 AND kind = 4", feeds.Name(taken.PostId),
                    feeds.Name(taken.Person));
                break;
            case SocialFact.Friendship friendship:
                foreach (var (from, to) in new[] { (friendship.One, friendship.Other), (friendship.Other, friendship.One) })
                {
                    var asked = friendship.Record?.Requester == from ? friendship.Record : null;
                    var requested = asked?.IsAccepted == false ? asked.Since : (EventCursor?)null;
                    var accepted = asked?.IsAccepted == true ? asked.Since : (EventCursor?)null;
                    Set(feeds, to, from, NotificationKind.FriendRequest, null, requested);
                    Set(feeds, from, to, NotificationKind.FriendAccepted, null, accepted);
                }

                break;
        }
    }

    /// <summary>
    /// A batch has an edit's late mentions before its post. The post keeps their cursors, so that they are new to their
    /// readers, and removes those that do not count. After a rebuild, every mention has the post's cursor.
    /// </summary>
    private static void PutPost(FeedConnection feeds, Hash256 id, PostRecord post)
    {
        var earlier = post.Edits == 0 ? [] : TakeMentions(feeds, feeds.Name(id));
        foreach (var (recipient, kind) in Recipients(post).DistinctBy(cause => cause.Person))
        {
            var since = kind == NotificationKind.Mention ? earlier.GetValueOrDefault(feeds.Name(recipient), post.Created) : post.Created;
            Set(feeds, recipient, post.Author, kind, id, post.IsDeleted ? null : since);
        }
    }

    /// <returns>The cursors of the removed mentions, by their recipients.</returns>
    private static Dictionary<long, EventCursor> TakeMentions(FeedConnection feeds, long post) => feeds.Query(
        "DELETE FROM notification WHERE post = $0 AND kind = 3 RETURNING recipient, cursor",
        row => KeyValuePair.Create(row.GetInt64("recipient"), FeedConnection.CursorOf(row.GetInt64("cursor"))),
        post).ToDictionary();

    /// <summary>A person whom a post concerns in several ways hears of the first.</summary>
    private static IEnumerable<(Did Person, NotificationKind Kind)> Recipients(PostRecord post)
    {
        if (post.ReplyTo is { } parent) yield return (parent.Author, NotificationKind.Reply);
        if (post.Quote is { } quoted) yield return (quoted.Author, NotificationKind.Quote);
        foreach (var mention in post.Mentions) yield return (mention, NotificationKind.Mention);
    }

    /// <param name="cursor">Null if the cause is gone.</param>
    private static void Set(FeedConnection feeds, Did recipient, Did actor, NotificationKind kind, Hash256? post, EventCursor? cursor)
    {
        if (recipient == actor) return;
        feeds.Execute(
            cursor is null
                ? "DELETE FROM notification WHERE recipient = $0 AND actor = $1 AND kind = $2 AND post = $3"
                : "REPLACE INTO notification (recipient, actor, kind, post, cursor) VALUES ($0, $1, $2, $3, $4)",
            feeds.Name(recipient), feeds.Name(actor), (int)kind, post is { } id ? feeds.Name(id) : 0,
            FeedConnection.NumberOf(cursor.GetValueOrDefault()));
    }
}
