using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>The input of a moderation task.</summary>
/// <param name="Value">The label that is appealed, or that the reporters ask for. Otherwise empty.</param>
/// <param name="Reporters">How many accounts have reported the post.</param>
internal sealed record ModerationCase(string Post, uint Revision, string Value = "", int Reporters = 0)
{
    public static ModerationCase Parse(AgentTask task) =>
        Invariant.Present(
            JsonSerializer.Deserialize<ModerationCase>(task.Input, JsonSerializerOptions.Web), "a task has a case");
}

/// <summary>Creates the tasks of the moderation agent. The same facts always give the same id.</summary>
internal static class ModerationTasks
{
    public const string ReviewPost = "review_post";
    public const string ReviewReport = "review_report";
    public const string ReviewAppeal = "review_appeal";
    public const string LiftOutdatedLabel = "lift_outdated_label";

    /// <summary>Only these tasks have cohorts, so that the audit counts each revision once.</summary>
    /// <param name="followers">The author's.</param>
    public static AgentTask CreateReview(IndexedPost post, uint followers)
    {
        var task = Create(ReviewPost, Describe(post), "Review", priority: 50);
        task.Cohorts["script"] = new PostText(post.JoinTexts()).FindMainScript();
        task.Cohorts["followers"] = followers switch
        {
            < 10 => "0-9",
            < 100 => "10-99",
            _ => "100+",
        };
        return task;
    }

    /// <summary>A revision gets at most two such tasks, however many reports follow.</summary>
    public static AgentTask CreateReport(IndexedPost post, string value, int reporters, bool isEscalated)
    {
        var facts = Describe(post) with { Value = value, Reporters = reporters };
        var task = Create(ReviewReport, facts, "Review the reports of", priority: 40);
        task.Id += isEscalated ? "/escalated" : "/first";
        return task;
    }

    /// <param name="capability"><see cref="ReviewAppeal"/> or <see cref="LiftOutdatedLabel"/>.</param>
    public static AgentTask CreateAppeal(string capability, IndexedPost post, string value, LabelRecord? label = null)
    {
        var task = Create(capability, Describe(post) with { Value = value }, $"Appeal against '{value}' on", priority: 60);
        task.BoundArguments["value"] = value;
        task.BoundArguments["revision"] = $"{post.Record.Edits}";

        // A restored label can be appealed again.
        if (label is not null) task.Id += $"/{Hash256.Of(label.ToBytes()).ToString()[..16]}";
        return task;
    }

    private static ModerationCase Describe(IndexedPost post) => new($"{post.Id}", post.Record.Edits);

    private static AgentTask Create(string capability, ModerationCase facts, string summary, int priority) => new()
    {
        Id = $"{capability}/{facts.Post}/{facts.Revision}",
        Capability = capability,
        Summary = $"{summary} post {facts.Post[..12]}",
        Input = JsonSerializer.Serialize(facts, JsonSerializerOptions.Web),
        Priority = priority,
        BoundArguments = { ["post"] = facts.Post },
    };
}
