using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.State;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Feeds;

/// <summary>One thing that bears on whether a reader sees a post.</summary>
/// <param name="Reason">In upper snake case; social.proto lists the reasons.</param>
public sealed record Finding(string Reason, string Detail);

/// <summary>Why a reader does or does not see a post at a node.</summary>
public sealed record Explanation(bool IsShown, IReadOnlyList<Finding> Findings)
{
    private const string NotFollowed = "this node does not follow that labeler";

    /// <summary>The explanation of a post that is not shown, for one reason.</summary>
    public static Explanation Hidden(string reason, string detail) => new(IsShown: false, [new Finding(reason, detail)]);

    internal static Explanation Of(bool isShown, PostView post, IEnumerable<FoundLabel> ignored, Viewer viewer) =>
        new(isShown,
            [.. Find(post, viewer), .. ignored.Select(label => new Finding("LABEL_IGNORED", $"{Describe(label)}; {NotFollowed}"))]);

    /// <summary>Points to a repost's original, if nothing else explains why the repost is not shown.</summary>
    internal Explanation WithOriginal(PostView? original) => !IsShown && Findings.Count == 0 && original is not null
        ? Hidden("REPOST", $"it passes on the post {original.Id}, which this node does not show you")
        : this;

    internal Explanation WithMutedWord(bool hasOne) => hasOne
        ? this with { Findings = [.. Findings, new Finding("MUTED_WORD", "it has a word that you have muted, or quotes one")] }
        : this;

    /// <summary>Only the author learns the reason of a takedown, since it may repeat what the post has said.</summary>
    internal Explanation WithTakedowns(TakedownList takedowns, Hash256 id, PostRecord post, Viewer viewer)
    {
        if (takedowns.FindReason(id, post.Author, post.Latest.Files.Document) is { } reason)
        {
            var detail = viewer.Filter.Reader == post.Author ? $"{TakedownList.Notice}: {reason}" : TakedownList.Notice;
            return Hidden("TAKEN_DOWN", detail);
        }

        var files = post.Latest.Files.Attachments.Where(takedowns.Files.Contains)
            .Select(file => new Finding("FILE_TAKEN_DOWN", $"the operator has taken its file {file} down"));
        return this with { Findings = [.. Findings, .. files] };
    }

    private static IEnumerable<Finding> Find(PostView view, Viewer viewer)
    {
        var (post, filter) = (view.Record, viewer.Filter);
        if (post.IsDeleted) yield return new("DELETED", $"its author deleted it at height {post.DeletionHeight}");
        if (view.IsHidden) yield return new("HIDDEN", $"the author of its thread, {view.ThreadAuthor}, has hidden it");
        if (filter.Blocked.Contains(post.Author)) yield return new("BLOCKED", $"you have blocked its author, {post.Author}");
        else if (filter.Muted.Contains(post.Author)) yield return new("MUTED", $"you have muted its author, {post.Author}");
        var links = post.Author == filter.Reader ? [] : new[] { post.ReplyTo, post.Quote };
        foreach (var link in links.Where(link => link is not null && filter.Blocked.Contains(link.Author)))
        {
            yield return new("BLOCKED", $"it replies to or quotes {link!.Author}, whom you have blocked");
        }

        foreach (var label in view.Labels)
            yield return new("LABELED", $"{Describe(label)}; effect: {viewer.EffectOf(label.Record.Value).ToString().ToLowerInvariant()}");
        if (view is { Document: null, IsRepost: false, Record.IsDeleted: false })
            yield return new("BYTES_MISSING", view.Problem ?? "the node is fetching its text");
    }

    internal static string Describe(FoundLabel label)
    {
        var (value, reason, evidence, policy, appeal) = label.Record;
        return $"{label.Labeler} labeled {(label.IsOnAuthor ? "its author" : "it")} '{value}' under policy {policy}: {reason}"
            + (evidence is null ? "" : $"; evidence: {evidence}")
            + (appeal.Length == 0 ? "" : $"; appealed: {appeal}");
    }
}
