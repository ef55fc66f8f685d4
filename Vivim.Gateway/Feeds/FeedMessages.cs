using Vivim.Protocol.Feeds;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Feeds;

/// <summary>What the feeds hold, as API messages.</summary>
internal static class FeedMessages
{
    public static FeedPost ToMessage(this PostView view, Viewer viewer)
    {
        var (id, post, document, problem) = view;
        var attachments = post.IsDeleted ? [] : post.Latest.Files.Attachments;
        return new FeedPost
        {
            Id = $"{id}",
            Cursor = $"{post.Created}",
            Author = $"{post.Author}",
            TimeMs = post.TimeMs,
            Text = document?.Text ?? "",
            Language = document?.Language ?? "",
            Attachments =
            {
                attachments.Select((cid, i) =>
                    new FeedAttachment { Cid = $"{cid}", MediaType = document?.Captions[i].MediaType ?? "", Alt = document?.Captions[i].Alt
                        ?? "" }),
            },
            Mentions = { post.IsDeleted ? [] : post.Mentions.Select(mention => $"{mention}") },
            ReplyTo = $"{post.ReplyTo?.Id}",
            Quote = $"{post.Quote?.Id}",
            Edits = post.Edits,
            IsDeleted = post.IsDeleted,
            Missing = view.IsPending ? "the node is fetching the text" : problem ?? "",
            Replies = (uint)view.Replies,
            Quotes = (uint)view.Quotes,
            Reactions = { view.Reactions.Select(reaction => new ReactionCount { Emoji = reaction.Emoji, Count = (uint)reaction.Count }) },
            Warnings =
                { view.Labels.Select(label => label.Record.Value).Where(value => viewer.EffectOf(value) == LabelEffect.Warn).Distinct() },
        };
    }

    public static Notification ToMessage(this NotificationView view, Viewer viewer) => new()
    {
        Cursor = $"{view.Cursor}",
        Kind = view.Kind,
        Actor = $"{view.Actor}",
        Post = $"{view.Post}",
        IsRead = view.Cursor <= viewer.ReadUpTo,
    };

    public static ExplainPostResponse ToMessage(this Explanation explanation) => new()
    {
        IsShown = explanation.IsShown,
        Findings = { explanation.Findings.Select(finding => new PostFinding { Reason = finding.Reason, Detail = finding.Detail }) },
    };
}
