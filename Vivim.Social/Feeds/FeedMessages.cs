using Google.Protobuf;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Social.Feeds;

/// <summary>What the feeds hold, as API messages.</summary>
public static class FeedMessages
{
    /// <summary>A post as a viewer sees it.</summary>
    /// <param name="profiles">Has its author's profile, and that of its original's author.</param>
    public static FeedPost ToMessage(this PostView view, Viewer viewer, IReadOnlyDictionary<Did, ProfileView> profiles)
    {
        var (id, post, document, problem) = view;
        var attachments = post.IsDeleted ? [] : post.Latest.Files.Attachments;
        return new FeedPost
        {
            Id = $"{id}",
            Cursor = $"{post.Created}",
            Author = $"{post.Author}",
            AuthorName = profiles[post.Author].Name,
            AuthorIsAgent = profiles[post.Author].IsAgent,
            Through = view.Through ?? "",
            TimeMs = post.TimeMs,
            Text = document?.Text ?? "",
            Language = document?.Language ?? "",
            Salt = ByteString.CopyFrom(document?.Salt.ToArray() ?? []),
            Attachments = { ToMessages(attachments, document) },
            Mentions = { post.IsDeleted ? [] : post.Mentions.Select(mention => $"{mention}") },
            ReplyTo = $"{post.ReplyTo?.Id}",
            ReplyToAuthor = $"{post.ReplyTo?.Author}",
            Quote = $"{post.Quote?.Id}",
            Edits = post.Edits,
            IsDeleted = post.IsDeleted,
            Missing = view.IsPending ? "the node is fetching the text" : problem ?? "",
            Replies = (uint)view.Replies,
            Quotes = (uint)view.Quotes,
            Reactions = { view.Reactions.Select(reaction => new ReactionCount { Emoji = reaction.Emoji, Count = (uint)reaction.Count }) },
            OwnReaction = view.OwnReaction ?? "",
            ContentWarning = document?.Warning ?? "",
            Tags = { document?.Tags ?? [] },
            Card = document?.Card?.ToMessage(),
            Document = UnsafeByteOperations.UnsafeWrap(view.DocumentBytes),
            Original = view.Original?.ToMessage(viewer, profiles),
            IsRepost = view.IsRepost,
            Reposts = (uint)view.Reposts,
            OwnRepost = $"{view.OwnRepost}",
            Thread = $"{post.Thread ?? id}",
            ThreadAuthor = $"{view.ThreadAuthor}",
            ReplyLimit = view.ReplyLimit,
            IsReplyRefused = view.IsReplyRefused,
            IsHidden = view.IsHidden,
            Warnings =
                { view.Labels.Select(label => label.Record.Value).Where(value => viewer.EffectOf(value) == LabelEffect.Warn).Distinct() },
        };
    }

    /// <summary>A notification of the viewer.</summary>
    public static Notification ToMessage(this NotificationView view, Viewer viewer, ProfileView actor) => new()
    {
        Cursor = $"{view.Cursor}",
        Kind = view.Kind,
        Actor = $"{view.Actor}",
        ActorName = actor.Name,
        ActorIsAgent = actor.IsAgent,
        Post = $"{view.Post}",
        IsRead = view.Cursor <= viewer.ReadUpTo,
        TimeMs = view.TimeMs,
        Emoji = view.Emoji ?? "",
        Reposted = $"{view.Reposted}",
    };

    /// <summary>A profile.</summary>
    public static PersonProfile ToMessage(this ProfileView view) => new()
    {
        Did = $"{view.Person}",
        Name = view.Name,
        About = view.About,
        IsAgent = view.IsAgent,
        Language = view.Document?.Language ?? "",
        Picture = view is { Document: not null, Revision.Files.Attachments: [var picture, ..] } ? $"{picture}" : "",
        PictureMediaType = view.Document?.Captions is [var caption, ..] ? caption.MediaType : "",
        IsMissing = view is { Revision: not null, Document: null },
        IsDeleted = view.IsDeleted,
    };

    /// <summary>Why a post is shown or hidden.</summary>
    public static ExplainPostResponse ToMessage(this Explanation explanation) => new()
    {
        IsShown = explanation.IsShown,
        Findings = { explanation.Findings.Select(finding => new PostFinding { Reason = finding.Reason, Detail = finding.Detail }) },
    };

    internal static IEnumerable<FeedAttachment> ToMessages(IEnumerable<Cid> attachments, Document? document) =>
        attachments.Select((cid, i) => new FeedAttachment
        {
            Cid = $"{cid}",
            MediaType = document?.Captions[i].MediaType ?? "",
            Alt = document?.Captions[i].Alt ?? "",
            Width = document?.Captions[i].Width ?? 0,
            Height = document?.Captions[i].Height ?? 0,
        });
}
