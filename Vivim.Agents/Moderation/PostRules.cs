using Vivim.Protocol.State;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>Applies the rules to indexed posts.</summary>
internal static class PostRules
{
    /// <summary>The policy version of a label that the rules back. A model's or a person's judgement has 0.</summary>
    public const uint PolicyVersion = 1;

    /// <summary>Joins all texts of the post.</summary>
    public static string JoinTexts(this IndexedPost post) => string.Join('\n', post.Document?.ListTextsWithAlts() ?? []);

    public static List<Violation> Examine(this ModerationCore rules, IndexedPost post) =>
        rules.Examine(new PostText(post.JoinTexts()), post.Record.Mentions.Count);

    public static Violation? FindViolation(this ModerationCore rules, IndexedPost post, string label) =>
        rules.Examine(post).Find(violation => violation.Label == label);

    /// <summary>Whether the rules once backed a label, and no longer do.</summary>
    public static bool IsOutdated(this ModerationCore rules, IndexedPost post, LabelRecord label) =>
        label.PolicyVersion == PolicyVersion && !post.IsAwaitingDocument && rules.FindViolation(post, label.Value) is null;
}
